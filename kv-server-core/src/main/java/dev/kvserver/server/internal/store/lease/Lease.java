package dev.kvserver.server.internal.store.lease;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.replicapb.LeaseKeys;
import dev.kvserver.server.internal.store.key.Bytes;

/**
 * A lease with its keys and its deadline. It is used by three kinds of threads: the apply
 * thread attaches keys, callers renew it, and the lease thread lets it expire.
 * <p>
 * The deadline is one atomic number with two sentinel values. The apply thread has no
 * clock, so the value is {@code NOT_STARTED} until the lease thread sets the deadline.
 * {@code EXPIRED} marks an expired lease. A renewal either moves the deadline before the
 * lease expires, or waits until the expired lease is removed. So a lease is never both
 * renewed and revoked as expired.
 */
public final class Lease {

	private static final long NOT_STARTED = 0;

	private static final long EXPIRED = 1;

	/**
	 * A bit that is set in every deadline to distinguish it from the sentinel values. It
	 * shifts the deadline by at most 2 ns.
	 */
	private static final long REAL = 2;

	private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

	private static final Waiter REMOVED = new Waiter((ttl, failure) -> {
	}, null);

	private static final AtomicLongFieldUpdater<Lease> DEADLINE = AtomicLongFieldUpdater.newUpdater(Lease.class,
			"deadlineNanos");

	private static final AtomicReferenceFieldUpdater<Lease, @Nullable Waiter> WAITERS = AtomicReferenceFieldUpdater
		.newUpdater(Lease.class, Waiter.class, "waiters");

	private final long id;

	private final long ttlSeconds;

	private volatile long deadlineNanos = NOT_STARTED;

	/** The deadline that was replaced by {@link #EXPIRED}. */
	private volatile long missedNanos;

	private volatile KeySet keys = KeySet.EMPTY;

	private volatile @Nullable Waiter waiters;

	/**
	 * The remaining seconds that the newest checkpoint has recorded. After a restart, the
	 * lease starts with this time, or with its full TTL if the value is 0. Written by the
	 * apply thread.
	 */
	private volatile long checkpointSeconds;

	/** Whether a checkpoint of this lease was proposed and is not applied yet. */
	private volatile boolean checkpointing;

	/** Whether a failed checkpoint may still be applied. */
	private volatile boolean uncertain;

	/**
	 * The value that {@link #keys} gets when the current batch is published. Used by the
	 * apply thread.
	 */
	private KeySet stagedKeys = KeySet.EMPTY;

	/** Whether this lease was revoked by an applied request. Used by the apply thread. */
	private boolean revoked;

	/**
	 * The tick at which this lease is due. Together with the unique {@code dueNumber}, it
	 * determines the lease's position in {@link LeaseDeadlines}.
	 */
	long dueTick;

	long dueNumber;

	Lease(long id, long ttlSeconds) {
		this(id, ttlSeconds, 0);
	}

	Lease(long id, long ttlSeconds, long checkpointSeconds) {
		this.id = id;
		this.ttlSeconds = ttlSeconds;
		this.checkpointSeconds = checkpointSeconds;
	}

	/**
	 * The id of the lease.
	 * @return the id, never 0
	 */
	public long id() {
		return this.id;
	}

	/**
	 * The granted TTL. Each renewal resets the remaining time to this value.
	 * @return seconds, from the server's minimum TTL to 9,000,000,000
	 */
	public long ttlSeconds() {
		return this.ttlSeconds;
	}

	/**
	 * The remaining time. Any thread.
	 * @param nowNanos the clock's time
	 * @return nanoseconds; 0 if the lease has expired
	 */
	public long remainingNanos(long nowNanos) {
		long deadline = this.deadlineNanos;
		if (deadline == NOT_STARTED) {
			return TimeUnit.SECONDS.toNanos(secondsAtStart());
		}
		return (deadline == EXPIRED) ? 0 : Math.max(0, deadline - nowNanos);
	}

	/**
	 * The keys attached at the published revision. Any thread.
	 * @return the keys in ascending order, in a new list; the arrays are shared and must
	 * not be changed
	 */
	public List<byte[]> keys() {
		return this.keys.toList();
	}

	/** The size of {@link #keys()}. Any thread. */
	public int keyCount() {
		return this.keys.size();
	}

	/**
	 * Returns the {@link #keys()}, or only the first and the last key if there are many.
	 * Any thread.
	 */
	public LeaseKeys describeKeys() {
		return this.keys.describe();
	}

	/** Hashes the result of {@link #describeKeys()}. The hash is never 0. */
	public static long hash(LeaseKeys keys) {
		Hasher hasher = Hashing.sha256().newHasher().putBoolean(keys.getAbridged());
		for (ByteString key : keys.getKeysList()) {
			hasher.putInt(key.size()).putBytes(Bytes.of(key));
		}
		return hasher.hash().asLong() | 1;
	}

	// Methods for the apply thread.

	/**
	 * Attaches a key. Returns whether this is the first change to the keys since they
	 * were last published.
	 */
	boolean attach(byte[] key) {
		return stage(this.stagedKeys.with(key));
	}

	boolean detach(byte[] key) {
		return stage(this.stagedKeys.without(key));
	}

	private boolean stage(KeySet changed) {
		boolean first = this.stagedKeys == this.keys && changed != this.stagedKeys;
		this.stagedKeys = changed;
		return first;
	}

	/** Makes the keys visible to readers. */
	void publishKeys() {
		this.keys = this.stagedKeys;
	}

	void revoke() {
		this.revoked = true;
	}

	List<byte[]> stagedKeys() {
		return this.stagedKeys.toList();
	}

	long stagedKeysHash() {
		return hash(this.stagedKeys.describe());
	}

	boolean isRevoked() {
		return this.revoked;
	}

	void checkpoint(long remainingSeconds) {
		this.checkpointSeconds = remainingSeconds;
	}

	long checkpointSeconds() {
		return this.checkpointSeconds;
	}

	// Methods for any thread.

	/** Restarts the TTL. Returns {@code false} if the lease has expired. */
	boolean renew(long nowNanos) {
		long renewed = deadlineAfter(this.ttlSeconds, nowNanos);
		while (true) {
			long deadline = this.deadlineNanos;
			if (hasExpired(nowNanos, deadline)) {
				return false;
			}
			// A caller with an older timestamp must not undo a newer renewal.
			if (deadline != NOT_STARTED && renewed - deadline <= 0) {
				return true;
			}
			if (DEADLINE.compareAndSet(this, deadline, renewed)) {
				return true;
			}
		}
	}

	/**
	 * Marks the lease as expired if its deadline has passed, and returns whether it has
	 * expired. Only {@link #extend}, {@link #prolong} and {@link #stop} clear that state.
	 */
	boolean expire(long nowNanos) {
		return hasExpired(nowNanos, this.deadlineNanos);
	}

	private boolean hasExpired(long nowNanos, long deadline) {
		if (deadline == EXPIRED) {
			return true;
		}
		if (deadline == NOT_STARTED || nowNanos - deadline < 0) {
			return false;
		}
		this.missedNanos = deadline;
		return DEADLINE.compareAndSet(this, deadline, EXPIRED);
	}

	/**
	 * Whether the lease has, or may still get, a checkpoint. After a restart, a
	 * checkpoint could leave the lease with less time than a renewal has promised. The
	 * order of the checks matters: {@code checkpointing} is only cleared after
	 * {@code checkpointSeconds} or {@code uncertain} has been set.
	 */
	boolean isCheckpointed() {
		return this.checkpointing || this.uncertain || this.checkpointSeconds > 0;
	}

	/**
	 * Completes a checkpoint. A failed checkpoint may still be applied, until a later
	 * proposal has been applied.
	 */
	void endCheckpoint(boolean applied) {
		if (!applied) {
			this.uncertain = true;
		}
		this.checkpointing = false;
	}

	/**
	 * Records that a checkpoint reset was applied, which overrides all earlier
	 * checkpoints.
	 */
	void settleCheckpoint() {
		this.uncertain = false;
	}

	/**
	 * Registers a renewal to be completed when the lease is removed; returns false if the
	 * lease has already been removed.
	 */
	boolean whenRemoved(RenewalCallback late) {
		while (true) {
			Waiter first = this.waiters;
			if (first == REMOVED) {
				return false;
			}
			if (WAITERS.compareAndSet(this, first, new Waiter(late, first))) {
				if (this.deadlineNanos != EXPIRED) {
					refuseWaiters();
				}
				return true;
			}
		}
	}

	// Methods for the lease thread.

	/** Starts the lease's timer, unless a renewal has already started it. */
	void start(long nowNanos) {
		DEADLINE.compareAndSet(this, NOT_STARTED, deadlineAfter(secondsAtStart(), nowNanos));
	}

	/**
	 * Restarts the lease's timer, even if the lease has expired. Never shortens the
	 * remaining time.
	 */
	void extend(long nowNanos) {
		long extended = deadlineAfter(secondsAtStart(), nowNanos);
		long deadline;
		do {
			deadline = this.deadlineNanos;
		}
		while ((deadline == NOT_STARTED || deadline == EXPIRED || deadline - extended < 0)
				&& !DEADLINE.compareAndSet(this, deadline, extended));
		refuseWaiters();
	}

	/**
	 * See {@link Lessor#prolongAll}. A lease that is still past its deadline expires
	 * again.
	 */
	void prolong(long nanos, long renewalNanos) {
		long latest = deadlineAfter(this.ttlSeconds, renewalNanos);
		DEADLINE.updateAndGet(this, (deadline) -> {
			long from = (deadline == EXPIRED) ? this.missedNanos : deadline;
			return (deadline == NOT_STARTED) ? deadline
					: (from + Longs.constrainToRange(latest - from, 0, nanos)) | REAL;
		});
	}

	/**
	 * Clears the deadline, even if the lease has expired, since another member is now
	 * responsible for expiry.
	 */
	void stop() {
		this.deadlineNanos = NOT_STARTED;
		refuseWaiters();
	}

	/** Fails waiting renewals, since this member no longer revokes the lease. */
	private void refuseWaiters() {
		Waiter first;
		do {
			first = this.waiters;
		}
		while (first != null && first != REMOVED && !WAITERS.compareAndSet(this, first, null));
		if (first != null && first != REMOVED) {
			complete(first, EtcdError.LEADER_CHANGED.exception());
		}
	}

	private long secondsAtStart() {
		long seconds = this.checkpointSeconds;
		return (seconds > 0) ? seconds : this.ttlSeconds;
	}

	/**
	 * Sets the {@code checkpointing} flag and then returns the remaining time in seconds,
	 * rounded up. If the lease still has its full TTL, or has no time left, clears the
	 * flag and returns 0.
	 */
	long beginCheckpoint(long nowNanos) {
		this.checkpointing = true;
		long seconds = (remainingNanos(nowNanos) + NANOS_PER_SECOND - 1) / NANOS_PER_SECOND;
		if (seconds > 0 && seconds < this.ttlSeconds) {
			return seconds;
		}
		this.checkpointing = false;
		return 0;
	}

	/**
	 * When the lease has to be checked: now if it has expired, otherwise at its deadline.
	 */
	long dueNanos(long nowNanos) {
		long deadline = this.deadlineNanos;
		return (deadline == EXPIRED) ? nowNanos : deadline;
	}

	/** Whether the lease was marked as expired and has not been restarted since. */
	boolean isExpired() {
		return this.deadlineNanos == EXPIRED;
	}

	boolean isRemoved() {
		return this.waiters == REMOVED;
	}

	/**
	 * Completes waiting renewals after the lease and its keys were removed for all
	 * readers.
	 */
	void removed() {
		complete(WAITERS.getAndSet(this, REMOVED), null);
	}

	/** Fails waiting renewals when the lease thread stops. */
	void abandon() {
		complete(WAITERS.getAndSet(this, REMOVED), EtcdError.STOPPED.exception());
	}

	private static void complete(@Nullable Waiter first, @Nullable Throwable failure) {
		for (Waiter waiter = first; waiter != null; waiter = waiter.next) {
			waiter.late.renewed(0, failure);
		}
	}

	private static long deadlineAfter(long seconds, long nowNanos) {
		return (nowNanos + TimeUnit.SECONDS.toNanos(seconds)) | REAL;
	}

	/** A renewal that waits until the lease is removed. */
	private static final class Waiter {

		private final RenewalCallback late;

		private final @Nullable Waiter next;

		Waiter(RenewalCallback late, @Nullable Waiter next) {
			this.late = late;
			this.next = next;
		}

	}

}
