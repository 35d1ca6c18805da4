package dev.kvserver.server.internal.store.lease;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import dev.kvserver.api.EtcdError;
import org.jspecify.annotations.Nullable;

/**
 * Renewals that wait until the checkpoint of their lease is reset. Their number is
 * limited by that of pending calls. Any thread adds renewals, the lease thread polls
 * them.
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

	/** Rejects waiting and later renewals. */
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
	 * @param late called when the renewal would survive a restart
	 */
	record PendingRenewal(Lease lease, RenewalCallback late) {
	}

}
