package dev.kvserver.spring.boot.server.internal.metrics;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.internal.shared.report.MetricType;
import dev.kvserver.server.report.KvClusterStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the server's metrics as Micrometer meters. Gauges and counters are read from
 * the metrics on {@code /metrics}. Timers and summaries record each value as the server
 * measures it.
 * <p>
 * A new series can appear at any time, for example when a member joins or an alarm is
 * raised. Registries do not announce when they publish, so a background thread polls for
 * new series.
 */
public final class KvMeterBinder implements MeterBinder, AutoCloseable {

	private static final long POLL_SECONDS = 1;

	private final KvServer server;

	/**
	 * Holds strong references to the meters. Registries only keep weak references, but
	 * still need the meters to publish one last time when they are closed.
	 */
	private final Map<MeterRegistry, List<FamilyMeters>> bound = new ConcurrentHashMap<>();

	private final List<Runnable> listenerRemovals = new CopyOnWriteArrayList<>();

	private final ScheduledExecutorService poller = DaemonThreads.timer("kv-meters");

	public KvMeterBinder(KvServer server) {
		this.server = server;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		List<FamilyMeters> families = Arrays.stream(KvMeter.values())
			.filter((meter) -> !meter.kind().isRecorded())
			.map((meter) -> new FamilyMeters(meter, () -> read(meter), registry))
			.toList();
		// A registry that is bound again must not get each value twice.
		if (this.bound.putIfAbsent(registry, families) == null) {
			recordInto(registry);
			families.forEach(FamilyMeters::poll);
			repeat(() -> families.forEach(FamilyMeters::poll));
		}
	}

	private void recordInto(MeterRegistry registry) {
		Map<String, RecordedMeters> byFamily = Arrays.stream(KvMeter.values())
			.filter((meter) -> meter.kind().isRecorded())
			.collect(Collectors.toMap(KvMeter::family, (meter) -> new RecordedMeters(meter, registry, this.poller)));
		this.listenerRemovals.add(ServerInternals.of(this.server).addMetricListener((family, labels) -> {
			RecordedMeters meters = byFamily.get(family);
			return (meters != null) ? meters.recorder(labels) : null;
		}));
		repeat(() -> byFamily.values().forEach(RecordedMeters::poll));
	}

	@SuppressWarnings("FutureReturnValueIgnored") // A poll logs its failures.
	private void repeat(Runnable poll) {
		this.poller.scheduleWithFixedDelay(poll, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
	}

	/**
	 * Reads a metric. An instance that is not a member has no metrics, but still knows
	 * the state of its cluster, from which some gauges are derived.
	 */
	private @Nullable MetricFamily read(KvMeter meter) {
		MetricFamily family = ServerInternals.of(this.server).metric(meter.family());
		KvClusterStatus cluster = this.server.cluster();
		if (family != null || cluster == null || !this.server.health().readable()) {
			return family;
		}
		Integer value = Map
			.of(KvMeter.LEADER, (cluster.leaderId() != 0) ? 1 : 0, KvMeter.FAILURES_TOLERATED,
					cluster.failuresTolerated(), KvMeter.DECISION_NEEDED, cluster.decisionNeeded() ? 1 : 0)
			.get(meter);
		return (value == null) ? null : new MetricFamily(meter.family(), MetricType.GAUGE, meter.description(),
				List.of(new MetricSample("", List.of(), value)), Instant.EPOCH);
	}

	@Override
	public void close() {
		this.listenerRemovals.forEach(Runnable::run);
		this.poller.shutdown();
	}

}
