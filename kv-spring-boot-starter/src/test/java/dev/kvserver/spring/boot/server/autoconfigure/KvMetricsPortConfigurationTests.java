package dev.kvserver.spring.boot.server.autoconfigure;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** The addresses for metrics in an application without a client port. */
@ExtendWith(OutputCaptureExtension.class)
class KvMetricsPortConfigurationTests {

	private static final String METRICS = "kv.server.listen.metrics-addresses=127.0.0.1:0";

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.enabled=false");

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void portServesHealthAndMetricsButNoData(boolean inProcess, CapturedOutput output) {
		this.contextRunner
			.withPropertyValues(METRICS, "kv.server.in-process.enabled=" + inProcess,
					"kv.server.http.metrics-level=extensive")
			.run((context) -> {
				KvServer server = context.getBean(KvServer.class);
				assertThat(server.addresses()).isEmpty();
				int port = server.metricsAddresses().getFirst().getPort();
				for (String path : new String[] { "/health", "/readyz", "/version", "/metrics" }) {
					assertThat(status(port, path)).as(path).isEqualTo(200);
				}
				assertThat(status(port, "/v3/kv/range")).isEqualTo(404);
				try (GrpcClient client = new GrpcClient(port)) {
					assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> client.get("a"));
				}
				assertThat(output).doesNotContain("no effect");
			});
	}

	@Test
	void nothingIsOpenedWithoutTheProperty() {
		this.contextRunner
			.run((context) -> assertThatIllegalStateException().isThrownBy(context.getBean(KvServer.class)::addresses));
	}

	@Test
	void addressesOfAnOptionsBeanStayClosed() {
		this.contextRunner.withPropertyValues(METRICS)
			.withBean(KvServerOptions.class,
					() -> KvServerOptions.builder()
						.port(PortOptions.builder()
							.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
							.build())
						.build())
			.run((context) -> assertThatIllegalStateException().isThrownBy(context.getBean(KvServer.class)::addresses));
	}

	private static int status(int port, String path) throws Exception {
		try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
			return http
				.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
						HttpResponse.BodyHandlers.discarding())
				.statusCode();
		}
	}

}
