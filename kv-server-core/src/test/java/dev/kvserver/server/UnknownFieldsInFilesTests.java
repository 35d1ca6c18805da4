package dev.kvserver.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.authpb.UserAddOptions;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Unknown fields of clients are accepted, but are neither logged nor stored. */
class UnknownFieldsInFilesTests {

	private static final String MARK = "of a later client";

	static final UnknownFieldSet UNKNOWN = unknown(ByteString.copyFromUtf8(MARK));

	@Test
	void logAndSnapshotHaveNone(@TempDir Path directory) throws IOException {
		ByteString key = ByteString.copyFromUtf8("known");
		PutRequest put = PutRequest.newBuilder().setKey(key).setUnknownFields(UNKNOWN).build();
		Path data = directory.resolve("data");
		Path snapshot = directory.resolve("snapshot.db");
		try (AuthServer server = AuthServer
			.open(KvServerOptions.builder().port(Loopback.PORT).dataDirectory(data).build())) {
			server.server().store().put(put).join();
			KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(server.anonymous());
			// In etcd, a compare with an unknown operator is true.
			assertThat(kv
				.txn(TxnRequest.newBuilder()
					.addCompare(Compare.newBuilder().setKey(key).setResultValue(9))
					.addSuccess(RequestOp.newBuilder().setRequestPut(put))
					.build())
				.getSucceeded()).isTrue();
			AuthGrpc.newBlockingStub(server.anonymous())
				.userAdd(AuthUserAddRequest.newBuilder()
					.setName("user")
					.setOptions(UserAddOptions.newBuilder().setNoPassword(true).setUnknownFields(UNKNOWN))
					.build());
			assertThatThrownBy(() -> kv
				.put(put.toBuilder().setUnknownFields(unknown(ByteString.copyFrom(new byte[1_600_000]))).build()))
				.hasMessageContaining(EtcdError.REQUEST_TOO_LARGE.text());
			server.server().saveSnapshot(snapshot);
			assertNoneInLog(data);
			assertThat(Files.readString(snapshot, StandardCharsets.ISO_8859_1)).contains("known").doesNotContain(MARK);
		}
	}

	static void assertNoneInLog(Path data) throws IOException {
		try (Stream<Path> files = Files.list(data.resolve("log"))) {
			assertThat(files.filter((file) -> file.toString().endsWith(".log"))).isNotEmpty().allSatisfy((file) -> {
				try (InputStream in = Files.newInputStream(file)) {
					assertThat(new String(in.readNBytes(1 << 16), StandardCharsets.ISO_8859_1)).doesNotContain(MARK);
				}
			});
		}
	}

	private static UnknownFieldSet unknown(ByteString value) {
		return UnknownFieldSet.newBuilder()
			.addField(5_000, UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build())
			.build();
	}

}
