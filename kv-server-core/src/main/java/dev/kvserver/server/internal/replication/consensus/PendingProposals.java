package dev.kvserver.server.internal.replication.consensus;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RequestHeader;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.replication.log.Proposal;
import dev.kvserver.server.internal.replication.log.ProposalAdmission;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.RequestKind;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.ProposalMetrics;
import org.jspecify.annotations.Nullable;

/**
 * A cluster member's pending proposals. The leader appends them to the log. When an entry
 * is applied here, its proposal is found by the id in the entry's header. A proposal is
 * sent again if it definitely cannot be committed. This is the case if no leader has
 * accepted it, or if its term ended before it was committed. A proposal with an unknown
 * outcome is not sent again. Timeouts fail with the same errors as in etcd.
 * <p>
 * Only the agent's thread may call the {@link Agent} methods. Any thread may call the
 * other methods, unless documented otherwise.
 */
public final class PendingProposals implements Agent, Proposer {

	/** The term value that lets any leader accept a proposal. */
	public static final long ANY_TERM = 0;

	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	/** The time between two attempts to send proposals that no leader has accepted. */
	private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	/**
	 * As in etcd, a proposal id consists of two bytes from the member id, five bytes from
	 * a timestamp, and a counter.
	 */
	private static final int MEMBER_SHIFT = 48;

	private static final int COUNTER_BITS = 8;

	/**
	 * How many committed entries may wait to be applied before proposals are rejected, as
	 * in etcd.
	 */
	private static final int MAX_APPLY_GAP = 5_000;

	private final Sender sender;

	private final LongSupplier committedIndex;

	private final LongSupplier appliedIndex;

	private final LogLimits limits;

	private final Clock clock;

	private final long timeoutNanos;

	private final LongFunction<EtcdError> timeoutError;

	private final ProposalMetrics metrics = new ProposalMetrics(RequestKind.names());

	private final ProposalAdmission admission;

	private final AtomicLong lastId;

	private final Map<Long, Pending> pending = new ConcurrentHashMap<>();

	/**
	 * The memory used by pending proposals, including those whose clients have
	 * disconnected.
	 */
	private final AtomicLong pendingBytes = new AtomicLong();

	private volatile boolean stopped;

	/** Whether there are proposals to be sent again. */
	private volatile boolean retrying;

	/**
	 * Whether there may be a new leader that would accept the proposals that are waiting
	 * for a retry.
	 */
	private volatile boolean leaderChanged;

	/**
	 * The last term that was passed to {@link #applied}. Only used by the agent's thread.
	 */
	private long appliedTerm;

	/** When proposals were last retried. Only used by the agent's thread. */
	private long retriedNanos;

	/**
	 * Creates an instance without proposals.
	 * @param memberId the id of this member
	 * @param startMillis when this member was started, in milliseconds since 1970. The
	 * time is part of each id, so that ids are never reused
	 * @param sender sends proposals to the leader
	 * @param committedIndex returns the index of the last committed entry; called by any
	 * thread
	 * @param appliedIndex returns the index of the last applied entry; called by any
	 * thread
	 * @param limits the limits
	 * @param clock the time
	 * @param timeoutNanos the time after which a proposal fails
	 * @param timeoutError returns the error for a proposal that has timed out, given the
	 * clock time at which the proposal was made. Used only if a leader may have accepted
	 * the proposal
	 */
	public PendingProposals(long memberId, long startMillis, Sender sender, LongSupplier committedIndex,
			LongSupplier appliedIndex, LogLimits limits, Clock clock, long timeoutNanos,
			LongFunction<EtcdError> timeoutError) {
		this.sender = sender;
		this.committedIndex = committedIndex;
		this.appliedIndex = appliedIndex;
		this.limits = limits;
		this.clock = clock;
		this.timeoutNanos = timeoutNanos;
		this.timeoutError = timeoutError;
		this.admission = new ProposalAdmission(limits, this.metrics);
		long time = (startMillis << COUNTER_BITS) & ((1L << MEMBER_SHIFT) - 1);
		this.retriedNanos = clock.nanoTime() - RETRY_NANOS;
		this.lastId = new AtomicLong((memberId << MEMBER_SHIFT) | time);
	}

	@Override
	public void propose(InternalRaftRequest request, Completion completion) {
		propose(request, ANY_TERM, completion);
	}

	/**
	 * Returns a proposer for decisions that this member makes as the leader.
	 * @param term the term in which it leads
	 * @return the proposer; its proposals are only accepted in that term
	 */
	public Proposer ofLeader(long term) {
		return (request, completion) -> propose(request, term, completion);
	}

	private void propose(InternalRaftRequest request, long term, Completion completion) {
		if (this.stopped) {
			completion.failed(EtcdError.STOPPED.exception());
			return;
		}
		if (this.committedIndex.getAsLong() - this.appliedIndex.getAsLong() > MAX_APPLY_GAP) {
			completion.failed(EtcdError.TOO_MANY_REQUESTS.exception());
			return;
		}
		Proposal proposal = this.admission.admit(request, completion);
		if (proposal == null) {
			return;
		}
		long others = this.pendingBytes.getAndAdd(proposal.memoryBytes());
		if (others > 0 && others + proposal.memoryBytes() > this.limits.maxQueueBytes()) {
			this.pendingBytes.addAndGet(-proposal.memoryBytes());
			completion.failed(EtcdError.TOO_MANY_REQUESTS.exception());
			return;
		}
		proposal.pending();
		send(proposal, request.getHeader(), this.clock.nanoTime(), term);
	}

	private void send(Proposal proposal, RequestHeader header, long sinceNanos, long term) {
		long id = this.lastId.incrementAndGet();
		InternalRaftRequest named = proposal.request().toBuilder().setHeader(header.toBuilder().setID(id)).build();
		this.pending.put(id, new Pending(proposal, named, sinceNanos));
		this.sender.send(id, named, term);
		if (this.stopped) {
			refuse(id, EtcdError.STOPPED.exception());
		}
	}

	/**
	 * Removes a proposal that is committed and about to be applied. Called once for each
	 * committed entry, in order.
	 * @param id the id in the header of its request
	 * @param index its index
	 * @param term its term
	 * @return the entry, which the caller must complete; {@code null} if the proposal is
	 * not pending here
	 */
	public @Nullable LogEntry take(long id, long index, long term) {
		Pending taken = remove(id);
		return (taken != null) ? new LogEntry(index, term, taken.request, taken.proposal) : null;
	}

	/** Returns the request of a proposal; {@code null} if it is no longer pending. */
	public @Nullable InternalRaftRequest find(long id) {
		Pending waiting = this.pending.get(id);
		return (waiting != null) ? waiting.request : null;
	}

	/**
	 * Reports that an attempt to send a proposal has definitely failed: no leader has
	 * accepted it, and none will. The proposal is then sent again. Like {@link #refuse},
	 * this method may be called during {@link Sender#send}.
	 * @param id its id
	 * @return whether the agent should be woken up
	 */
	public boolean notTaken(long id) {
		Pending waiting = this.pending.get(id);
		if (waiting == null) {
			return false;
		}
		waiting.unsent = true;
		boolean first = !this.retrying;
		this.retrying = true;
		return first;
	}

	/**
	 * Records that a proposal can only be appended in one term. Called by
	 * {@link Sender#send} before each attempt.
	 */
	public void bind(long id, long term) {
		Pending waiting = this.pending.get(id);
		if (waiting != null) {
			waiting.term = term;
		}
	}

	/**
	 * Whether {@link #applied} has been called with this term or a later one. Agent's
	 * thread.
	 */
	public boolean hasApplied(long term) {
		return this.appliedTerm >= term;
	}

	/**
	 * Makes the agent resend the proposals that are {@linkplain #bind bound} to a term
	 * before the given one. Terms in a log never decrease, so these proposals can no
	 * longer be committed. Agent's thread.
	 * @param term the term of an applied entry; that entry and all earlier ones must have
	 * been passed to {@link #take}
	 */
	public void applied(long term) {
		this.appliedTerm = term;
	}

	/**
	 * Makes the agent resend unaccepted proposals in its next turn, without waiting for
	 * the retry interval.
	 */
	public void leaderChanged() {
		this.leaderChanged = true;
	}

	/**
	 * Fails a proposal that will certainly not be applied.
	 * @param id its id; ignored if it is not pending
	 * @param failure why
	 */
	public void refuse(long id, EtcdException failure) {
		Pending refused = remove(id);
		if (refused != null) {
			refused.proposal.failed(failure);
		}
	}

	/**
	 * Whether exactly one proposal is pending, which means that no other proposal is
	 * still on its way to the leader. Any thread.
	 */
	public boolean hasSingleProposal() {
		return this.pending.size() == 1;
	}

	/**
	 * Whether a proposal id was generated by the given member. False positives are rare
	 * but possible, since a proposal id contains only part of the member id.
	 * @param id the id of the proposal
	 * @param memberId the id of the member
	 */
	public static boolean isProposedBy(long id, long memberId) {
		return (id ^ (memberId << MEMBER_SHIFT)) >>> MEMBER_SHIFT == 0;
	}

	private @Nullable Pending remove(long id) {
		Pending removed = this.pending.remove(id);
		if (removed != null) {
			this.pendingBytes.addAndGet(-removed.proposal.memoryBytes());
		}
		return removed;
	}

	public ProposalMetrics metrics() {
		return this.metrics;
	}

	/**
	 * Resends unaccepted proposals, and fails proposals that have timed out.
	 */
	@Override
	public int doWork() {
		int work = 0;
		long nowNanos = this.clock.nanoTime();
		boolean changed = this.leaderChanged;
		if (changed) {
			this.leaderChanged = false;
		}
		boolean retry = this.retrying && (changed || nowNanos - this.retriedNanos >= RETRY_NANOS);
		if (retry) {
			this.retriedNanos = nowNanos;
			this.retrying = false;
		}
		for (Map.Entry<Long, Pending> entry : this.pending.entrySet()) {
			Pending waiting = entry.getValue();
			if (nowNanos - waiting.sinceNanos >= this.timeoutNanos) {
				this.metrics.failed().increment();
				EtcdError error = waiting.unsent ? EtcdError.DEADLINE_EXCEEDED
						: this.timeoutError.apply(waiting.sinceNanos);
				refuse(entry.getKey(), error.exception());
				work++;
			}
			else if (retry && waiting.unsent) {
				waiting.unsent = false;
				this.sender.send(entry.getKey(), waiting.request, ANY_TERM);
			}
			else if (!waiting.unsent && waiting.term < this.appliedTerm) {
				sendAgain(entry.getKey());
			}
		}
		return work;
	}

	/**
	 * Resends a proposal with a new id, so that a late rejection by the old leader cannot
	 * cause a third attempt.
	 */
	private void sendAgain(long id) {
		Pending lost = this.pending.remove(id);
		if (lost != null) {
			send(lost.proposal, lost.request.getHeader(), lost.sinceNanos, ANY_TERM);
		}
	}

	@Override
	public long idleNanos() {
		return this.retrying ? RETRY_NANOS : POLL_NANOS;
	}

	/** Rejects all pending and future proposals. Any thread. */
	public void stop() {
		this.stopped = true;
		this.pending.keySet().forEach((id) -> refuse(id, EtcdError.STOPPED.exception()));
	}

	@Override
	public void onClose() {
		stop();
	}

	/** Sends proposals to the leader. */
	public interface Sender {

		/**
		 * Sends a proposal without waiting for the outcome. Calls {@link #notTaken} if
		 * there is no leader or the leader definitely did not receive the proposal, and
		 * {@link #refuse} if the leader rejects it. Any thread.
		 * @param id the id in its header
		 * @param request the proposal
		 * @param term the term in which this member must be the leader, or
		 * {@link #ANY_TERM} if any leader may accept the proposal. If this member does
		 * not lead in the given term, the proposal is rejected with
		 * {@code LEADER_CHANGED}
		 */
		void send(long id, InternalRaftRequest request, long term);

	}

	/** A proposal with an unknown outcome. */
	private static final class Pending {

		private final Proposal proposal;

		private final InternalRaftRequest request;

		private final long sinceNanos;

		private volatile boolean unsent;

		/**
		 * The only term in which the last attempt can be appended; {@code Long.MAX_VALUE}
		 * if the proposal is not bound to a term.
		 */
		private volatile long term = Long.MAX_VALUE;

		Pending(Proposal proposal, InternalRaftRequest request, long sinceNanos) {
			this.proposal = proposal;
			this.request = request;
			this.sinceNanos = sinceNanos;
		}

	}

}
