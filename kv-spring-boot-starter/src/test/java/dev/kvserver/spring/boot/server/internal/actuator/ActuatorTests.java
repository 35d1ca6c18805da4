package dev.kvserver.spring.boot.server.internal.actuator;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import static java.util.Objects.requireNonNull;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/**
 * Actuator endpoints over HTTP, compared with those of the client port. The tests share
 * an application, so those that count its writes come first.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(120)
class ActuatorTests {

	private static final List<List<String>> SAME_VALUES = List.of(List.of("kv_leader", "etcd_server_has_leader"),
			List.of("kv_proposals_committed_total", "etcd_server_proposals_committed_total"),
			List.of("kv_proposals_applied_total", "etcd_server_proposals_applied_total"),
			List.of("kv_proposals_pending", "etcd_server_proposals_pending"),
			List.of("kv_store_quota_bytes", "etcd_server_quota_backend_bytes"),
			List.of("kv_store_keys", "etcd_debugging_mvcc_keys_total"),
			List.of("kv_store_revision", "etcd_debugging_mvcc_current_revision"),
			List.of("kv_store_puts_total", "etcd_mvcc_put_total"),
			List.of("kv_store_deletes_total", "etcd_mvcc_delete_total"),
			List.of("kv_store_ranges_total", "etcd_mvcc_range_total"),
			List.of("kv_log_syncs_seconds_count", "etcd_disk_wal_fsync_duration_seconds_count"),
			List.of("kv_log_syncs_seconds_sum", "etcd_disk_wal_fsync_duration_seconds_sum"),
			List.of("kv_store_commits_seconds_count", "etcd_disk_backend_commit_duration_seconds_count"),
			List.of("kv_watch_watchers", "etcd_debugging_mvcc_watcher_total"),
			List.of("kv_watch_streams", "etcd_debugging_mvcc_watch_stream_total"),
			List.of("kv_watch_events_total", "etcd_debugging_mvcc_events_total"),
			List.of("kv_grpc_received_bytes_total", "etcd_network_client_grpc_received_bytes_total"),
			List.of("kv_grpc_sent_bytes_total", "etcd_network_client_grpc_sent_bytes_total"),
			List.of("kv_grpc_calls_started_total{method=\"Put\",service=\"etcdserverpb.KV\",type=\"unary\"}",
					"grpc_server_started_total{grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\","
							+ "grpc_type=\"unary\"}"));

	private final HttpClient http = HttpClient.newHttpClient();

	@SuppressWarnings("NullAway.Init")
	private ConfigurableApplicationContext context;

	@BeforeAll
	void start(@TempDir Path directory) {
		this.context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.SERVLET)
			.bannerMode(Banner.Mode.OFF)
			.run("--server.port=0", "--kv.server.auth.enabled=false", "--kv.server.listen.addresses=127.0.0.1:0",
					"--kv.server.store.data-dir=" + directory.resolve("data"),
					"--management.endpoints.web.exposure.include=*", "--management.endpoint.health.show-details=always",
					"--management.info.kv.enabled=true", "--spring.grpc.server.enabled=false");
	}

	@AfterAll
	void stop() {
		this.context.close();
	}

	@Test
	@Order(1)
	void endpointsShowTheServer() throws Exception {
		assertThat(text("/actuator/health")).contains("\"kv\":{\"details\":{")
			.contains("\"leader\":\"8e9e05c52164694d\"")
			.contains("\"revision\":" + server().status().revision());
		assertThat(text("/actuator/info")).contains("\"clusterId\":\"cdf818194e3a8c32\"");
		assertThat(text("/actuator/kv")).contains("\"revision\":" + server().status().revision())
			.contains("\"memberId\":\"8e9e05c52164694d\"")
			.contains("\"clientUrls\":[\"http://127.0.0.1:" + server().port() + "\"]")
			.contains("\"quota\":2147483648");
	}

	@Test
	@Order(2)
	void metersAndMetricsHaveTheSameValues() throws Exception {
		URI metrics = URI.create("http://127.0.0.1:" + server().port() + "/metrics");
		Map<String, Double> familiesBefore = numbers(get(metrics).body());
		try (GrpcClient client = new GrpcClient(server().port())) {
			GrpcClient.OpenWatch watch = client.watch("a");
			for (int i = 0; i < 10; i++) {
				client.put("a", "value " + i);
				client.get("a");
			}
			watch.eventValues(10);
			// Meters appear a moment after their first use.
			await().untilAsserted(() -> assertThat(numbers(text("/actuator/prometheus")).keySet())
				.containsAll(SAME_VALUES.stream().map((pair) -> pair.get(0)).toList()));
			Map<String, Double> meters = numbers(text("/actuator/prometheus"));
			Map<String, Double> families = numbers(get(metrics).body());
			for (List<String> pair : SAME_VALUES) {
				// Timers lack what the server has measured while it opened.
				double missed = pair.get(0).contains("_seconds_") ? requireNonNull(familiesBefore.get(pair.get(1))) : 0;
				assertThat(meters.get(pair.get(0))).as(pair.toString())
					.isCloseTo(requireNonNull(families.get(pair.get(1))) - missed, within(1e-10));
			}
			assertThat(meters).containsEntry("kv_store_puts_total", 10.0);
		}
	}

	private KvServer server() {
		return this.context.getBean(KvServer.class);
	}

	private URI uri(String path) {
		return URI.create("http://127.0.0.1:" + this.context.getEnvironment().getProperty("local.server.port") + path);
	}

	private String text(String path) throws Exception {
		return get(uri(path)).body();
	}

	private HttpResponse<String> get(URI uri) throws Exception {
		HttpResponse<String> response = this.http.send(HttpRequest.newBuilder(uri).build(),
				HttpResponse.BodyHandlers.ofString());
		assertThat(response.statusCode()).as(uri + " " + response.body()).isEqualTo(200);
		return response;
	}

	private static Map<String, Double> numbers(String body) {
		Map<String, Double> numbers = new HashMap<>();
		body.lines().filter((line) -> !line.startsWith("#")).forEach((line) -> {
			int space = line.lastIndexOf(' ');
			numbers.put(line.substring(0, space), Double.parseDouble(line.substring(space + 1)));
		});
		return numbers;
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
