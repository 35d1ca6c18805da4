package dev.kvserver.server.internal.store.lease;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import dev.kvserver.api.EtcdError;
import org.jspecify.annotations.Nullable;

/**
 * Renewals that are waiting for their lease's checkpoint to be reset. The queue is
 * bounded by the number of pending calls. Any thread may add renewals. The lease thread
 * polls them.
 */
final class PendingRenewals {

	private final Queue<PendingRenewal> waiting = new ConcurrentLinkedQueue<>();

	private volatile boolean closed;

	void add(Lease lease, RenewalCallback late) {
		this.waiting.add(new PendingRenewal(lease, late));
		if (this.closed) {
			refuseAll();
		}
	}

	/** Removes the oldest renewal; returns null if there is none. */
	@Nullable PendingRenewal poll() {
		return this.waiting.poll();
	}

	/** Rejects all waiting renewals, and any that are added later. */
	void close() {
		this.closed = true;
		refuseAll();
	}

	private void refuseAll() {
		for (PendingRenewal next = poll(); next != null; next = poll()) {
			next.late.renewed(0, EtcdError.STOPPED.exception());
		}
	}

	/**
	 * One renewal.
	 *
	 * @param lease the lease, which already has its new deadline
	 * @param late called once the renewal is durable or has failed
	 */
	record PendingRenewal(Lease lease, RenewalCallback late) {
	}

}
