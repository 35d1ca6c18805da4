package dev.kvserver.server.internal.store.lease;

import java.util.Comparator;
import java.util.TreeSet;

import org.jspecify.annotations.Nullable;

/**
 * Leases in the order of their deadlines. Nearly all operations on leases are renewals,
 * which do not access this queue: they only change the lease's deadline. When the old
 * deadline is reached, the lease is queued again with its current deadline. So a lease is
 * processed once per TTL, however often it is renewed.
 * <p>
 * Deadlines are rounded up to ticks of 2<sup>24</sup> ns (17 ms), so that leases with
 * similar deadlines are revoked together: a lease never expires early, and expires at
 * most one tick late. Used by one thread.
 */
final class LeaseDeadlines {

	static final int TICK_SHIFT = 24;

	private final TreeSet<Lease> leases = new TreeSet<>(
			Comparator.comparingLong((Lease lease) -> lease.dueTick).thenComparingLong((lease) -> lease.dueNumber));

	private final long originNanos;

	private long lastNumber;

	LeaseDeadlines(long nowNanos) {
		this.originNanos = nowNanos;
	}

	/** Adds a lease, which must not be in the queue yet. */
	void add(Lease lease, long nowNanos) {
		lease.dueTick = tickAtOrAfter(lease.dueNanos(nowNanos));
		lease.dueNumber = ++this.lastNumber;
		this.leases.add(lease);
	}

	/** Removes a lease if it is in the queue. */
	void remove(Lease lease) {
		this.leases.remove(lease);
	}

	void clear() {
		this.leases.clear();
	}

	/** Removes and returns the next expired lease; null if there is none. */
	@Nullable Lease poll(long nowNanos) {
		long nowTick = (nowNanos - this.originNanos) >>> TICK_SHIFT;
		while (!this.leases.isEmpty() && this.leases.first().dueTick <= nowTick) {
			Lease lease = this.leases.first();
			this.leases.remove(lease);
			if (lease.expire(nowNanos)) {
				return lease;
			}
			add(lease, nowNanos);
		}
		return null;
	}

	/**
	 * Nanoseconds until the next lease may expire, at least 1; the maximum value if there
	 * is none.
	 */
	long nextNanos(long nowNanos) {
		if (this.leases.isEmpty()) {
			return Long.MAX_VALUE;
		}
		long dueNanos = (this.leases.first().dueTick << TICK_SHIFT) + this.originNanos;
		return Math.max(1, dueNanos - nowNanos);
	}

	/**
	 * Converts a time to ticks since the origin, rounding up. The elapsed nanoseconds are
	 * treated as unsigned, which is sufficient for 584 years.
	 */
	private long tickAtOrAfter(long nanos) {
		long since = nanos - this.originNanos;
		long tick = since >>> TICK_SHIFT;
		return ((since & ((1L << TICK_SHIFT) - 1)) == 0) ? tick : tick + 1;
	}

}
