package dev.kvserver.raft.internal.server;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.raft.internal.autopilot.Autopilot;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs why a member of a cluster has no leader, at increasing intervals. Having no leader
 * is normal while the other members start, and during an election.
 */
final class NoLeaderWarning implements Agent {

	private static final Logger logger = LimitedLogger.withoutLimits(NoLeaderWarning.class);

	private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final long MAX_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final Supplier<@Nullable Engine> engine;

	/** 0 while there is nothing to warn about. */
	private long intervalNanos;

	private long dueNanos;

	/** Messages before this time only have the level INFO. */
	private long warningNanos;

	/**
	 * Creates the agent, which has to be woken up when the leader changes.
	 * @param engine returns the current engine, {@code null} if there is none
	 */
	NoLeaderWarning(Supplier<@Nullable Engine> engine) {
		this.engine = engine;
	}

	@Override
	public int doWork() {
		Engine current = this.engine.get();
		long nowNanos = System.nanoTime();
		if (current == null || !current.isUp() || current.consensus().leadership().hasLeader()) {
			this.intervalNanos = 0;
		}
		else if (this.intervalNanos == 0) {
			this.intervalNanos = MIN_INTERVAL_NANOS;
			this.dueNanos = nowNanos + MIN_INTERVAL_NANOS;
			boolean forming = current.consensus().leadership().term() == 0;
			this.warningNanos = nowNanos + (forming ? Autopilot.FORMING_NANOS : 0);
		}
		else if (nowNanos - this.dueNanos >= 0) {
			logger.atLevel((nowNanos - this.warningNanos < 0) ? Level.INFO : Level.WARN).log(current.waitingReason());
			this.intervalNanos = Math.min(MAX_INTERVAL_NANOS, 2 * this.intervalNanos);
			this.dueNanos = nowNanos + this.intervalNanos;
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return (this.intervalNanos != 0) ? Math.max(1, this.dueNanos - System.nanoTime()) : Long.MAX_VALUE;
	}

}
