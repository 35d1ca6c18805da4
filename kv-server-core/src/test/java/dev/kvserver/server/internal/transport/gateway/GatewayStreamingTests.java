package dev.kvserver.server.internal.transport.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.port.KvPort;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import static org.assertj.core.api.Assertions.assertThat;

/** Calls with streaming of requests: section 4.2 of the contract, Streams. */
@Timeout(300)
@ExtendWith(PortLeakCheck.class)
class GatewayStreamingTests {

	private final GatewayServer server = new GatewayServer(true);

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void responsesAreSentBeforeTheEndOfTheBody() throws Exception {
		try (Body watch = new Body("/v3/watch")) {
			watch.send("{\"create_request\":{\"key\":\"YQ==\"}}");
			assertThat(watch.response.line()).isEqualTo("HTTP/1.1 200 OK");
			assertThat(watch.response.next()).contains("\"created\":true");
			watch.send("{\"create_request\":{\"key\":\"Yg==\"");
			watch.send("}}\n");
			assertThat(watch.response.next()).contains("\"watch_id\":\"1\"");
			watch.send("{\"cancel_request\":{\"watch_id\":1}}");
			assertThat(watch.response.next()).contains("\"canceled\":true");
			this.server.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
			assertThat(watch.response.next()).contains("\"events\"");
		}
	}

	/** Some clients expect a message per chunk. */
	@Test
	void eachResponseIsAChunk() throws Exception {
		String value = "YWFh".repeat(20_000);
		for (int i = 0; i < 3; i++) {
			this.server.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}");
		}
		for (int i = 0; i < 20; i++) {
			try (GatewayServer.Open watch = this.server.open("/v3/watch",
					"{\"create_request\":{\"key\":\"YQ==\",\"start_revision\":1}}")) {
				while (!watch.line().isEmpty()) {
					// Skips the head.
				}
				assertThat(watch.chunk()).contains("\"created\":true").endsWith("}}\n");
				assertThat(watch.chunk()).contains("\"events\"").endsWith("}}\n");
			}
		}
	}

	/** "End of body = half-close, and the stream continues (watch)." */
	@Test
	void theEndOfTheBodyDoesNotEndAWatch() throws Exception {
		try (Body watch = new Body("/v3/watch")) {
			watch.send("{\"create_request\":{\"key\":\"YQ==\"}}");
			watch.end();
			assertThat(watch.response.next()).contains("\"created\":true");
			this.server.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
			assertThat(watch.response.next()).contains("\"events\"");
		}
	}

	@Test
	void theEndOfTheBodyEndsKeepAlives() throws Exception {
		this.server.post("/v3/lease/grant", "{\"ID\":7,\"TTL\":60}");
		try (Body keepAlive = new Body("/v3/lease/keepalive")) {
			for (int i = 0; i < 3; i++) {
				keepAlive.send("{\"ID\":7}");
				assertThat(keepAlive.response.next()).contains("\"ID\":\"7\",\"TTL\":\"60\"");
			}
			keepAlive.end();
			assertThat(keepAlive.response.line()).isEmpty();
			assertThat(keepAlive.response.line()).isEqualTo("0");
			assertThat(keepAlive.response.line()).isEmpty();
			assertThat(keepAlive.response.line()).isEqualTo("{the end}");
		}
	}

	@Test
	void aRequestThatIsTooLargeEndsTheStream() throws Exception {
		try (Body watch = new Body("/v3/watch")) {
			watch.send("{\"create_request\":{\"key\":\"YQ==\"}}");
			assertThat(watch.response.next()).contains("\"created\":true");
			String part = "A".repeat(1 << 20);
			watch.send("{\"create_request\":{\"key\":\"");
			try {
				for (int i = 0; i < 4; i++) {
					watch.send(part);
				}
			}
			catch (IOException ex) {
				// The server may have closed the connection by now.
			}
			assertThat(watch.response.next())
				.isEqualTo("{\"error\":{\"code\":3,\"message\":\"etcdserver: request is too large\"}}");
		}
	}

	@Test
	void anInvalidRequestHalfClosesTheStream() throws Exception {
		try (Body watch = new Body("/v3/watch")) {
			watch.send("{\"create_request\":{\"key\":\"YQ==\"}}");
			assertThat(watch.response.next()).contains("\"created\":true");
			watch.send("{nonsense}");
			watch.send("{\"create_request\":{\"key\":\"Yg==\"}}");
			this.server.post("/v3/kv/put", "{\"key\":\"Yg==\"}");
			this.server.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
			assertThat(watch.response.next()).contains("\"events\"").contains("\"key\":\"YQ==\"");
		}
	}

	@Test
	void aDisconnectWithinTheBodyCancelsTheCall() throws Exception {
		SilentLease lease = new SilentLease();
		ExecutorService jobs = Executors.newSingleThreadExecutor();
		GatewayRoutes routes = new GatewayRoutes(GatewayRoutes.PREFIX, () -> List.of(lease.bindService()), 1 << 20,
				new GatewayJobs(jobs, new MemoryBudget(1 << 30), 1 << 30, 1 << 20));
		try (KvPort port = Fixtures.port(Loopback.PORT, List.of(),
				new HttpRoutes(List.of(), List.of(routes), () -> false, null), List.of())) {
			port.start();
			try (Body body = new Body(port.port(), "/v3/lease/keepalive")) {
				body.send("{\"ID\":7}{\"ID\"");
				assertThat(lease.received.await(60, TimeUnit.SECONDS)).isTrue();
			}
			assertThat(lease.canceled.await(60, TimeUnit.SECONDS)).isTrue();
		}
		finally {
			jobs.shutdownNow();
		}
	}

	@Test
	void aMalformedChunkEndsTheConnection() throws Exception {
		try (Body watch = new Body("/v3/watch")) {
			watch.send("{\"create_request\":{\"key\":\"YQ==\"}}");
			assertThat(watch.response.next()).contains("\"created\":true");
			watch.raw("zz\r\n");
			assertThat(watch.response.line()).isEmpty();
			assertThat(watch.response.line()).isEqualTo("{the end}");
		}
	}

	/** A request with a chunked body. */
	private final class Body implements AutoCloseable {

		private final Socket socket;

		private final OutputStream out;

		private final GatewayServer.Open response;

		Body(String path) throws IOException {
			this(GatewayStreamingTests.this.server.server().port(), path);
		}

		Body(int port, String path) throws IOException {
			this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
			this.socket.setSoTimeout(60_000);
			this.out = this.socket.getOutputStream();
			this.response = new GatewayServer.Open(this.socket);
			raw("POST " + path + " HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
		}

		void send(String piece) throws IOException {
			raw(Integer.toHexString(piece.length()) + "\r\n" + piece + "\r\n");
		}

		void end() throws IOException {
			raw("0\r\n\r\n");
		}

		void raw(String ascii) throws IOException {
			this.out.write(ascii.getBytes(StandardCharsets.US_ASCII));
		}

		@Override
		public void close() throws IOException {
			this.response.close();
		}

	}

	/** Sends no responses. */
	private static final class SilentLease extends LeaseGrpc.LeaseImplBase {

		private final CountDownLatch received = new CountDownLatch(1);

		private final CountDownLatch canceled = new CountDownLatch(1);

		@Override
		public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> observer) {
			((ServerCallStreamObserver<LeaseKeepAliveResponse>) observer).setOnCancelHandler(this.canceled::countDown);
			return new StreamObserver<>() {

				@Override
				public void onNext(LeaseKeepAliveRequest request) {
					SilentLease.this.received.countDown();
				}

				@Override
				public void onError(Throwable failure) {
					// The handler above is called, too.
				}

				@Override
				public void onCompleted() {
					// The body does not end.
				}

			};
		}

	}

}
