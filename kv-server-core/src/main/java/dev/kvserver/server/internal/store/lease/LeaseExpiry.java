package dev.kvserver.server.internal.store.lease;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.support.loop.Agent;
import org.jspecify.annotations.Nullable;

/**
 * The work of the lease thread: it starts the timers of new leases, finds expired leases,
 * proposes their revocation, and completes the renewals that wait for a revocation.
 * <p>
 * Leases are revoked through the log, in batches. So if 100,000 leases expire at the same
 * time, they do not need 100,000 entries. The number of pending batches is limited, so
 * that revocations do not delay other writes. At this limit, further expired leases wait.
 * A batch that has had no effect is retried after a delay.
 */
public final class LeaseExpiry implements Agent {

	/** The default maximum number of leases that one entry revokes. */
	public static final int MAX_BATCH = 500;

	/** The default maximum number of pending entries. */
	public static final int MAX_BATCHES_IN_FLIGHT = 4;

	private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(3);

	private static final long REPEAT_REFUSED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private static final int CHANGES_PER_TURN = 256;

	private final Lessor lessor;

	private final Clock clock;

	private final LeaseRevoker revoker;

	private final int maxBatch;

	private final int maxBatchesInFlight;

	private final LeaseDeadlines deadlines;

	private final Deque<Batch> inFlight = new ArrayDeque<>();

	/** Whether this member lets leases expire. */
	private boolean leading = true;

	/**
	 * Creates the agent with the default limits.
	 * @param lessor the leases
	 * @param clock the clock for leases, the same as for renewals
	 * @param revoker proposes revocations
	 */
	public LeaseExpiry(Lessor lessor, Clock clock, LeaseRevoker revoker) {
		this(lessor, clock, revoker, MAX_BATCH, MAX_BATCHES_IN_FLIGHT);
	}

	/**
	 * Creates the agent.
	 * @param lessor the leases
	 * @param clock the clock for leases, the same as for renewals
	 * @param revoker proposes revocations
	 * @param maxBatch the maximum number of leases that one entry revokes, at least 1
	 * @param maxBatchesInFlight the maximum number of pending entries, at least 1
	 */
	public LeaseExpiry(Lessor lessor, Clock clock, LeaseRevoker revoker, int maxBatch, int maxBatchesInFlight) {
		this.lessor = lessor;
		this.clock = clock;
		this.revoker = revoker;
		this.maxBatch = maxBatch;
		this.maxBatchesInFlight = maxBatchesInFlight;
		this.deadlines = new LeaseDeadlines(clock.nanoTime());
	}

	/**
	 * Restarts the timers of all leases with their full TTL, or with the time recorded in
	 * their last checkpoint. This member is now responsible for expiry, and does not know
	 * about renewals that other members have handled. Called by the thread that runs this
	 * agent, once for each term.
	 * @param extensionNanos additional time for clients to find the new leader
	 */
	public void lead(long extensionNanos) {
		this.leading = true;
		this.inFlight.clear();
		this.deadlines.clear();
		long nowNanos = this.clock.nanoTime();
		for (Lease lease : this.lessor.leases()) {
			lease.extend(nowNanos + extensionNanos);
			this.deadlines.add(lease, nowNanos);
		}
	}

	/**
	 * Clears the deadlines of all leases, since another member now expires them. Until
	 * {@link #lead} is called, the agent only tracks which leases exist. Called by the
	 * thread that runs this agent.
	 */
	public void follow() {
		this.leading = false;
		this.inFlight.clear();
		while (takeChanges() > 0) {
			// Drain the pending changes, which could otherwise restart lease timers.
		}
		this.deadlines.clear();
		this.lessor.leases().forEach(Lease::stop);
	}

	@Override
	public int doWork() {
		int work = takeChanges();
		long nowNanos = this.clock.nanoTime();
		work += settle(nowNanos) + expire(nowNanos);
		Batch oldest = this.inFlight.peek();
		this.lessor.metrics().overdueNanos().set((oldest != null) ? nowNanos - oldest.expiredNanos : 0);
		return work;
	}

	@Override
	public long idleNanos() {
		long nowNanos = this.clock.nanoTime();
		long idle = Long.MAX_VALUE;
		if (this.inFlight.size() < this.maxBatchesInFlight) {
			idle = this.deadlines.nextNanos(nowNanos);
		}
		for (Batch batch : this.inFlight) {
			idle = Math.min(idle, Math.max(1, batch.repeatAtNanos - nowNanos));
		}
		return idle;
	}

	/** Completes the renewals that wait until their lease is removed. */
	@Override
	public void onClose() {
		while (takeChanges() > 0) {
			// Process the pending changes, which complete the renewals of revoked leases.
			// The lessor no longer has these leases.
		}
		this.lessor.leases().forEach(Lease::abandon);
	}

	private int takeChanges() {
		int taken = 0;
		LeaseChanges changes;
		while (taken < CHANGES_PER_TURN && (changes = this.lessor.pollChanges()) != null) {
			take(changes);
			taken++;
		}
		return taken;
	}

	private void take(LeaseChanges changes) {
		// Read the clock after polling the changes, so that no lease starts before it was
		// granted.
		long nowNanos = this.clock.nanoTime();
		List<Lease> granted = changes.granted();
		for (int i = 0; i < granted.size() && this.leading; i++) {
			granted.get(i).start(nowNanos);
			// The lease is already queued if it was granted during a leader change.
			this.deadlines.remove(granted.get(i));
			this.deadlines.add(granted.get(i), nowNanos);
		}
		List<Lease> revoked = changes.revoked();
		for (int i = 0; i < revoked.size(); i++) {
			this.deadlines.remove(revoked.get(i));
			revoked.get(i).removed();
		}
	}

	/** Removes batches that were applied, and proposes the others again when due. */
	private int settle(long nowNanos) {
		int work = 0;
		for (Iterator<Batch> batches = this.inFlight.iterator(); batches.hasNext();) {
			Batch batch = batches.next();
			if (batch.isSettled()) {
				batches.remove();
				batch.restarted().forEach((lease) -> this.deadlines.add(lease, nowNanos));
				work++;
			}
			else if (nowNanos - batch.repeatAtNanos >= 0) {
				propose(batch, nowNanos);
				work++;
			}
		}
		return work;
	}

	private int expire(long nowNanos) {
		int work = 0;
		while (this.inFlight.size() < this.maxBatchesInFlight) {
			Batch batch = nextBatch(nowNanos);
			if (batch == null) {
				break;
			}
			this.inFlight.add(batch);
			propose(batch, nowNanos);
			work += batch.leases.size();
		}
		return work;
	}

	private @Nullable Batch nextBatch(long nowNanos) {
		List<Lease> leases = new ArrayList<>();
		Lease lease;
		while (leases.size() < this.maxBatch && (lease = this.deadlines.poll(nowNanos)) != null) {
			leases.add(lease);
		}
		return leases.isEmpty() ? null : new Batch(leases, nowNanos);
	}

	private void propose(Batch batch, long nowNanos) {
		boolean accepted = this.revoker.revoke(batch.ids());
		batch.repeatAtNanos = nowNanos + (accepted ? REPEAT_NANOS : REPEAT_REFUSED_NANOS);
	}

	/** Expired leases that one entry revokes. */
	private static final class Batch {

		private final List<Lease> leases;

		private final long expiredNanos;

		/**
		 * All leases before this index are removed or restarted. The index never
		 * decreases, so the checks take linear time overall.
		 */
		private int firstLeft;

		private long repeatAtNanos;

		Batch(List<Lease> leases, long expiredNanos) {
			this.leases = leases;
			this.expiredNanos = expiredNanos;
		}

		boolean isSettled() {
			while (this.firstLeft < this.leases.size() && !isDue(this.leases.get(this.firstLeft))) {
				this.firstLeft++;
			}
			return this.firstLeft == this.leases.size();
		}

		long[] ids() {
			return this.leases.stream().filter(Batch::isDue).mapToLong(Lease::id).toArray();
		}

		/**
		 * Returns the leases that were restarted rather than removed. Called when the
		 * batch is settled.
		 */
		Stream<Lease> restarted() {
			return this.leases.stream().filter((lease) -> !lease.isRemoved());
		}

		private static boolean isDue(Lease lease) {
			return lease.isExpired() && !lease.isRemoved();
		}

	}

}
