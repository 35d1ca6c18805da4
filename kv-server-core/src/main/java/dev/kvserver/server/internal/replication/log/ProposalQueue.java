package dev.kvserver.server.internal.replication.log;

import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free queue that passes proposals from many threads to the log thread. The log
 * thread always takes all waiting proposals at once.
 * <p>
 * Since proposals are never taken one by one, a stack is sufficient: adding is one
 * compare-and-swap of its top, and taking is one swap and a reversal of the list. Each
 * proposal records the total memory of itself and the proposals below it, so adding needs
 * no separate counter. Proposals that were taken still count against the limit until they
 * are released. Closing the queue puts a permanent marker on top, so a concurrently
 * offered proposal is either returned by {@link #close()} or rejected.
 *
 * <pre>
 *   top -> c (3 KB) -> b (2 KB) -> a (1 KB)       takeAll(): a -> b -> c
 * </pre>
 */
final class ProposalQueue {

	/** The result of an offer. */
	enum Offer {

		ACCEPTED, FULL, CLOSED

	}

	private static final Proposal CLOSED = new Proposal(InternalRaftRequest.getDefaultInstance(),
			Completion.of(ProposalQueue::unexpected, ProposalQueue::unexpected),
			new ProposalMetrics(RequestKind.names()));

	private final AtomicReference<@Nullable Proposal> top = new AtomicReference<>();

	private final long maxBytes;

	/** The memory used by proposals that have been taken but not yet released. */
	private volatile long takenBytes;

	ProposalQueue(long maxBytes) {
		this.maxBytes = maxBytes;
	}

	/** Adds a proposal. Any thread. */
	Offer offer(Proposal proposal) {
		while (true) {
			Proposal below = this.top.get();
			if (below == CLOSED) {
				return Offer.CLOSED;
			}
			long before = (below != null) ? below.waitingBytes : 0;
			long others = before + this.takenBytes;
			if (others > 0 && others + proposal.memoryBytes() > this.maxBytes) {
				return Offer.FULL;
			}
			proposal.waitingBytes = before + proposal.memoryBytes();
			proposal.next = below;
			if (this.top.compareAndSet(below, proposal)) {
				return Offer.ACCEPTED;
			}
		}
	}

	/**
	 * Takes all proposals, oldest first. Returns null if there are none or the queue is
	 * closed. Proposals that were taken earlier must have been released before this call.
	 */
	@Nullable Proposal takeAll() {
		while (true) {
			Proposal taken = this.top.get();
			if (taken == null || taken == CLOSED) {
				return null;
			}
			if (this.top.compareAndSet(taken, null)) {
				this.takenBytes = taken.waitingBytes;
				return oldestFirst(taken);
			}
		}
	}

	/** Releases the memory of proposals that were taken. Called by the taking thread. */
	void release(long bytes) {
		long rest = this.takenBytes - bytes;
		this.takenBytes = rest;
	}

	/** Rejects all further proposals and returns the waiting ones, oldest first. */
	@Nullable Proposal close() {
		Proposal taken = this.top.getAndSet(CLOSED);
		return (taken != null && taken != CLOSED) ? oldestFirst(taken) : null;
	}

	private static @Nullable Proposal oldestFirst(Proposal newest) {
		Proposal before = null;
		Proposal proposal = newest;
		while (proposal != null) {
			Proposal older = proposal.next;
			proposal.next = before;
			before = proposal;
			proposal = older;
		}
		return before;
	}

	private static void unexpected(Object outcome) {
		throw new IllegalStateException("the marker of a closed queue was completed: " + outcome);
	}

}
