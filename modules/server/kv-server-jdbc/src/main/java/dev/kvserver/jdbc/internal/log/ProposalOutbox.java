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
 * The proposals that this instance still has to write to the log in the database. A
 * proposal stays queued until it has been read back from the log, or has failed. So if a
 * row is lost, or {@link LogState} ignores it, its proposals are sent again with the next
 * row.
 * <p>
 * There are two kinds of proposals. A <em>request</em> is valid under any leader. A
 * <em>decision</em>, such as the expiry of a lease, is made by the leader, and is only
 * valid in that leader's term.
 * <p>
 * Any thread can propose. Only the log thread takes proposals from the queue.
 */
final class ProposalOutbox {

	/**
	 * No more proposals are added to a row of this size. The limit does not depend on the
	 * local heap, since every instance has to read the row.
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
	 * Proposes a no-op, and runs the read when that is committed. Everything that the
	 * read sees is then durable.
	 */
	void afterNextCommit(ReadBarrier.Reader reader) {
		this.pending.propose(InternalRaftRequest.newBuilder().setNoOp(true).build(),
				Completion.of((applied) -> reader.ready(), reader::failed));
	}

	/** Drops completed proposals from the head, and returns whether any remain. */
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
	 * Adds the oldest pending proposals to a row. The caller must first have read the log
	 * to its end, so that no proposal is added that is already there.
	 * @param row the row; its term is the one in which this instance leads, or 0
	 * @param stalled whether to hold back decisions, because the database has stalled and
	 * the leases are about to be extended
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
				row.addDecisions(LeaseEntries.retain(request, this::expiresWithin));
			}
			else {
				this.pending.refuse(next.id(), EtcdError.LEADER_CHANGED.exception());
			}
		}
	}

	/**
	 * Checks the remaining time of a lease again, since the lease may have been renewed
	 * after the decision was proposed.
	 */
	private boolean expiresWithin(long id, long seconds) {
		Lease lease = this.parts.state().lessor().find(id);
		return lease != null
				&& lease.remainingNanos(this.parts.options().clock().nanoTime()) <= TimeUnit.SECONDS.toNanos(seconds);
	}

	/**
	 * A queued proposal. It holds the id instead of the request, so that the memory of a
	 * request that times out during an outage can be freed.
	 */
	private record Queued(long id, long term) {
	}

}
