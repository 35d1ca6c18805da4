package dev.kvserver.raft.internal;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.TaskClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.google.protobuf.Empty;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.internal.VoterPlan.Step;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;

/**
 * Keeps the Raft configuration in sync with the state's member list, in the order that
 * {@link VoterPlan} defines. On the leader, proposals that add, promote or remove a
 * member wait here, and are appended one at a time when Raft is ready for them. If this
 * member loses its leadership first, the proposals are returned to their senders, which
 * send them to the next leader.
 * <p>
 * The methods of the agent run on one thread, and the other methods on any thread.
 */
final class Voters implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(Voters.class);

	/** A member has caught up when it is this close to the commit index. */
	private static final int MAX_LAG = 1_000;

	/** How long a proposal waits before it is returned to its sender. */
	private static final long WAITING_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private final JRaftNode node;

	private final NodeImpl jraft;

	private final long memberId;

	private final StateMachine state;

	private final Leadership leadership;

	private final Peers peers;

	private final Runnable wakeUp;

	private final Queue<Change> changes = new ConcurrentLinkedQueue<>();

	/** The callers that wait until no configuration change is left. */
	private final Queue<Completion> waiting = new ConcurrentLinkedQueue<>();

	/** Whether a step or a proposal is being committed. */
	private volatile boolean busy;

	/** The member list includes the last proposal once this index is applied. */
	private volatile long committedIndex;

	/** The proposal for which Raft is being changed. */
	private @Nullable Change current;

	/** The members that were ready for the last plan. */
	private Set<Long> ready = Set.of();

	/** The last member whose removal was appended, and when. */
	private long removedId;

	private long removedNanos;

	/**
	 * Creates the agent.
	 * @param node the Raft node
	 * @param memberId the id of this member
	 * @param state the state machine, which has the members
	 * @param leadership the leadership
	 * @param peers the connections to other members
	 * @param wakeUp wakes up the thread of the agent
	 */
	Voters(JRaftNode node, long memberId, StateMachine state, Leadership leadership, Peers peers, Runnable wakeUp) {
		this.node = node;
		this.jraft = node.jraft();
		this.memberId = memberId;
		this.state = state;
		this.leadership = leadership;
		this.peers = peers;
		this.wakeUp = wakeUp;
	}

	/**
	 * Appends a proposal, as {@link JRaftNode#log} does, if there is memory for it. Does
	 * not block.
	 * @param request the request in the entry
	 */
	void log(InternalRaftRequest request, ByteBuffer entry, long term, Runnable notTaken) {
		boolean changesVoters = request.hasMemberAdd() || request.hasMemberPromote() || request.hasMemberRemove();
		if (!changesVoters && !this.node.isFull()) {
			this.node.log(entry, term, notTaken);
		}
		else if (changesVoters && this.leadership.isLeading()) {
			this.changes.add(new Change(request, entry, term, notTaken, System.nanoTime()));
			this.wakeUp.run();
		}
		else {
			notTaken.run();
		}
	}

	/** Completes when all possible steps for the members of the state are committed. */
	void await(Completion response) {
		this.waiting.add(response);
		this.wakeUp.run();
	}

	/** Whether a change of the configuration is in progress. */
	boolean isChanging() {
		return this.busy;
	}

	@Override
	public int doWork() {
		long term = this.leadership.leadingTerm();
		returnChanges(term == 0);
		if (term == 0) {
			for (Completion response = this.waiting.poll(); response != null; response = this.waiting.poll()) {
				response.failed(EtcdError.LEADER_CHANGED.exception());
			}
		}
		else if (!this.busy && this.node.appliedIndex() >= this.committedIndex) {
			lead(term);
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return (this.changes.isEmpty() && this.waiting.isEmpty()) ? Long.MAX_VALUE : POLL_NANOS;
	}

	private void returnChanges(boolean all) {
		Change first = this.changes.peek();
		while (first != null && (all || System.nanoTime() - first.sinceNanos > WAITING_NANOS)) {
			this.changes.remove();
			this.current = null;
			first.notTaken.run();
			first = this.changes.peek();
		}
	}

	/**
	 * Aligns the Raft configuration with the member list, and then processes the next
	 * proposal.
	 */
	private void lead(long term) {
		// Count the callers first, so that the member list includes their changes.
		int settled = this.waiting.size();
		Collection<Member> members = this.state.members();
		Set<Long> listed = new HashSet<>(MemberLists.voterIds(members));
		Set<Long> receivers = receivers(members);
		VoterPlan plan = plan(term, receivers);
		if (this.current == null) {
			if (!listed.isEmpty() && take(plan.next(listed, receivers))) {
				return;
			}
			for (int i = 0; i < settled; i++) {
				this.waiting.remove().done(Empty.getDefaultInstance());
			}
			this.current = this.changes.peek();
		}
		Change change = this.current;
		if (change == null) {
			return;
		}
		Set<Long> changed = change.applyTo(listed);
		if (plan.mayList(listed, changed)
				|| (!take(plan.next(changed, receivers)) && plan.onlyChangesNewMembers(listed, changed))) {
			append(change);
		}
	}

	/**
	 * Returns the members that receive the log. A removed member keeps receiving it for
	 * one election timeout, so that it learns of its removal.
	 */
	private Set<Long> receivers(Collection<Member> members) {
		Set<Long> receivers = members.stream().map(Member::getID).collect(Collectors.toCollection(HashSet::new));
		long electionNanos = TimeUnit.MILLISECONDS.toNanos(this.jraft.getOptions().getElectionTimeoutMs());
		if (this.removedId != 0 && System.nanoTime() - this.removedNanos < electionNanos) {
			receivers.add(this.removedId);
		}
		return receivers;
	}

	/** A member that needs a snapshot is not ready, since it reopens to install it. */
	private VoterPlan plan(long term, Set<Long> members) {
		Configuration configuration = this.jraft.getCurrentConf();
		Set<Long> voters = ids(configuration.getPeers());
		Set<Long> learners = ids(configuration.getLearners());
		long needed = Math.max(Math.max(1, this.node.firstIndex() - 1), this.node.committedIndex() - MAX_LAG);
		// A learner gets no entries between the two steps of its promotion.
		Set<Long> promoted = new HashSet<>(this.ready);
		promoted.removeAll(voters);
		promoted.removeAll(learners);
		this.ready = members.stream()
			.filter((id) -> id == this.memberId || (this.peers.link(id).isActive() && this.peers.link(id).isReachable()
					&& (this.peers.link(id).matchIndex(term) >= needed || promoted.contains(id))))
			.collect(Collectors.toSet());
		return new VoterPlan(this.memberId, voters, learners, this.ready);
	}

	private static Set<Long> ids(Collection<PeerId> names) {
		return names.stream().map(MemberNames::id).collect(Collectors.toSet());
	}

	/** Starts the step, if there is one, and returns whether there was. */
	private boolean take(@Nullable Step step) {
		if (step == null) {
			return false;
		}
		this.busy = true;
		try {
			begin(step);
		}
		catch (IllegalArgumentException ex) {
			// Another leader has changed the configuration since it was read.
			stepped(new Status(-1, "%s", ex.getMessage()));
		}
		return true;
	}

	private void begin(Step step) {
		switch (step) {
			case Step.Transfer transfer -> {
				this.jraft.transferLeadershipTo(MemberNames.of(transfer.member()));
				this.busy = false;
			}
			case Step.Add add -> {
				logger.info("Member {} is being added to the voting members", Long.toHexString(add.member()));
				this.node.requests()
					.withoutCatchUp(() -> this.jraft.addPeer(MemberNames.of(add.member()), this::stepped));
			}
			case Step.Remove remove -> {
				logger.info("Member {} is being removed from the voting members", Long.toHexString(remove.member()));
				this.jraft.removePeer(MemberNames.of(remove.member()), this::stepped);
			}
			case Step.Learners learners -> replaceLearners(learners.members().stream().map(MemberNames::of).toList());
		}
	}

	/** Replaces the learners. SOFAJRaft's {@code resetLearners} rejects an empty list. */
	private void replaceLearners(List<PeerId> learners) {
		if (learners.isEmpty()) {
			this.jraft.removeLearners(this.jraft.getCurrentConf().listLearners(), this::stepped);
		}
		else {
			this.jraft.resetLearners(learners, this::stepped);
		}
	}

	/** Continues at once after a success. A failure is retried at the next poll. */
	private void stepped(Status status) {
		this.busy = false;
		if (status.isOk()) {
			this.wakeUp.run();
		}
		else {
			logger.debug("The configuration could not be changed yet: {}", status.getErrorMsg());
		}
	}

	private void append(Change change) {
		this.changes.remove();
		this.current = null;
		long removed = change.request.getMemberRemove().getID();
		if (this.state.members().stream().anyMatch((member) -> member.getID() == removed)) {
			this.removedId = removed;
			this.removedNanos = System.nanoTime();
		}
		this.busy = true;
		this.node.log(new Task(change.entry, new TaskClosure() {

			@Override
			public void onCommitted() {
				Voters.this.committedIndex = Voters.this.node.committedIndex();
				Voters.this.busy = false;
			}

			@Override
			public void run(Status status) {
				Voters.this.busy = false;
				if (JRaftNode.wasNotAppended(status)) {
					change.notTaken.run();
				}
			}

		}, change.term));
	}

	/** A proposal that adds, promotes or removes a member. */
	private record Change(InternalRaftRequest request, ByteBuffer entry, long term, Runnable notTaken,
			long sinceNanos) {

		/** Returns the voters after this change. The last voter cannot be removed. */
		Set<Long> applyTo(Set<Long> listed) {
			Set<Long> changed = new HashSet<>(listed);
			if (this.request.hasMemberRemove()) {
				changed.remove(this.request.getMemberRemove().getID());
			}
			else if (this.request.hasMemberPromote()) {
				changed.add(this.request.getMemberPromote().getID());
			}
			else if (!this.request.getMemberAdd().getIsLearner()) {
				changed.add(this.request.getMemberAdd().getID());
			}
			return changed.isEmpty() ? listed : changed;
		}

	}

}
