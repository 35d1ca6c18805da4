package dev.kvserver.jdbc.internal.log;

import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.engine.startup.ConsensusParts;
import dev.kvserver.server.internal.replication.consensus.PendingProposals;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.store.lease.Lease;

/**
 * The proposals of this instance. Each stays here until it was found in the log or has
 * failed, so one whose row did not arrive or did not count is in the next row again. Any
 * thread can propose; the thread of the log takes them.
 */
final class ProposalOutbox {

	/**
	 * The size at which a row is complete. It does not depend on the heap, since every
	 * instance has to read the row.
	 */
	private static final int ROW_BYTES = 1 << 20;

	private final ConsensusParts parts;

	private final PendingProposals pending;

	private final Queue<Queued> queue = new ConcurrentLinkedQueue<>();

	ProposalOutbox(ConsensusParts parts, Clock clock, long timeoutNanos, Runnable wakeUp) {
		this.parts = parts;
		this.pending = new PendingProposals(parts.data().memberId(), clock.now().toEpochMilli(),
				(id, request, term) -> {
					this.queue.add(new Queued(id, term));
					wakeUp.run();
				}, parts::appliedIndex, parts::appliedIndex, parts.limits(), clock, timeoutNanos,
				(sinceNanos) -> EtcdError.TIMEOUT);
	}

	PendingProposals pending() {
		return this.pending;
	}

	/**
	 * Runs a read as the answer to a proposal without an effect, which is then durable.
	 */
	void afterNextCommit(ReadBarrier.Reader reader) {
		this.pending.propose(InternalRaftRequest.newBuilder().setNoOp(true).build(),
				Completion.of((applied) -> reader.ready(), reader::failed));
	}

	/** Forgets the proposals that are complete, and returns whether there are others. */
	boolean hasProposals() {
		for (Queued first = this.queue.peek(); first != null; first = this.queue.peek()) {
			if (this.pending.find(first.id()) != null) {
				return true;
			}
			this.queue.remove();
		}
		return false;
	}

	/**
	 * Adds the oldest proposals to a row. All earlier rows must have been looked up.
	 * @param row has the term in which this instance may decide, or 0
	 * @param stalled whether decisions wait, since the leases are about to be prolonged
	 */
	void addTo(Batch.Builder row, boolean stalled) {
		long bytes = 0;
		for (Iterator<Queued> all = this.queue.iterator(); all.hasNext() && bytes < ROW_BYTES;) {
			Queued next = all.next();
			InternalRaftRequest request = this.pending.find(next.id());
			if (request == null || (stalled && next.term() != PendingProposals.ANY_TERM)) {
				continue;
			}
			bytes += request.getSerializedSize();
			if (next.term() == PendingProposals.ANY_TERM) {
				row.addRequests(request);
			}
			else if (next.term() == row.getTerm()) {
				row.addDecisions(LeaseEntries.retain(request, this::hasAtMost));
			}
			else {
				this.pending.refuse(next.id(), EtcdError.LEADER_CHANGED.exception());
			}
		}
	}

	/** A renewal can have been applied since the decision was proposed. */
	private boolean hasAtMost(long id, long seconds) {
		Lease lease = this.parts.state().lessor().find(id);
		return lease != null
				&& lease.remainingNanos(this.parts.options().clock().nanoTime()) <= TimeUnit.SECONDS.toNanos(seconds);
	}

	/**
	 * A proposal, whose request is not referred to, since it can time out in an outage.
	 */
	private record Queued(long id, long term) {
	}

}
