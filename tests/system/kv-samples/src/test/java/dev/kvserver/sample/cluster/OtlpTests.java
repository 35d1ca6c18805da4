package dev.kvserver.sample.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerMetricsAutoConfiguration;
import io.micrometer.registry.otlp.OtlpConfig;
import io.micrometer.registry.otlp.OtlpMeterRegistry;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** What a collector receives if an application exports its meters with OTLP. */
@Tag("integration")
class OtlpTests {

	private final List<Metric> received = new CopyOnWriteArrayList<>();

	@ParameterizedTest
	@ValueSource(strings = { "cumulative", "delta" })
	void distributionsAndStatesArrive(String temporality, @TempDir Path directory) {
		OtlpMeterRegistry registry = registry(temporality);
		new ApplicationContextRunner().withPropertyValues("kv.server.store.type=auto")
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, MetricsAutoConfiguration.class,
					KvServerMetricsAutoConfiguration.class, KvClientMetricsAutoConfiguration.class))
			.withBean(OtlpMeterRegistry.class, () -> registry)
			.withPropertyValues("kv.server.store.data-dir=" + directory,
					"management.metrics.distribution.slo.kv.log.syncs=1h",
					"management.metrics.distribution.slo.kv.store.written=0.5,2",
					"management.metrics.distribution.percentiles.kv.applies=0.99",
					"management.metrics.distribution.percentiles-histogram.kv.requests=true")
			.run((context) -> {
				KvServer server = context.getBean(KvServer.class);
				server.store().put("a", ByteString.EMPTY, Duration.ofSeconds(30));
				ServerInternals.of(server).controls().alarm(AlarmType.NOSPACE, true, Duration.ofSeconds(30));
				for (String name : List.of("kv.alarms", "kv.log.syncs", "kv.store.written", "kv.requests",
						"kv.applies")) {
					await(name).until(() -> registry.find(name).meter() != null);
				}
				// Publishes the only step.
				registry.close();
				HistogramDataPoint syncs = histogram("kv.log.syncs");
				assertThat(syncs.getCount()).isGreaterThanOrEqualTo(2);
				assertThat(syncs.getExplicitBoundsList()).containsExactly(3_600_000.0);
				assertThat(syncs.getBucketCountsList()).containsExactly(syncs.getCount(), 0L);
				assertThat(histogram("kv.store.written").getBucketCountsList()).containsExactly(0L, 1L, 0L);
				assertThat(histogram("kv.requests").getExplicitBoundsCount()).isGreaterThan(50);
				assertThat(metric("kv.applies").getSummary().getDataPoints(0).getQuantileValues(0).getQuantile())
					.isEqualTo(0.99);
				assertThat(metric("kv.leader").getGauge().getDataPoints(0).getAsDouble()).isOne();
				assertThat(metric("kv.alarms").getGauge().getDataPoints(0).getAsDouble()).isOne();
			});
	}

	private OtlpMeterRegistry registry(String temporality) {
		OtlpConfig config = Map.of("otlp.step", "36500d", "otlp.aggregationTemporality", temporality)::get;
		return OtlpMeterRegistry.builder(config)
			.metricsSender((request) -> ExportMetricsServiceRequest.parseFrom(request.getMetricsData())
				.getResourceMetricsList()
				.forEach((resource) -> resource.getScopeMetricsList()
					.forEach((scope) -> this.received.addAll(scope.getMetricsList()))))
			.build();
	}

	private HistogramDataPoint histogram(String name) {
		return metric(name).getHistogram().getDataPoints(0);
	}

	private Metric metric(String name) {
		return this.received.stream().filter((metric) -> metric.getName().equals(name)).findFirst().orElseThrow();
	}

}
