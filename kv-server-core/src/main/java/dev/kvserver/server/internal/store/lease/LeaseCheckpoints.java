package dev.kvserver.server.internal.store.lease;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.server.internal.store.lease.PendingRenewals.PendingRenewal;
import dev.kvserver.server.internal.support.loop.Agent;
import org.jspecify.annotations.Nullable;

/**
 * Writes the remaining time of long leases to the log, so that these leases do not start
 * with their full TTL after a restart. Otherwise, a one-day lease would never expire on a
 * server that is restarted twice a day.
 * <p>
 * Checkpoints are written in periodic rounds. A server might always be restarted before a
 * whole interval has passed. So the first round runs soon after startup, and the pauses
 * between rounds double until they reach the interval. Short leases are skipped, since
 * their holders renew them. {@link DeadlineLeases} are never skipped, since nobody renews
 * them.
 * <p>
 * The logged time must never be less than what a client was promised. So a renewal has to
 * reset the checkpoint, and only completes when the reset is durable. etcd does this,
 * too, but misses checkpoints that are proposed and not applied yet
 * ({@code server/lease/lessor.go}). As a result, a renewed lease may expire early after
 * etcd crashes. Here, a lease is marked before its remaining time is read, and a renewal
 * checks the mark after moving the deadline. So either the checkpoint sees the new
 * deadline or the renewal sees the mark. The lease thread proposes both checkpoints and
 * resets, so a reset always follows the checkpoint.
 * <p>
 * If checkpoints are disabled, existing checkpoints, for example from restored data, are
 * still reset.
 */
public final class LeaseCheckpoints implements Agent {

	/** The maximum number of leases per entry. */
	static final int MAX_BATCH = 1_000;

	/** The default interval. A lease is short if its TTL does not exceed the interval. */
	public static final long INTERVAL_SECONDS = 300;

	/** The time from startup to the first round. */
	private static final long FIRST_PAUSE_SECONDS = 10;

	private static final int CHECKED_PER_TURN = 10_000;

	private final Lessor lessor;

	private final Clock clock;

	private final LeaseCheckpointer log;

	private final boolean wanted;

	private final long intervalSeconds;

	private boolean coversShortLeases;

	private long pauseSeconds;

	private long nextRoundNanos;

	/** The remaining leases of the current round; null between rounds. */
	private @Nullable Iterator<Lease> round;

	/**
	 * Whether a checkpoint is proposed and not applied yet. Only one checkpoint is in
	 * flight at a time.
	 */
	private volatile boolean inFlight;

	/**
	 * Creates the agent.
	 * @param lessor the leases
	 * @param clock the clock for leases
	 * @param log logs the checkpoints
	 * @param wanted whether to create checkpoints
	 * @param intervalSeconds the interval, above 0; a lease is short if its TTL does not
	 * exceed the interval
	 */
	public LeaseCheckpoints(Lessor lessor, Clock clock, LeaseCheckpointer log, boolean wanted, long intervalSeconds) {
		this.lessor = lessor;
		this.clock = clock;
		this.log = log;
		this.wanted = wanted;
		this.intervalSeconds = intervalSeconds;
		pause(FIRST_PAUSE_SECONDS, clock.nanoTime());
	}

	/**
	 * Enables checkpoints for short leases, too, and runs a round at the beginning of
	 * each term. A short lease then expires even if no server stays up for the lease's
	 * whole TTL. If each renewal is logged anyway, the checkpoints do not slow down
	 * renewals.
	 */
	public void coverShortLeases() {
		this.coversShortLeases = true;
	}

	/** Resets the pause between rounds. Called when this member becomes the leader. */
	public void lead() {
		pause(this.coversShortLeases ? 0 : FIRST_PAUSE_SECONDS, this.clock.nanoTime());
	}

	private void pause(long seconds, long nowNanos) {
		this.pauseSeconds = Math.min(seconds, this.intervalSeconds);
		this.nextRoundNanos = nowNanos + TimeUnit.SECONDS.toNanos(this.pauseSeconds);
	}

	@Override
	public int doWork() {
		int work = resetCheckpoints();
		return (this.wanted && !this.inFlight) ? work + checkpoint() : work;
	}

	@Override
	public long idleNanos() {
		if (!this.wanted || this.inFlight) {
			return Long.MAX_VALUE;
		}
		return (this.round != null) ? 1 : Math.max(1, this.nextRoundNanos - this.clock.nanoTime());
	}

	@Override
	public void onClose() {
		this.lessor.pendingRenewals().close();
	}

	private int resetCheckpoints() {
		List<PendingRenewal> renewals = new ArrayList<>();
		PendingRenewal renewal;
		while (renewals.size() < MAX_BATCH && (renewal = this.lessor.pendingRenewals().poll()) != null) {
			renewals.add(renewal);
		}
		if (!renewals.isEmpty()) {
			long[] ids = renewals.stream().mapToLong((each) -> each.lease().id()).toArray();
			this.log.checkpoint(ids, new long[ids.length],
					(failure) -> renewals.forEach((each) -> complete(each, failure)));
		}
		return renewals.size();
	}

	private void complete(PendingRenewal renewal, @Nullable Throwable failure) {
		Lease lease = renewal.lease();
		if (failure == null) {
			lease.settleCheckpoint();
		}
		boolean exists = failure == null && this.lessor.find(lease.id()) == lease;
		renewal.late().renewed(exists ? lease.ttlSeconds() : 0, failure);
	}

	private int checkpoint() {
		long nowNanos = this.clock.nanoTime();
		Iterator<Lease> remaining = this.round;
		if (remaining == null) {
			if (nowNanos - this.nextRoundNanos < 0) {
				return 0;
			}
			pause(Math.max(1, 2 * this.pauseSeconds), nowNanos);
			remaining = this.lessor.leases().iterator();
		}
		List<Lease> leases = new ArrayList<>();
		long[] remainingSeconds = new long[MAX_BATCH];
		int checked = 0;
		while (remaining.hasNext() && leases.size() < MAX_BATCH && checked < CHECKED_PER_TURN) {
			Lease lease = remaining.next();
			boolean due = this.coversShortLeases || lease.ttlSeconds() > this.intervalSeconds
					|| DeadlineLeases.deadline(lease.id()) != null;
			long seconds = due ? lease.beginCheckpoint(nowNanos) : 0;
			if (seconds > 0) {
				remainingSeconds[leases.size()] = seconds;
				leases.add(lease);
			}
			checked++;
		}
		this.round = remaining.hasNext() ? remaining : null;
		propose(leases, remainingSeconds);
		return checked;
	}

	private void propose(List<Lease> leases, long[] remainingSeconds) {
		if (leases.isEmpty()) {
			return;
		}
		this.inFlight = true;
		long[] ids = leases.stream().mapToLong(Lease::id).toArray();
		this.log.checkpoint(ids, remainingSeconds, (failure) -> {
			leases.forEach((lease) -> lease.endCheckpoint(failure == null));
			this.inFlight = false;
			this.lessor.changed();
		});
	}

}
