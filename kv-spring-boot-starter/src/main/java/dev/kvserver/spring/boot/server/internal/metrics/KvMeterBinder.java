package dev.kvserver.spring.boot.server.internal.metrics;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.MetricFamily;
import dev.kvserver.server.report.MetricSample;
import dev.kvserver.server.report.MetricType;

/**
 * Publishes the server's metrics as Micrometer meters. They are read from the metrics of
 * {@code /metrics} on the client port, so requests are not counted a second time.
 * <p>
 * Series appear at any time, for example with a new member or an alarm. Registries do not
 * announce when they publish, so a thread looks for new series.
 */
public final class KvMeterBinder implements MeterBinder, AutoCloseable {

	private static final long POLL_SECONDS = 1;

	private final KvServer server;

	/** Strong references: registries keep weak ones, and publish again on close. */
	private final List<FamilyMeters> bound = new CopyOnWriteArrayList<>();

	private final ScheduledExecutorService poller = DaemonThreads.timer("kv-meters");

	public KvMeterBinder(KvServer server) {
		this.server = server;
	}

	@Override
	@SuppressWarnings("FutureReturnValueIgnored") // A poll logs its failures.
	public void bindTo(MeterRegistry registry) {
		List<FamilyMeters> families = Arrays.stream(KvMeter.values())
			.map((meter) -> new FamilyMeters(meter, () -> read(meter), registry))
			.toList();
		this.bound.addAll(families);
		Runnable poll = () -> families.forEach(FamilyMeters::poll);
		poll.run();
		this.poller.scheduleWithFixedDelay(poll, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
	}

	/** A replica without a member has no metrics, but knows the state of its cluster. */
	private @Nullable MetricFamily read(KvMeter meter) {
		MetricFamily family = this.server.metric(meter.family());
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
		this.poller.shutdown();
	}

}
