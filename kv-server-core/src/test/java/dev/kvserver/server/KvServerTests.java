package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Basic functions over gRPC and with the embedded store. */
class KvServerTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	@Test
	void networkAndEmbeddedStoreSeeTheSameData() {
		try (KvServer server = KvServer.open(options())) {
			server.listen();
			server.store().put("a", ByteString.copyFromUtf8("1"), TIMEOUT);
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
				RangeResponse range = kv.range(RangeRequest.newBuilder().setKey(utf8("a")).build());
				assertThat(range.getKvs(0).getValue().toStringUtf8()).isEqualTo("1");
				assertThat(range.getHeader().getRevision()).isEqualTo(2);
				PutResponse put = kv.put(PutRequest.newBuilder().setKey(utf8("b")).setValue(utf8("2")).build());
				assertThat(put.getHeader().getRevision()).isEqualTo(3);
				assertThat(server.store().get("b", TIMEOUT)).isEqualTo(utf8("2"));
				assertThat(server.store().delete("b", TIMEOUT)).isTrue();
				assertThat(server.store().get("b", TIMEOUT)).isNull();
			}
		}
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege")
	@EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8")
	void dataDirectoryWithAnEmojiNeedsALink(@TempDir Path parent) throws IOException {
		Path data = parent.resolve(Character.toString(0x1F600));
		assertThatExceptionOfType(StorageException.class)
			.isThrownBy(() -> KvServer.open(KvServerOptions.builder().dataDirectory(data).build()))
			.withMessageContainingAll("emoji", "'kv.server.store.data-dir'", "symbolic link");
		assertThat(data).doesNotExist();
		Path link = Files.createSymbolicLink(parent.resolve("données"), Files.createDirectory(data));
		try (KvServer server = KvServer.open(KvServerOptions.builder().dataDirectory(link).build())) {
			assertThat(server.store().put("a", utf8("1"), TIMEOUT)).isEqualTo(2);
		}
	}

	@Test
	void errorsHaveTheMessageAndCodeOfEtcd() {
		try (KvServer server = KvServer.open(options())) {
			server.listen();
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
				assertThatExceptionOfType(StatusRuntimeException.class)
					.isThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
					.withMessage("INVALID_ARGUMENT: etcdserver: key is not provided");
				assertThatExceptionOfType(StatusRuntimeException.class)
					.isThrownBy(() -> kv.compact(CompactionRequest.newBuilder().setRevision(9).build()))
					.withMessage("OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
			}
		}
	}

	@Test
	void physicalCompactionWaitsForTheRemoval() {
		try (KvServer server = KvServer.open(options())) {
			server.listen();
			for (int i = 0; i < 5_000; i++) {
				server.store().put("k" + i % 1_500, utf8("v" + i), TIMEOUT);
			}
			try (ClosableChannel channel = new ClosableChannel(server.port())) {
				KVGrpc.newBlockingStub(channel)
					.compact(CompactionRequest.newBuilder().setRevision(4_000).setPhysical(true).build());
				HashKVResponse hash = MaintenanceGrpc.newBlockingStub(channel)
					.hashKV(HashKVRequest.getDefaultInstance());
				assertThat(hash.getCompactRevision()).isEqualTo(4_000);
				assertThat(hash.getHashRevision()).isEqualTo(5_001);
			}
		}
	}

	@Test
	void portNumberAndDataAreKeptWhenThePortIsReopened() {
		try (KvServer server = KvServer.open(options())) {
			server.listen();
			int port = server.port();
			server.store().put("a", utf8("1"), TIMEOUT);
			server.stopListening();
			server.listen();
			assertThat(server.port()).isEqualTo(port);
			assertThat(server.store().get("a", TIMEOUT)).isEqualTo(utf8("1"));
		}
	}

	private static KvServerOptions options() {
		return KvServerOptions.builder().port(Loopback.PORT).build();
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
