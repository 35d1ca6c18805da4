package dev.kvserver.sample;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.MetricSample;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerMetricsAutoConfiguration;
import io.micrometer.registry.otlp.OtlpConfig;
import io.micrometer.registry.otlp.OtlpMeterRegistry;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** What a collector receives if an application exports its meters with OTLP. */
@Tag("integration")
class OtlpTests {

	private final List<Metric> received = new CopyOnWriteArrayList<>();

	@ParameterizedTest
	@ValueSource(strings = { "cumulative", "delta" })
	void bucketsAndStatesArrive(String temporality, @TempDir Path directory) {
		OtlpMeterRegistry registry = registry(temporality);
		new ApplicationContextRunner().withPropertyValues("kv.server.store.type=auto")
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, MetricsAutoConfiguration.class,
					KvServerMetricsAutoConfiguration.class, KvClientMetricsAutoConfiguration.class))
			.withBean(OtlpMeterRegistry.class, () -> registry)
			.withPropertyValues("kv.server.store.data-dir=" + directory)
			.run((context) -> {
				KvServer server = context.getBean(KvServer.class);
				server.store().put("a", ByteString.EMPTY, Duration.ofSeconds(30));
				server.controls().alarm(AlarmType.NOSPACE, true, Duration.ofSeconds(30));
				await().until(() -> registry.find("kv.alarms").gauge() != null);
				NavigableMap<Double, Double> syncs = buckets(server);
				// Publishes the only step.
				registry.close();
				assertThat(syncs.lastEntry().getValue()).isGreaterThanOrEqualTo(2);
				assertThat(receivedBuckets()).isEqualTo(syncs);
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

	private static NavigableMap<Double, Double> buckets(KvServer server) {
		NavigableMap<Double, Double> buckets = new TreeMap<>();
		for (MetricSample sample : requireNonNull(server.metric("etcd_disk_wal_fsync_duration_seconds")).samples()) {
			if (sample.suffix().equals("_bucket")) {
				buckets.put(bound(sample.labels().get(1)), sample.value());
			}
		}
		return buckets;
	}

	private Map<Double, Double> receivedBuckets() {
		Metric metric = metric("kv.log.syncs.buckets");
		assertThat(metric.getSum().getIsMonotonic()).isTrue();
		Map<Double, Double> buckets = new TreeMap<>();
		for (NumberDataPoint point : metric.getSum().getDataPointsList()) {
			assertThat(point.getAttributes(0).getKey()).isEqualTo("le");
			buckets.put(bound(point.getAttributes(0).getValue().getStringValue()), point.getAsDouble());
		}
		return buckets;
	}

	private static double bound(String text) {
		return Double.parseDouble(text.replace("Inf", "Infinity"));
	}

	private Metric metric(String name) {
		return this.received.stream().filter((metric) -> metric.getName().equals(name)).findFirst().orElseThrow();
	}

}
