package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.ClosableChannel;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.TestCall;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Metrics of calls that never reach a service, and of responses with several messages.
 * The comparison of metrics with etcd shows the same numbers.
 */
class CallCountTests {

	private static final String WATCH = "etcdserverpb.Watch/Watch";

	private static final int MAX_REQUEST_BYTES = 1 << 20;

	private static final int PUTS = 3_000;

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.port(PortOptions.builder().addresses(List.of(OpenPort.loopback())).maxRequestBytes(MAX_REQUEST_BYTES).build())
		.build());

	CallCountTests() {
		this.server.listen();
	}

	@AfterEach
	void close() {
		this.server.close();
	}

	/** The sum of the samples with all of the given label values. */
	private double count(String family, String... labels) {
		return ServerInternals.of(this.server)
			.metrics()
			.stream()
			.filter((each) -> each.name().equals(family))
			.flatMap((each) -> each.samples().stream())
			.filter((sample) -> sample.labels().containsAll(List.of(labels)))
			.mapToDouble(MetricSample::value)
			.sum();
	}

	private double of(String family, String method, String... labels) {
		String[] names = method.split("/", -1);
		return ServerInternals.of(this.server)
			.metrics()
			.stream()
			.filter((each) -> each.name().equals(family))
			.flatMap((each) -> each.samples().stream())
			.filter((sample) -> sample.labels().containsAll(List.of(names[0], names[1])))
			.filter((sample) -> sample.labels().containsAll(List.of(labels)))
			.mapToDouble(MetricSample::value)
			.sum();
	}

	/** These requests are not gRPC calls. */
	@ParameterizedTest
	@CsvSource({ "GET, application/grpc, 405", "POST, application/json, 415", "POST, text/plain, 415" })
	void requestsThatAreNotCallsAreNotCounted(String method, String type, String status) throws IOException {
		try (RawHttp2 http2 = new RawHttp2(this.server.port())) {
			http2.frame(RawHttp2.HEADERS, RawHttp2.END_HEADERS | RawHttp2.END_STREAM, 1, RawHttp2.headers(":method",
					method, ":scheme", "http", ":path", '/' + WATCH, ":authority", "test", "content-type", type));
			assertThat(http2.outcome(1).headers()).containsEntry(":status", status);
		}
		assertThat(count("grpc_server_started_total")).isZero();
		assertThat(count("grpc_server_handled_total")).isZero();
		assertThat(count("etcd_network_server_stream_failures_total")).isZero();
	}

	/** A unary call starts with its request, which has not arrived. */
	@Test
	void aTooLargeUnaryRequestIsNotCounted() throws IOException {
		String range = "etcdserverpb.KV/Range";
		try (RawHttp2 http2 = new RawHttp2(this.server.port())) {
			http2.call(1, '/' + range).frame(RawHttp2.DATA, 0, 1, RawHttp2.delimitedHead(2 * MAX_REQUEST_BYTES));
			assertThat(http2.outcome(1).status()).startsWith("8 ");
		}
		assertThat(of("grpc_server_started_total", range)).isZero();
		assertThat(of("grpc_server_handled_total", range)).isZero();
		assertThat(of("grpc_server_msg_received_total", range)).isZero();
		assertThat(count("etcd_network_client_grpc_received_bytes_total")).isZero();
	}

	/**
	 * Etcd counts such a stream as cancelled by the client, and not as failed, regardless
	 * of the status that the client receives.
	 */
	@ParameterizedTest
	@CsvSource({ "etcdserverpb.Watch/Watch, Canceled", "etcdserverpb.Lease/LeaseKeepAlive, Canceled",
			"etcdserverpb.Maintenance/Snapshot, ResourceExhausted" })
	void aStreamWithATooLargeMessageIsCounted(String method, String code) throws IOException {
		try (RawHttp2 http2 = new RawHttp2(this.server.port())) {
			http2.call(1, '/' + method).frame(RawHttp2.DATA, 0, 1, RawHttp2.delimitedHead(2 * MAX_REQUEST_BYTES));
			assertThat(http2.outcome(1).status()).startsWith("8 ");
		}
		await("counted").until(() -> of("grpc_server_handled_total", method) == 1);
		assertThat(of("grpc_server_handled_total", method, code)).isEqualTo(1);
		assertThat(of("grpc_server_started_total", method)).isEqualTo(1);
		assertThat(of("grpc_server_msg_received_total", method)).isEqualTo(1);
		assertThat(count("etcd_network_server_stream_failures_total")).isZero();
	}

	@ParameterizedTest
	@CsvSource({ "etcdserverpb.Watch/Watch, watch", "etcdserverpb.Lease/LeaseKeepAlive, lease-keepalive" })
	void aStreamThatFailsInTheServerCountsAsFailed(String method, String name) throws IOException {
		this.server.stopListening();
		this.server.listen(KvServerExtensions.builder().interceptors(List.of(new Failing())).build());
		try (RawHttp2 http2 = new RawHttp2(this.server.port())) {
			http2.call(1, '/' + method).message(1, new byte[0], false);
			assertThat(http2.outcome(1).status()).startsWith("2 ");
		}
		await("counted").until(() -> of("grpc_server_handled_total", method, "Unknown") == 1);
		assertThat(count("etcd_network_server_stream_failures_total", name, "receive")).isEqualTo(1);
		assertThat(count("etcd_network_server_stream_failures_total")).isEqualTo(1);
	}

	/** Fails with the first message of each call. */
	private static final class Failing implements KvServerInterceptor {

		@Override
		public boolean isNonBlocking() {
			return true;
		}

		@Override
		public <Q, S> ServerCall.Listener<Q> interceptCall(ServerCall<Q, S> call, Metadata headers,
				ServerCallHandler<Q, S> next) {
			return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {

				@Override
				public void onMessage(Q message) {
					throw new IllegalStateException("thrown by the test");
				}

			};
		}

	}

	/** The port sends several responses at once, which gRPC sees as one message. */
	@Test
	void bytesOfAllResponsesOfAWatchAreCounted() throws InterruptedException {
		ByteString all = ByteString.copyFrom(new byte[1]);
		WatchRequest watchAll = WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(all).setRangeEnd(all))
			.build();
		try (ClosableChannel channel = new ClosableChannel(this.server.port())) {
			TestCall<?, WatchResponse> watch = TestCall.open(channel, WatchGrpc.getWatchMethod(), watchAll);
			long bytes = watch.next().getSerializedSize();
			for (int i = 0; i < PUTS; i++) {
				this.server.store().put("k" + i, ByteString.copyFromUtf8("v" + i), Duration.ofSeconds(60));
			}
			int messages = 1;
			for (int events = 0; events < PUTS; messages++) {
				WatchResponse response = watch.next();
				events += response.getEventsCount();
				bytes += response.getSerializedSize();
			}
			assertThat(count("etcd_network_client_grpc_sent_bytes_total")).isEqualTo((double) bytes);
			assertThat(of("grpc_server_msg_sent_total", WATCH)).isEqualTo(messages);
		}
	}

}
