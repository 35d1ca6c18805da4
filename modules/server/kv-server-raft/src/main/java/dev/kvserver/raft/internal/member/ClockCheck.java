package dev.kvserver.raft.internal.member;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.Empty;
import com.google.protobuf.Timestamp;
import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.slf4j.Logger;

/**
 * Compares this member's wall clock with the leader's, and logs a warning if they differ
 * by more than a second, as etcd does.
 */
public final class ClockCheck implements Agent {

	private static final Logger logger = LimitedLogger.withoutLimits(ClockCheck.class);

	private static final Duration MAX_DIFFERENCE = Duration.ofSeconds(1);

	private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

	/** The interval until there is a response, since a new leader may not be ready. */
	private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

	/** The interval after a warning. */
	private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

	private final Consensus consensus;

	private final Clock clock;

	private volatile long dueNanos;

	public ClockCheck(Consensus consensus, Clock clock) {
		this.consensus = consensus;
		this.clock = clock;
		this.dueNanos = clock.nanoTime();
	}

	@Override
	public int doWork() {
		if (!isFollowing() || this.clock.nanoTime() - this.dueNanos < 0) {
			return 0;
		}
		this.dueNanos = this.clock.nanoTime() + RETRY_NANOS;
		Instant sent = this.clock.now();
		this.consensus.callLeader(LeaderCall.TIME, Empty.getDefaultInstance(),
				Completion.of((response) -> compare(sent, (Timestamp) response),
						(failure) -> logger.debug("The time of the leader is not known", failure)));
		return 1;
	}

	private boolean isFollowing() {
		return this.consensus.leadership().hasLeader() && !this.consensus.leadership().isLeading();
	}

	/**
	 * Warns only if the leader's time is well outside the interval between the request
	 * and the response, so that network latency is not mistaken for clock skew.
	 */
	private void compare(Instant sent, Timestamp response) {
		Instant leader = Instant.ofEpochSecond(response.getSeconds(), response.getNanos());
		Duration ahead = Duration.between(leader, sent);
		Duration behind = Duration.between(this.clock.now(), leader);
		if (ahead.compareTo(MAX_DIFFERENCE) <= 0 && behind.compareTo(MAX_DIFFERENCE) <= 0) {
			this.dueNanos = this.clock.nanoTime() + INTERVAL_NANOS;
			return;
		}
		this.dueNanos = this.clock.nanoTime() + REPEAT_NANOS;
		logger.warn(
				"The clock of this member is {} s {} the clock of the leader. Synchronize the clocks of all "
						+ "machines, for example with NTP",
				Math.max(ahead.toSeconds(), behind.toSeconds()), ahead.isNegative() ? "behind" : "ahead of");
	}

	@Override
	public long idleNanos() {
		return isFollowing() ? Math.max(1, this.dueNanos - this.clock.nanoTime()) : Long.MAX_VALUE;
	}

}
