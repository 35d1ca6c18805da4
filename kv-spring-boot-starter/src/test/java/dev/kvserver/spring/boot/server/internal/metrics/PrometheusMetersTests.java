package dev.kvserver.spring.boot.server.internal.metrics;

import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerMetricsAutoConfiguration;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** What Prometheus scrapes from an application with the starter. */
class PrometheusMetersTests {

	private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
				KvServerMetricsAutoConfiguration.class, KvClientMetricsAutoConfiguration.class,
				MetricsAutoConfiguration.class))
		.withBean(PrometheusMeterRegistry.class, () -> this.registry)
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");

	@Test
	void idleApplicationHasFewSeriesAndTheCountersOfTheAlerts() {
		this.contextRunner.run((context) -> {
			// The port has opened since the first registry was bound.
			PrometheusMeterRegistry late = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
			context.getBean(KvMeterBinder.class).bindTo(late);
			for (PrometheusMeterRegistry each : List.of(this.registry, late)) {
				assertThat(each.scrape().lines().filter((line) -> line.startsWith("kv_"))).hasSizeLessThan(100)
					.contains("kv_leader 1.0", "kv_proposals_failed_total 0.0", "kv_leader_changes_total 1.0")
					.noneMatch((line) -> line.contains("bucket") || line.contains("method="));
			}
		});
	}

	@Test
	void distributionPropertiesApply() {
		this.contextRunner
			.withPropertyValues("management.metrics.distribution.slo.kv.requests=1h",
					"management.metrics.distribution.slo.kv.store.written=2,4",
					"management.metrics.distribution.percentiles.kv.applies=0.99",
					"management.metrics.distribution.percentiles-histogram.kv.store.commits=true")
			.run((context) -> {
				context.getBean(KvServer.class).store().put("abc", ByteString.EMPTY, Duration.ofSeconds(30));
				await().untilAsserted(() -> assertThat(this.registry.scrape().replace('"', '\'')).contains(
						"kv_requests_seconds_bucket{success='true',type='Put',le='3600.0'} 1",
						"kv_store_written_bytes_bucket{le='2.0'} 0", "kv_store_written_bytes_bucket{le='4.0'} 1",
						"kv_applies_seconds{op='Put',success='true',version='v3',quantile='0.99'}",
						"kv_store_commits_seconds_bucket{le='0.001'}"));
			});
	}

}
