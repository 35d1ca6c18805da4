package dev.kvserver.raft.internal.autopilot;

import java.util.Comparator;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;

/**
 * Moves the leadership away from a member that is short of space, before a full disk can
 * fail its writes. Not thread-safe.
 */
final class LeadershipRule {

	private static final Logger logger = LimitedLogger.withoutLimits(LeadershipRule.class);

	/**
	 * The long pause before a failed transfer is retried, since a transfer blocks writes.
	 */
	private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

	private long term = -1;

	private long dueNanos;

	/** Starts a transfer if one is due. Does not wait for the result. */
	void enforce(ClusterView view, @Nullable Engine engine) {
		ReplicaState next = successor(view, System.nanoTime());
		if (engine != null && next != null) {
			logger.info("This member is short of {}, and hands its leadership over to {}", view.self().getShortage(),
					next.getPlace().getName());
			engine.consensus().transferLeadership(next.getMemberId(), Completion.of((response) -> {
			}, (failure) -> logger.warn("The leadership could not be handed over: {}", failure.getMessage())));
		}
	}

	/** Returns the member that should take over now, if any, and records the attempt. */
	@Nullable ReplicaState successor(ClusterView view, long nowNanos) {
		ReplicaState self = view.self();
		if (!ClusterView.leads(self)) {
			return null;
		}
		if (this.term != self.getTerm()) {
			this.term = self.getTerm();
			this.dueNanos = nowNanos;
		}
		if (nowNanos - this.dueNanos < 0 || SpaceRule.hasSpace(self) || !SpaceRule.majorityHasSpace(view)) {
			return null;
		}
		ReplicaState next = SpaceRule.runningVoters(view)
			.stream()
			.filter((each) -> SpaceRule.hasSpace(each) && each.getServing())
			.max(Comparator.comparingLong(ReplicaState::getAppliedIndex))
			.orElse(null);
		if (next != null) {
			this.dueNanos = nowNanos + RETRY_NANOS;
		}
		return next;
	}

}
