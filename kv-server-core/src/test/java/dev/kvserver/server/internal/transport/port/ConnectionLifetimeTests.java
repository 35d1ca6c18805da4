package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compares the frames with which the client port and grpc-java's server end a connection
 * that is too old or idle.
 */
@Tag("integration")
class ConnectionLifetimeTests {

	/** grpc-java raises shorter limits to this one. */
	private static final Duration LIMIT = Duration.ofSeconds(1);

	private static final String WATCH = "/etcdserverpb.Watch/Watch";

	private static final String ALL_STREAMS = "GOAWAY up to " + Integer.MAX_VALUE + ", code 0, ";

	@Test
	void callThatCrossesTheFirstGoAwayIsAcceptedAndEndsWithTheGracePeriod() throws Exception {
		KeepaliveOptions policy = KeepaliveOptions.builder()
			.connectionMaxAge(LIMIT)
			.connectionGracePeriod(Duration.ofMillis(100))
			.build();
		assertThat(onBothServers(policy, (client, frames) -> {
			frames.add(describe(client.await(RawHttp2.GOAWAY)));
			RawHttp2.Frame ping = client.await(RawHttp2.PING);
			client.call(1, WATCH).frame(RawHttp2.PING, RawHttp2.ACK, 0, ping.payload().toByteArray());
			frames.add(describe(client.await(RawHttp2.GOAWAY)));
		})).containsExactly(ALL_STREAMS + "max_age", "GOAWAY up to 1, code 0, max_age", "closed");
	}

	@Test
	void callGoesOnDuringTheGracePeriodAndItsEndClosesTheConnection() throws Exception {
		KeepaliveOptions policy = KeepaliveOptions.builder()
			.connectionMaxAge(LIMIT)
			.connectionGracePeriod(Duration.ofHours(1))
			.build();
		assertThat(onBothServers(policy, (client, frames) -> {
			client.call(1, WATCH);
			shutDown(client, frames);
			client.message(1,
					WatchRequest.newBuilder()
						.setCreateRequest(WatchCreateRequest.getDefaultInstance())
						.build()
						.toByteArray(),
					false);
			client.await(RawHttp2.DATA);
			frames.add("response");
			client.frame(RawHttp2.RST_STREAM, 0, 1, new byte[] { 0, 0, 0, 8 });
		})).containsExactly(ALL_STREAMS + "max_age", "GOAWAY up to 1, code 0, max_age", "response", "closed");
	}

	@Test
	void connectionWithoutACallIsIdle() throws Exception {
		assertThat(onBothServers(KeepaliveOptions.builder().connectionMaxIdleTime(LIMIT).build(),
				ConnectionLifetimeTests::shutDown))
			.containsExactly(ALL_STREAMS + "max_idle", "GOAWAY up to 0, code 0, max_idle", "closed");
	}

	private static void shutDown(RawHttp2 client, List<String> frames) throws IOException {
		frames.add(describe(client.await(RawHttp2.GOAWAY)));
		client.frame(RawHttp2.PING, RawHttp2.ACK, 0, client.await(RawHttp2.PING).payload().toByteArray());
		frames.add(describe(client.await(RawHttp2.GOAWAY)));
	}

	private static String describe(RawHttp2.Frame goAway) {
		return "GOAWAY up to " + goAway.payload().asReadOnlyByteBuffer().getInt() + ", code " + goAway.goAwayCode()
				+ ", " + goAway.goAwayText();
	}

	private static List<String> onBothServers(KeepaliveOptions policy, Script script) throws Exception {
		Server control = control(policy);
		try (KvServer server = KvServer
			.open(KvServerOptions.builder().port(Loopback.port().keepalive(policy).build()).build())) {
			server.listen();
			List<String> ours = run(server.port(), script);
			assertThat(ours).as("compared with grpc-java").isEqualTo(run(control.getPort(), script));
			return ours;
		}
		finally {
			control.shutdownNow();
		}
	}

	private static List<String> run(int port, Script script) throws IOException {
		List<String> frames = new ArrayList<>();
		try (RawHttp2 client = new RawHttp2(port)) {
			script.run(client, frames);
			RawHttp2.Frame frame;
			do {
				frame = client.read();
			}
			while (frame != null);
			frames.add("closed");
		}
		return frames;
	}

	private static Server control(KeepaliveOptions policy) throws IOException {
		NettyServerBuilder builder = NettyServerBuilder.forAddress(Loopback.ANY_PORT.getFirst())
			// A fixed window keeps the server from sending pings to measure the line.
			.flowControlWindow(1 << 20)
			.maxConnectionAgeGrace(policy.connectionGracePeriod().toNanos(), TimeUnit.NANOSECONDS)
			.addService(new AnsweringWatch());
		if (policy.connectionMaxAge().isPositive()) {
			builder.maxConnectionAge(policy.connectionMaxAge().toNanos(), TimeUnit.NANOSECONDS);
		}
		if (policy.connectionMaxIdleTime().isPositive()) {
			builder.maxConnectionIdle(policy.connectionMaxIdleTime().toNanos(), TimeUnit.NANOSECONDS);
		}
		return builder.build().start();
	}

	private interface Script {

		void run(RawHttp2 client, List<String> frames) throws IOException;

	}

	private static final class AnsweringWatch extends WatchGrpc.WatchImplBase {

		@Override
		public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
			return new StreamObserver<>() {

				@Override
				public void onNext(WatchRequest request) {
					responses.onNext(WatchResponse.getDefaultInstance());
				}

				@Override
				public void onError(Throwable failure) {
				}

				@Override
				public void onCompleted() {
				}

			};
		}

	}

}
