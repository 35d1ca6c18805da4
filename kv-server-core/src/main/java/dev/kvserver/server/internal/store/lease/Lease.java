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
 * The deadline is one atomic number with two special values: not started, since the apply
 * thread has no clock and the lease thread sets the deadline, and expired. A renewal
 * either moves the deadline before the lease expires, or waits until the expired lease is
 * removed. So a lease is never both renewed and revoked because of its age.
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
	 * The remaining time of the newest checkpoint in seconds, with which the lease starts
	 * after a restart; 0 for its full TTL. Written by the apply thread.
	 */
	private volatile long checkpointSeconds;

	/** Whether a checkpoint of it was proposed and is not applied yet. */
	private volatile boolean checkpointing;

	/** Whether a failed checkpoint may still be applied. */
	private volatile boolean uncertain;

	/**
	 * The next value of {@link #keys}, after the current batch. Used by the apply thread.
	 */
	private KeySet stagedKeys = KeySet.EMPTY;

	/** Whether it was revoked by an applied request. Used by the apply thread. */
	private boolean revoked;

	/** Its position in the {@link LeaseDeadlines}, together with a unique number. */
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
	 * The granted time to live, which each renewal starts again.
	 * @return seconds, from the minimum to 9,000,000,000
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

	/** The {@link #keys()}, or the first and the last of many. Any thread. */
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

	/** Returns whether this is the first change of the keys since they were published. */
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

	/** Revokes the lease and returns its keys in ascending order. */
	List<byte[]> revoke() {
		this.revoked = true;
		return this.stagedKeys.toList();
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

	/** Starts the time to live again; returns false if the lease has expired. */
	boolean renew(long nowNanos) {
		long renewed = deadlineAfter(this.ttlSeconds, nowNanos);
		while (true) {
			long deadline = this.deadlineNanos;
			if (hasExpired(nowNanos, deadline)) {
				return false;
			}
			// A caller with an older time must not undo a newer renewal.
			if (deadline != NOT_STARTED && renewed - deadline <= 0) {
				return true;
			}
			if (DEADLINE.compareAndSet(this, deadline, renewed)) {
				return true;
			}
		}
	}

	/** Whether the lease has expired, which only {@link #extend} undoes. */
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
	 * Whether the lease could have less time after a restart than a renewal has promised.
	 * The order of the checks matters: the mark is only removed after the checkpoint is
	 * set.
	 */
	boolean isCheckpointed() {
		return this.checkpointing || this.uncertain || this.checkpointSeconds > 0;
	}

	/**
	 * Ends a checkpoint. If it has failed, it may still be applied, until a later
	 * proposal is.
	 */
	void endCheckpoint(boolean applied) {
		if (!applied) {
			this.uncertain = true;
		}
		this.checkpointing = false;
	}

	/**
	 * A reset of the checkpoint was applied, which also overrides all earlier
	 * checkpoints.
	 */
	void settleCheckpoint() {
		this.uncertain = false;
	}

	/**
	 * Completes a renewal when the lease is removed; returns false if it is removed
	 * already.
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

	/** Starts the time to live, unless a renewal has done so. */
	void start(long nowNanos) {
		DEADLINE.compareAndSet(this, NOT_STARTED, deadlineAfter(secondsAtStart(), nowNanos));
	}

	/**
	 * Starts the time to live again, even if the lease has expired. Never shortens the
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
	 * Marks the lease and then returns its remaining time in seconds, rounded up. Returns
	 * 0 without a mark if that is the whole TTL or nothing.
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

	/** Whether it was found expired, and its time was not started again since. */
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

	/** Fails waiting renewals, since the lease thread ends. */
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
