package dev.kvserver.spring.boot.server.internal.metrics;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.internal.shared.report.MetricType;
import dev.kvserver.testing.Promtool;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FamilyMetersTests {

	private final MeterRegistry registry = new SimpleMeterRegistry();

	/** Keeps the meters alive. */
	private final List<FamilyMeters> bound = new ArrayList<>();

	private @Nullable MetricFamily family;

	private boolean failing;

	@Test
	void counterContinuesEvenIfTheReopenedServerHasCountedMore() {
		report(1, sample(2, "To", "a"), sample(5, "To", "b"));
		bind(KvMeter.PEERS_SEND_FAILURES);
		this.family = null;
		assertThat(count("kv.peers.send.failures", "peer", "a")).isEqualTo(2);
		report(2, sample(3, "To", "a"));
		assertThat(count("kv.peers.send.failures", "peer", "a")).isEqualTo(5);
		assertThat(count("kv.peers.send.failures", "peer", "b")).isEqualTo(5);
		report(2, sample(3, "To", "a"), sample(1, "To", "b"));
		assertThat(count("kv.peers.send.failures", "peer", "b")).isEqualTo(6);
	}

	@Test
	void pollKeepsCountsThatNoRegistryHasRead() {
		report(1, sample(0));
		FamilyMeters meters = bind(KvMeter.PUTS);
		report(1, sample(7));
		meters.poll();
		report(2, sample(1));
		assertThat(count("kv.store.puts")).isEqualTo(8);
	}

	@Test
	void indexIsNotCountedAgainAndDoesNotDecrease() {
		report(1, sample(10));
		bind(KvMeter.APPLIED);
		report(2, sample(8));
		assertThat(count("kv.proposals.applied")).isEqualTo(10);
		report(2, sample(11));
		assertThat(count("kv.proposals.applied")).isEqualTo(11);
	}

	@Test
	void gaugeThatTheReopenedServerLacksIsZero() {
		report(1, sample(1, "To", "a"));
		bind(KvMeter.SNAPSHOT_SENDS_ACTIVE);
		this.family = null;
		assertThat(this.registry.get("kv.snapshots.sends.active").gauge().value()).isNaN();
		report(2);
		assertThat(this.registry.get("kv.snapshots.sends.active").gauge().value()).isZero();
	}

	@Test
	void seriesAppearAfterAFailedPoll() {
		this.failing = true;
		FamilyMeters meters = bind(KvMeter.PEERS_SEND_FAILURES);
		this.failing = false;
		report(1, sample(2, "To", "a"));
		meters.poll();
		assertThat(count("kv.peers.send.failures", "peer", "a")).isEqualTo(2);
	}

	@Test
	void functionTimerAppearsWithItsFirstValueAndContinues() {
		report(1, new MetricSample("_sum", List.of(), 0), new MetricSample("_count", List.of(), 0));
		FamilyMeters meters = bind(KvMeter.WATCH_SENDS);
		assertThat(this.registry.getMeters()).isEmpty();
		report(1, histogram());
		meters.poll();
		report(2, histogram());
		assertThat(this.registry.getMeters()).hasSize(1);
		assertThat(this.registry.get("kv.watch.sends").functionTimer().count()).isEqualTo(6);
		assertThat(this.registry.get("kv.watch.sends").functionTimer().totalTime(TimeUnit.SECONDS)).isEqualTo(3000);
	}

	/** Also for the metrics that only a cluster or a failure gives values. */
	@Test
	void namesDoNotCollideInPrometheus() {
		PrometheusMeterRegistry prometheus = withEachMeter();
		int series = Arrays.stream(KvMeter.values()).mapToInt((meter) -> switch (meter.kind()) {
			case GAUGE, STATE, COUNTER, TOTAL -> (meter == KvMeter.CALLS_HANDLED) ? 8 : 1;
			case FUNCTION_TIMER -> 2;
			case TIMER, SUMMARY -> 3;
		}).sum();
		for (String format : List.of("text/plain", "application/openmetrics-text")) {
			assertThat(prometheus.scrape(format).lines().filter((line) -> line.startsWith("kv_")))
				.doesNotHaveDuplicates()
				.hasSize(series);
		}
	}

	@Test
	@Tag("spring")
	void promtoolAcceptsEachMeter() throws Exception {
		assertThat(Promtool.complaints(withEachMeter().scrape())).isEmpty();
	}

	private PrometheusMeterRegistry withEachMeter() {
		PrometheusMeterRegistry prometheus = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT)
			.throwExceptionOnRegistrationFailure();
		for (KvMeter meter : KvMeter.values()) {
			if (meter.kind().isRecorded()) {
				new RecordedMeters(meter, prometheus, Runnable::run).recorder(List.of()).accept(1);
				continue;
			}
			report(1, (meter.kind() == KvMeter.Kind.FUNCTION_TIMER) ? histogram()
					: new MetricSample[] { sample(1, "grpc_code", "OK") });
			MetricFamily reported = this.family;
			this.bound.add(new FamilyMeters(meter, () -> reported, prometheus));
		}
		this.bound.forEach(FamilyMeters::poll);
		return prometheus;
	}

	private FamilyMeters bind(KvMeter meter) {
		FamilyMeters meters = new FamilyMeters(meter, this::read, this.registry);
		this.bound.add(meters);
		meters.poll();
		return meters;
	}

	private @Nullable MetricFamily read() {
		if (this.failing) {
			throw new OutOfMemoryError("on purpose");
		}
		return this.family;
	}

	private void report(int opening, MetricSample... samples) {
		this.family = new MetricFamily("", MetricType.COUNTER, "", List.of(samples), Instant.ofEpochSecond(opening));
	}

	private double count(String name, String... tags) {
		return this.registry.get(name).tags(tags).functionCounter().count();
	}

	private static MetricSample sample(double value, String... labels) {
		return new MetricSample("", List.of(labels), value);
	}

	private static MetricSample[] histogram() {
		return new MetricSample[] { new MetricSample("_bucket", List.of("le", "200"), 2),
				new MetricSample("_bucket", List.of("le", "+Inf"), 3), new MetricSample("_sum", List.of(), 1500),
				new MetricSample("_count", List.of(), 3) };
	}

}
