package dev.kvserver.server;

import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ManagedChannel;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * If a client sends a watch and then a put without waiting for a response, the watch must
 * receive the event.
 */
@Timeout(300)
@Tag("more-integration")
class WatchThenPutTests {

	private static final int ROUNDS = 500 * Simulations.TIMES;

	private static final String NAME = WatchThenPutTests.class.getName();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private KvServer open(boolean durable) {
		KvServer server = KvServer.open(KvServerOptions.builder()
			.port(Loopback.PORT)
			.inProcessName(NAME)
			.dataDirectory(durable ? this.directory : null)
			.build());
		server.listen();
		return server;
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void overOneConnection(boolean durable) throws Exception {
		try (KvServer server = open(durable)) {
			over(NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build());
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void inTheSameProcess(boolean durable) throws Exception {
		try (KvServer server = open(durable)) {
			assertThat(server.port()).isPositive();
			over(InProcessChannelBuilder.forName(NAME).build());
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void onTheEmbeddedStore(boolean durable) throws Exception {
		try (KvServer server = open(durable)) {
			for (int round = 0; round < ROUNDS; round++) {
				BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
				try (KvStore.Watch watch = server.store().watch(create(round), responses::add)) {
					assertThat(watch).isNotNull();
					check(server.store().put(put(round, "first")).get(), next(responses), next(responses));
				}
			}
		}
	}

	private static void over(ManagedChannel channel) throws Exception {
		try {
			KVGrpc.newBlockingStub(channel).put(put(-1, "connects"));
			for (int round = 0; round < ROUNDS; round++) {
				TestCall<?, WatchResponse> watch = TestCall.open(channel, WatchGrpc.getWatchMethod(),
						WatchRequest.newBuilder().setCreateRequest(create(round)).build());
				Future<PutResponse> written = KVGrpc.newFutureStub(channel).put(put(round, "first"));
				check(written.get(), watch.next(), watch.next());
				watch.cancel();
			}
		}
		finally {
			channel.shutdownNow();
		}
	}

	/** Checks that the header of the first response has a revision before the event. */
	private static void check(PutResponse written, WatchResponse created, WatchResponse event) {
		long revision = written.getHeader().getRevision();
		assertThat(created.getHeader().getRevision()).isLessThan(revision);
		assertThat(event.getEvents(0).getKv().getModRevision()).isEqualTo(revision);
	}

	private static WatchResponse next(BlockingQueue<WatchResponse> responses) throws InterruptedException {
		return requireNonNull(responses.poll(60, TimeUnit.SECONDS), "no response");
	}

	private static WatchCreateRequest create(int round) {
		return WatchCreateRequest.newBuilder().setKey(key(round)).build();
	}

	private static PutRequest put(int round, String value) {
		return PutRequest.newBuilder().setKey(key(round)).setValue(ByteString.copyFromUtf8(value)).build();
	}

	private static ByteString key(int round) {
		return ByteString.copyFromUtf8("k" + round);
	}

}
