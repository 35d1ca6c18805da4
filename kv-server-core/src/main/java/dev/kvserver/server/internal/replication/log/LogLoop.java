package dev.kvserver.server.internal.replication.log;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;

/**
 * Logs and commits proposals on a server without other members. It takes all waiting
 * proposals as one batch, assigns indexes, makes the batch durable with one sync, and
 * passes it on. Proposals that arrive during a sync form the next batch, so the loop
 * never has to wait for a batch to fill up.
 * <p>
 * If the log or the sink fails, the loop is closed permanently: waiting and later
 * proposals fail with {@code STOPPED}, and {@link #doWork()} throws the failure.
 */
public final class LogLoop implements Agent, Proposer {

	private final Log log;

	private final CommitSink sink;

	private final LogLimits limits;

	private final ProposalQueue queue;

	private final ProposalMetrics metrics = new ProposalMetrics(RequestKind.names());

	private final ProposalAdmission admission;

	/**
	 * Proposals that did not fit into the previous batch, oldest first.
	 */
	private @Nullable Proposal backlog;

	private volatile long committedIndex;

	private volatile Runnable wakeUp = () -> {
	};

	/**
	 * Creates the loop. The log must be open and already replayed. The caller is
	 * responsible for closing the log.
	 * @param log the log
	 * @param sink receives committed entries, on the thread that runs this loop
	 * @param limits the limits
	 */
	public LogLoop(Log log, CommitSink sink, LogLimits limits) {
		this.log = log;
		this.sink = sink;
		this.limits = limits;
		this.admission = new ProposalAdmission(limits, this.metrics);
		this.queue = new ProposalQueue(limits.maxQueueBytes());
		this.committedIndex = log.lastIndex();
	}

	/**
	 * Sets a callback that wakes the thread of this loop. Must be called before the first
	 * proposal.
	 * @param wakeUp called after each accepted proposal, on the proposing thread
	 */
	public void onProposed(Runnable wakeUp) {
		this.wakeUp = wakeUp;
	}

	/**
	 * The index of the last durable entry. Any thread.
	 * @return the index; 0 if there is none
	 */
	public long committedIndex() {
		return this.committedIndex;
	}

	@Override
	public void propose(InternalRaftRequest request, Completion completion) {
		Proposal proposal = this.admission.admit(request, completion);
		if (proposal == null) {
			return;
		}
		// Count the proposal as pending before offering it, since the proposal may
		// complete immediately.
		proposal.pending();
		switch (this.queue.offer(proposal)) {
			case ACCEPTED -> this.wakeUp.run();
			case FULL -> {
				this.metrics.pending().add(-1);
				refuse(completion, EtcdError.TOO_MANY_REQUESTS);
			}
			case CLOSED -> {
				this.metrics.pending().add(-1);
				proposal.refused(EtcdError.STOPPED.exception());
			}
		}
	}

	public ProposalMetrics metrics() {
		return this.metrics;
	}

	/**
	 * Commits one batch.
	 * @return the number of entries
	 */
	@Override
	public int doWork() {
		Proposal first = (this.backlog != null) ? this.backlog : this.queue.takeAll();
		if (first == null) {
			return 0;
		}
		List<LogEntry> batch = takeBatch(first);
		append(batch);
		this.queue.release(unlink(first));
		this.committedIndex = batch.get(batch.size() - 1).index();
		handOver(batch);
		return batch.size();
	}

	private List<LogEntry> takeBatch(Proposal first) {
		// Set the backlog first, so that onClose() rejects the proposals if an allocation
		// fails.
		this.backlog = first;
		long index = this.log.lastIndex();
		long term = this.log.term();
		int bytes = 0;
		List<LogEntry> batch = new ArrayList<>();
		Proposal proposal = first;
		while (proposal != null && bytes < this.limits.maxBatchBytes()) {
			index++;
			batch.add(new LogEntry(index, term, proposal.request(), proposal));
			bytes += proposal.sizeBytes();
			proposal = proposal.next;
		}
		this.backlog = proposal;
		return batch;
	}

	/**
	 * Unlinks the proposals of a batch, so that a proposal that completes late does not
	 * keep the later ones in memory. Returns their total memory in bytes.
	 */
	private long unlink(Proposal first) {
		long bytes = 0;
		for (Proposal taken = first; taken != null && taken != this.backlog;) {
			bytes += taken.memoryBytes();
			Proposal next = taken.next;
			taken.next = null;
			taken = next;
		}
		return bytes;
	}

	private void append(List<LogEntry> batch) {
		try {
			this.log.append(batch);
		}
		catch (Throwable ex) {
			LogEntry.rejectAll(batch);
			onClose();
			throw ex;
		}
	}

	/** The sink completes the proposals of the batch, even if the sink itself fails. */
	private void handOver(List<LogEntry> batch) {
		try {
			this.sink.committed(batch);
		}
		catch (Throwable ex) {
			onClose();
			throw ex;
		}
	}

	/**
	 * Rejects proposals in the queue and all later ones. Any thread; further calls have
	 * no effect.
	 */
	public void stop() {
		refuseAll(this.queue.close());
	}

	/**
	 * Rejects all waiting and later proposals. Called on the thread that runs this loop,
	 * or after that thread has ended; further calls have no effect.
	 */
	@Override
	public void onClose() {
		Proposal older = this.backlog;
		this.backlog = null;
		refuseAll(older);
		stop();
	}

	private static void refuseAll(@Nullable Proposal oldest) {
		for (Proposal proposal = oldest; proposal != null; proposal = proposal.next) {
			refuse(proposal, EtcdError.STOPPED);
		}
	}

	private static void refuse(Completion completion, EtcdError error) {
		completion.failed(error.exception());
	}

}
