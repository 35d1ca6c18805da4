package dev.kvserver.raft.internal.autopilot;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.report.KvClusterStatus;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs persistent warnings at increasing intervals. Transient warnings are normal during
 * a restart or an election, and so is waiting while a new cluster forms. Not thread-safe.
 */
final class ClusterWarningLog {

	private static final Logger logger = LimitedLogger.withoutLimits(ClusterWarningLog.class);

	private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final long MAX_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

	private final Map<String, NextWarning> due = new HashMap<>();

	private final long startNanos;

	private boolean warned;

	private boolean forming = true;

	ClusterWarningLog(long startNanos) {
		this.startNanos = startNanos;
	}

	void update(ClusterView view, KvClusterStatus status, List<ClusterWarning> warnings, long nowNanos) {
		if (this.forming && (nowNanos - this.startNanos >= Autopilot.FORMING_NANOS
				|| view.replicas().stream().anyMatch(ReplicaState::getHasData))) {
			this.forming = false;
			this.due.clear();
		}
		this.due.keySet().retainAll(warnings.stream().map(ClusterWarning::subject).toList());
		for (ClusterWarning warning : warnings) {
			NextWarning next = this.due.computeIfAbsent(warning.subject(),
					(absent) -> NextWarning.after(MIN_INTERVAL_NANOS, nowNanos));
			if (nowNanos - next.nanos >= 0) {
				Level level = (this.forming && warning.normalWhileForming()) ? Level.INFO : warning.level();
				logger.atLevel(level).log(warning.text());
				this.warned |= !status.complete();
				this.due.put(warning.subject(),
						NextWarning.after(Math.min(MAX_INTERVAL_NANOS, 4 * next.intervalNanos), nowNanos));
			}
		}
		if (this.warned && status.complete()) {
			this.warned = false;
			logger.info("The cluster has all its {} members", status.members().size());
		}
	}

	private record NextWarning(long nanos, long intervalNanos) {

		static NextWarning after(long intervalNanos, long nowNanos) {
			return new NextWarning(nowNanos + intervalNanos, intervalNanos);
		}

	}

}
