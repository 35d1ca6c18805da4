package dev.kvserver.server.internal.support.metrics;

import java.time.InstantSource;
import java.util.List;
import java.util.Objects;

import dev.kvserver.server.internal.shared.report.MetricSample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Metrics of Go that have an equivalent in a JVM. */
class JvmMetricsTests {

	private final MetricRegistry registry = new MetricRegistry();

	JvmMetricsTests() {
		JvmMetrics.register(this.registry);
	}

	@ParameterizedTest
	@ValueSource(strings = { "go_gc_gomemlimit_bytes", "go_memstats_other_sys_bytes", "go_memstats_sys_bytes",
			"go_memstats_alloc_bytes_total" })
	void sizesArePositive(String name) {
		assertThat(samples(name)).singleElement().satisfies((sample) -> assertThat(sample.value()).isPositive());
	}

	@Test
	void timeOfTheLastCollectionIsReported() {
		double before = (double) InstantSource.system().millis() / 1000;
		System.gc();
		assertThat(samples("go_memstats_last_gc_time_seconds")).singleElement()
			.satisfies((sample) -> assertThat(sample.value()).isBetween(before - 60, before + 60));
	}

	private List<MetricSample> samples(String name) {
		return Objects.requireNonNull(this.registry.gather(name)).samples();
	}

}
