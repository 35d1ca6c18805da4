package dev.kvserver.spring.boot.server.internal.observation;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

import brave.handler.MutableSpan;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.observation.KvServerObservationContext;
import dev.kvserver.testing.Certificates;
import io.grpc.Metadata;
import io.micrometer.observation.ObservationPredicate;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Traces of clients of the JSON gateway, with a real tracer. */
@Timeout(300)
class GatewayTracesTests {

	private static final String PARENT = "00f067aa0ba902b7";

	private static final String BODY = "{\"key\":\"YQ==\"}";

	private final Traces traces = new Traces();

	private final BlockingQueue<Metadata> received = new LinkedBlockingQueue<>();

	private int requests;

	@Test
	void traceIsContinuedOverEachProtocolAndOtherHeadersAreNotPassedOn() throws Exception {
		Certificates certificates = new Certificates();
		X509Bundle own = certificates.issue("CN=server");
		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init(null, new TrustManager[] { certificates.trust() }, null);
		HttpClient http1 = HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
		HttpClient http2 = HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_2).build();
		this.traces.server()
			.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
			.withPropertyValues("kv.server.tls.bundle=own",
					"spring.ssl.bundle.pem.own.keystore.certificate=" + own.getCertificatePEM(),
					"spring.ssl.bundle.pem.own.keystore.private-key=" + own.getPrivateKeyPEM(),
					"management.tracing.baggage.remote-fields=tenant")
			.withBean(ObservationPredicate.class,
					() -> (name, context) -> !(context instanceof KvServerObservationContext call)
							|| this.received.add(requireNonNull(call.getCarrier())))
			.run((context) -> {
				String url = "://localhost:" + context.getBean(KvServer.class).port() + "/v3/kv/range";
				check((headers) -> post(http1, URI.create("https" + url), headers));
				check((headers) -> post(http2, URI.create("https" + url), headers));
				check((headers) -> sendOverWebSocket(http1, URI.create("wss" + url), headers));
				assertThat(this.traces.roots()).isEmpty();
			});
	}

	private void check(Consumer<List<String>> send) throws InterruptedException {
		String trace = nextTrace();
		send.accept(List.of("Traceparent", "00-" + trace + "-" + PARENT + "-01", "tracestate", "a=1", "baggage",
				"tenant=acme", "baggage", "other=1", "token", "forged", "x-user", "root", "x-b3-user", "root"));
		assertThat(served(trace).tags()).containsEntry("baggage.tenant", "acme");
		assertThat(this.received.take().keys()).filteredOn((key) -> !key.startsWith("grpcgateway-"))
			.containsOnly("traceparent", "tracestate", "baggage");
		trace = nextTrace();
		send.accept(List.of("b3", trace + "-" + PARENT + "-1"));
		served(trace);
		trace = nextTrace();
		send.accept(List.of("X-B3-TraceId", trace, "X-B3-SpanId", PARENT, "X-B3-Sampled", "1"));
		served(trace);
		this.received.clear();
	}

	private String nextTrace() {
		return "4bf92f3577b34da6a3ce929d0e0e%04x".formatted(++this.requests);
	}

	private MutableSpan served(String trace) {
		this.traces.named("etcdserverpb.KV/Range", this.requests);
		List<MutableSpan> spans = this.traces.children(trace, PARENT);
		assertThat(spans).hasSize(1);
		return spans.get(0);
	}

	private static void post(HttpClient client, URI url, List<String> headers) {
		HttpRequest request = HttpRequest.newBuilder(url)
			.headers(headers.toArray(String[]::new))
			.POST(HttpRequest.BodyPublishers.ofString(BODY))
			.build();
		HttpResponse<String> response = client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
		assertThat(response.statusCode()).isEqualTo(200);
		assertThat(response.version()).isEqualTo(client.version());
	}

	private void sendOverWebSocket(HttpClient client, URI url, List<String> headers) {
		WebSocket.Builder builder = client.newWebSocketBuilder();
		for (int i = 0; i < headers.size(); i += 2) {
			builder.header(headers.get(i), headers.get(i + 1));
		}
		WebSocket socket = builder.buildAsync(url, new WebSocket.Listener() {
		}).join();
		socket.sendText(BODY, true).join();
		this.traces.named("etcdserverpb.KV/Range", this.requests);
		socket.abort();
	}

}
