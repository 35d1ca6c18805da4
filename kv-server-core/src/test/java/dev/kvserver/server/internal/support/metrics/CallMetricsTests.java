package dev.kvserver.server.internal.support.metrics;

import java.nio.charset.StandardCharsets;
import java.util.List;

import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class CallMetricsTests {

	private final CallMetrics calls = new CallMetrics(true);

	private final MetricRegistry registry = new MetricRegistry();

	CallMetricsTests() {
		this.calls.register(this.registry);
	}

	@Test
	void permanentMethodIsReportedForEachCodeFromTheStart() {
		this.calls.method("s", "M", "unary", true);
		assertThat(family("grpc_server_handled_total").samples()).hasSize(17)
			.allMatch((sample) -> sample.value() == 0)
			.extracting((sample) -> sample.labels().get(1))
			.startsWith("OK", "Canceled", "Unknown")
			.endsWith("Unauthenticated");
		assertThat(family("grpc_server_started_total").samples()).containsExactly(
				new MetricSample("", List.of("grpc_method", "M", "grpc_service", "s", "grpc_type", "unary"), 0));
	}

	@Test
	void otherMethodIsReportedAfterItsFirstCall() {
		MethodMetrics method = this.calls.method("s", "M", "bidi_stream", false);
		assertThat(family("grpc_server_started_total").samples()).isEmpty();
		method.started();
		method.handled(1, Histogram.begin());
		method.sent(3);
		assertThat(family("grpc_server_started_total").samples()).hasSize(1);
		assertThat(family("grpc_server_msg_received_total").samples()).isEmpty();
		assertThat(family("grpc_server_msg_sent_total").samples()).extracting(MetricSample::value).containsExactly(3.0);
		assertThat(family("grpc_server_handled_total").samples()).extracting((sample) -> sample.labels().get(1))
			.containsExactly("Canceled");
		assertThat(family("grpc_server_handling_seconds").samples()).hasSize(14);
	}

	@Test
	void numberOfClientVersionsIsLimited() {
		assertThat(this.calls.version("unknown".getBytes(StandardCharsets.UTF_8)))
			.isSameAs(this.calls.unknownVersion());
		for (int i = 0; i < 1000; i++) {
			this.calls.version(("3." + i).getBytes(StandardCharsets.UTF_8)).called(true);
		}
		this.calls.version("other".getBytes(StandardCharsets.UTF_8)).called(true);
		List<MetricSample> samples = family("etcd_server_client_requests_total").samples();
		assertThat(samples).hasSize(63);
		assertThat(samples.get(0).labels()).contains("other");
		assertThat(samples.get(0).value()).isEqualTo(1000 - 62 + 1);
		assertThat(samples.get(1).labels()).containsExactly("client_api_version", "3.0", "type", "unary");
	}

	@Test
	void longVersionIsNotALabel() {
		this.calls.version(new byte[60_000]).called(true);
		assertThat(family("etcd_server_client_requests_total").samples()).extracting((sample) -> sample.labels().get(1))
			.containsExactly("other");
	}

	@Test
	void versionsThatAreNotTextHaveDifferentLabels() {
		this.calls.version(new byte[] { -1 }).called(true);
		this.calls.version(new byte[] { -2 }).called(true);
		assertThat(family("etcd_server_client_requests_total").samples()).extracting(MetricSample::labels)
			.hasSize(2)
			.doesNotHaveDuplicates();
	}

	private MetricFamily family(String name) {
		return this.registry.gather().stream().filter((each) -> each.name().equals(name)).findFirst().orElseThrow();
	}

}
