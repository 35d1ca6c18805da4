package dev.kvserver.raft.internal;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.MayStartRequest;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.raft.internal.peer.ClusterMember;
import dev.kvserver.raft.internal.peer.PeerLink;
import dev.kvserver.raft.internal.peer.PeerReceiver;
import dev.kvserver.raft.internal.peer.PeerRefusal;
import dev.kvserver.raft.internal.peer.PeerRequests;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.raft.internal.snapshot.SnapshotStore;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.ConsensusMetrics;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.consensus.PendingProposals;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.internal.support.loop.LoopThread;
import dev.kvserver.server.internal.support.loop.StallDetector;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.internal.support.metrics.FailureLog;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A member of a cluster. It connects SOFAJRaft with the transport and the state machine
 * of the server.
 */
final class RaftMember implements RaftConsensus {

	private static final FailureLog FAILURES = new FailureLog(LoggerFactory.getLogger(RaftMember.class));

	/**
	 * As in etcd, the timeout is five seconds for the disk and the network, plus two
	 * election timeouts.
	 */
	private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final int ELECTIONS = 2;

	private final long memberId;

	private final String version;

	private final StateMachine state;

	private final PeerOptions options;

	private final Leadership leadership;

	private final ConsensusMetrics metrics;

	private final Peers peers;

	/** The number that prefixes this member's entries until it is reopened. */
	private final long incarnation = LoggedRequest.newIncarnation();

	private final PendingProposals proposals;

	private final JRaftNode node;

	private final ReadIndexBatcher reads;

	private final Voters voters;

	private final LeadershipTransfers transfers;

	private final PeerReceiver receiver;

	/** Receives the handler for requests of other members. */
	private final Consumer<@Nullable PeerReceiver> receivers;

	/** The last known index of a committed entry. */
	private volatile long committedIndex;

	private final LoopThread loop;

	private final SnapshotStore snapshots;

	private final RaftLog log;

	private final ProgressRecorder progress;

	private final FirstStart firstStart;

	private final Executor blocking;

	private final IdentityCheck identityCheck;

	private final StallCheck stalls;

	private final StallDetector voting;

	/**
	 * Opens the member. Blocks on the disk.
	 * @param member the identity and the options of the member
	 * @param state the state machine
	 * @param blocking runs blocking work without a limit of threads
	 * @param receivers receives the handler for requests of other members, {@code null}
	 * when there is none
	 * @param metrics the metrics about other members
	 */
	RaftMember(ClusterMember member, StateMachine state, Executor blocking, Consumer<@Nullable PeerReceiver> receivers,
			ClusterMetrics metrics) {
		JRaftOptions.requireRequestsFit(member.limits().maxRequestBytes());
		this.memberId = member.identity().memberId();
		this.version = member.version();
		this.state = state;
		this.blocking = blocking;
		this.options = member.peers();
		long electionNanos = this.options.electionTimeout().toNanos();
		long timeoutNanos = REQUEST_NANOS + ELECTIONS * electionNanos;
		this.peers = new Peers(member, this.incarnation, blocking, this::urls, this::notTaken, this::refused, metrics);
		MemberFiles files = MemberFiles.open(member, state, this.peers, blocking);
		this.progress = files.progress();
		this.leadership = new Leadership(this.memberId, files.votes().getTerm());
		TimeoutErrors timeouts = new TimeoutErrors(this.leadership, this.peers, this.memberId, member.clock(),
				electionNanos);
		this.proposals = new PendingProposals(this.memberId, Instant.now().toEpochMilli(), this::send,
				() -> this.committedIndex, state::appliedIndex, member.limits(), member.clock(), timeoutNanos,
				timeouts);
		this.log = files.log();
		this.metrics = new ConsensusMetrics(this.proposals.metrics(), this.log.metrics(), metrics);
		this.snapshots = files.snapshots();
		EntryMemory memory = new EntryMemory(member.unappliedBytes(), this.log::storedIndex);
		JRaftStateMachine machine = new JRaftStateMachine(state, this.proposals, this.incarnation, this.leadership,
				this.peers, this.progress, member.limits().maxBatchBytes(), memory, blocking);
		this.log.onDamage(machine::fail);
		this.node = new JRaftNode(member.identity(),
				JRaftOptions.of(this.options, this.peers, machine,
						this.options.existing() ? List.of() : MemberFiles.voters(state)),
				files, memory, (raft) -> new HistoryGuard(raft, files, state::history, this.leadership, this::leave));
		NodeImpl jraft = this.node.jraft();
		this.reads = new ReadIndexBatcher(jraft, this::canReadIndex, () -> !machine.isBroken(), member.clock(),
				timeoutNanos, ELECTIONS * electionNanos, metrics);
		this.voters = new Voters(this.node, this.memberId, state, this.leadership, this.peers, this::membersChanged);
		this.transfers = new LeadershipTransfers(jraft, this.leadership, member.clock(), timeoutNanos);
		this.receiver = new PeerReceiver(state::isRemoved,
				new PeerRequests(this.node::running, files.votes()::storedTerm, new RequestsToLeader(), blocking),
				files.upload(), this.peers);
		this.receivers = receivers.andThen(this.peers::serve);
		SnapshotTrigger snapshotTrigger = new SnapshotTrigger(jraft, member, state, files,
				(id) -> this.peers.link(id).matchIndex(this.leadership.term()), this.proposals, blocking);
		this.voting = files.votes().progress();
		this.stalls = new StallCheck(this.memberId, this.node, state, this.leadership, this.peers,
				List.of(this.log.progress(), this.voting, machine.progress()), blocking,
				this.options.electionTimeout());
		this.firstStart = newFirstStart();
		this.identityCheck = new IdentityCheck(this.memberId, state, this.leadership, this.peers, electionNanos,
				this::leave);
		this.loop = new LoopThread("kv-raft", retrying(whileRunning(() -> reportAppliedTerm(machine)), this.proposals,
				this.peers, this.firstStart, this.identityCheck, this.reads, this.transfers, whileRunning(this.voters),
				whileRunning(snapshotTrigger), whileRunning(this::resetLastLeaderTime), this::updateCommittedIndex),
				state::failed);
		this.leadership.onChange(() -> {
			timeouts.leaderChanged();
			this.proposals.leaderChanged();
			this.loop.wakeUp();
		});
	}

	private FirstStart newFirstStart() {
		MayStartRequest self = MayStartRequest.newBuilder()
			.setMemberId(this.memberId)
			.setRestored(isRestored())
			.build();
		return new FirstStart(MemberFiles.others(this.state, this.memberId).stream().map(Member::getID).toList(),
				this.options, System::nanoTime,
				(id, response) -> this.peers.call(id, LeaderCall.MAY_START, self, response),
				(id) -> this.peers.link(id).refusal(), (mayStart) -> this.blocking.execute(() -> firstStart(mayStart)));
	}

	/**
	 * Combines agents for one thread. Exceptions are logged and the work is retried, so
	 * only an {@link Error} terminates the thread.
	 */
	static Agent retrying(Agent... agents) {
		Consumer<Throwable> log = (failure) -> FAILURES.report("Work for the cluster has failed and is retried",
				failure);
		return CompositeAgent.of(Stream.of(agents).map((agent) -> agent.retrying(Exception.class, log)).toList());
	}

	/** Runs an agent only while the node is running. */
	private Agent whileRunning(Agent agent) {
		return agent.withTurn(() -> (this.node.running() != null && !isLocked()) ? agent.doWork() : 0);
	}

	private int resetLastLeaderTime() {
		this.node.resetLastLeaderTime();
		return 0;
	}

	private int updateCommittedIndex() {
		this.committedIndex = committedForApplying();
		return 0;
	}

	/**
	 * Returns the URLs at which to look for a member. Trying a wrong address is safe,
	 * since a member rejects connections meant for another ID. The configured URLs find a
	 * member that has moved. A joining member knows only the IDs of the initial members,
	 * so it tries all configured URLs for any other ID.
	 */
	private List<String> urls(long id) {
		Member member = MemberLists.find(this.state.members(), id);
		Map<String, List<String>> configured = this.options.initialMembers();
		if (member == null) {
			return (this.state.appliedIndex() == 0) ? configured.values().stream().flatMap(List::stream).toList()
					: List.of();
		}
		// A spare is a member until the leader has removed it.
		AutopilotOptions autopilot = this.options.autopilot();
		Map<String, List<String>> spares = (autopilot != null) ? autopilot.spares() : Map.of();
		List<String> moved = (id != this.memberId)
				? configured.getOrDefault(member.getName(), spares.getOrDefault(member.getName(), List.of()))
				: List.of();
		return Stream.concat(member.getPeerURLsList().stream(), moved.stream()).toList();
	}

	@Override
	public void start() {
		this.log.beforeAppend(
				(entry) -> prepareLevel((entry.getData() != null) ? LoggedRequest.raisedLevel(entry.getData()) : 0));
		this.state.onDamage((damage) -> leave(MembershipException.ofDamage(this.memberId, damage)));
		// A joining member was already checked for data loss when it got its ID. A member
		// that has voted passed the check at an earlier start.
		if (hasLog() || this.leadership.term() > firstIndex() || (this.options.existing() && !isRestored())
				|| MemberFiles.others(this.state, this.memberId).isEmpty()) {
			this.firstStart.skip();
			startNode();
		}
		this.receivers.accept(this.receiver);
		this.loop.start();
		this.stalls.start();
	}

	/**
	 * Prepares a new format level when the entry that raises it is logged. Entries in the
	 * new format can be logged long before this member applies that entry.
	 */
	private void prepareLevel(int level) {
		try {
			if (level != 0) {
				this.peers.format().prepare(level);
			}
		}
		catch (UnsupportedFormatException ex) {
			leave(ex);
			throw new StorageException(ex.problem(), ex);
		}
	}

	private boolean hasLog() {
		return this.log.getLastLogIndex() > firstIndex() || this.state.appliedIndex() > firstIndex();
	}

	/** The initial index of a member, which is also its initial term. */
	private long firstIndex() {
		return isRestored() ? MemberProgress.RESTORED : 0;
	}

	private boolean isRestored() {
		return this.progress.history().isRestored();
	}

	private void firstStart(boolean mayStart) {
		try {
			if (mayStart) {
				startNode();
			}
			else {
				leave(MembershipException.ofLostData(this.memberId));
			}
		}
		catch (RuntimeException ex) {
			this.state.failed(ex);
		}
	}

	private void startNode() {
		this.node.start();
		if (this.node.running() != null && this.options.forceNewCluster()) {
			this.node.resetToSingleMember();
		}
	}

	/** Stops voting and serving. */
	private void leave(RuntimeException reason) {
		this.firstStart.skip();
		this.state.failed(reason);
		this.receivers.accept(null);
		this.blocking.execute(this.node::close);
	}

	private void refused(long id, PeerRefusal refusal) {
		this.identityCheck.refused(id, refusal);
	}

	JRaftNode node() {
		return this.node;
	}

	/** Whether this member is changing the voting members. */
	boolean isChangingVoters() {
		return this.voters.isChanging();
	}

	/** The index up to which this member does not need the log any more. */
	long snapshotIndex() {
		return this.snapshots.index();
	}

	private void send(long id, InternalRaftRequest request, long term) {
		byte[] entry = LoggedRequest.encode(this.incarnation, id, request);
		if (term != PendingProposals.ANY_TERM) {
			this.node.log(ByteBuffer.wrap(entry), term,
					() -> this.proposals.refuse(id, EtcdError.LEADER_CHANGED.exception()));
			return;
		}
		long current = this.leadership.term();
		long leaderId = this.leadership.leaderId();
		this.proposals.bind(id, current);
		if (this.node.leads()) {
			this.voters.log(request, ByteBuffer.wrap(entry), current, () -> notTaken(id));
		}
		else if (leaderId == Leadership.NO_LEADER || leaderId == this.memberId) {
			notTaken(id);
		}
		else {
			this.peers.link(leaderId).propose(id, entry, current, this.proposals.hasSingleProposal());
		}
	}

	/**
	 * Reports the applied term to the pending proposals. The state machine cannot do
	 * that, since it never sees a term's first entry, which is a configuration entry.
	 */
	private int reportAppliedTerm(JRaftStateMachine machine) {
		if (!this.proposals.hasApplied(this.leadership.term())) {
			long term = this.log.termOf(this.node.appliedIndex());
			if (!machine.hasFailed()) {
				this.proposals.applied(term);
			}
		}
		return 0;
	}

	private void notTaken(long id) {
		if (this.proposals.notTaken(id)) {
			this.loop.wakeUp();
		}
	}

	@Override
	public Proposer proposer() {
		return this.proposals;
	}

	@Override
	public Proposer leaderProposer(long term) {
		return this.proposals.ofLeader(term);
	}

	/** A new leader serves ReadIndex only after applying its term's first entry. */
	private boolean canReadIndex() {
		return this.node.running() != null
				&& (!this.node.leads() || (this.leadership.isLeading() && this.node.votes()));
	}

	@Override
	public void readIndex(ReadBarrier.Reader reader) {
		this.reads.add(reader);
	}

	@Override
	public Leadership leadership() {
		return this.leadership;
	}

	@Override
	public void callLeader(LeaderCall call, Message request, Completion response) {
		long leaderId = this.leadership.leaderId();
		if (leaderId == this.memberId) {
			this.state.handle(call, request, response);
		}
		else if (leaderId == Leadership.NO_LEADER) {
			response.failed(EtcdError.NO_LEADER.exception());
		}
		else {
			this.peers.call(leaderId, call, request, response);
		}
	}

	@Override
	public void transferLeadership(long target, Completion response) {
		this.transfers.begin(target, response);
	}

	@Override
	public Peer peer(long id) {
		if (!this.leadership.isLeading()) {
			return Peer.UNCONNECTED;
		}
		if (id == this.memberId) {
			return new Peer(true, this.state.appliedIndex(), this.version);
		}
		PeerLink link = this.peers.link(id);
		return new Peer(link.isActive(), link.matchIndex(this.leadership.term()), link.version());
	}

	@Override
	public @Nullable Build build(long id) {
		return this.peers.link(id).build();
	}

	@Override
	public Set<Long> voters() {
		return (this.node.running() == null) ? Set.of() : Set.copyOf(this.node.voters());
	}

	@Override
	public String failure(long id) {
		return this.peers.link(id).failure();
	}

	@Override
	public EpochHistory history() {
		return this.state.history();
	}

	@Override
	public void membersChanged() {
		this.loop.wakeUp();
	}

	@Override
	public void awaitVoters(Completion response) {
		this.voters.await(response);
	}

	@Override
	public void isolate(boolean isolated) {
		this.receivers.accept(isolated ? null : this.receiver);
		this.peers.isolate(isolated);
	}

	@Override
	public long committedIndex() {
		return Math.max(committedForApplying(), this.peers.announcedIndex());
	}

	/**
	 * Returns the commit index as far as it is known locally. SOFAJRaft only reports the
	 * index that its apply thread has started to process.
	 */
	private long committedForApplying() {
		// Until there is a leader, only the progress files know the commit index from
		// before a restart.
		long known = Math.max(this.state.appliedIndex(), this.progress.progress().committedIndex());
		return Math.max(isLocked() ? this.committedIndex : this.node.committedIndex(), known);
	}

	/**
	 * Whether a call to the node would block, since the node holds its lock while it
	 * writes the vote.
	 */
	private boolean isLocked() {
		return this.voting.busyNanos() > 0;
	}

	@Override
	public String stallReason() {
		return this.stalls.stallReason();
	}

	@Override
	public long appliedIndex(long stateIndex) {
		return isLocked() ? stateIndex : Math.max(this.node.appliedIndex(), stateIndex);
	}

	@Override
	public ConsensusMetrics metrics() {
		return this.metrics;
	}

	@Override
	public void stop() {
		this.proposals.stop();
		this.reads.stop();
		this.stalls.failed();
	}

	@Override
	public void close() {
		if (this.leadership.isLeading()) {
			new ShutdownTransfer(this.node, this.peers, this.memberId, this.options.electionTimeout())
				.run(this.leadership.term());
		}
		this.stalls.close();
		stop();
		this.receivers.accept(null);
		this.node.close();
		this.log.shutdown();
		this.progress.close();
		this.loop.close();
		this.peers.close();
	}

	/** Handles the requests that other members send to the leader. */
	private final class RequestsToLeader implements PeerRequests.Leading {

		@Override
		public void log(ByteBuffer entry, long term, Runnable notTaken) {
			InternalRaftRequest request = LoggedRequest.requireReadable(entry);
			RaftMember.this.state.check(request);
			RaftMember.this.voters.log(request, entry,
					(term != PendingProposals.ANY_TERM) ? term : RaftMember.this.leadership.term(), notTaken);
		}

		@Override
		public boolean mayConfirmReads() {
			return RaftMember.this.node.votes();
		}

		@Override
		public boolean hasData() {
			return hasLog();
		}

		@Override
		public boolean isLeading() {
			return RaftMember.this.leadership.isLeading();
		}

		@Override
		public boolean mayLead(RequestVoteRequest candidate) {
			return RaftMember.this.node.mayLead(candidate);
		}

		@Override
		public void handle(LeaderCall call, Message request, Completion response) {
			if (call == LeaderCall.IS_HEALTHY) {
				response.done(BoolValue.of(RaftMember.this.stalls.isHealthy()));
			}
			else if (RaftMember.this.leadership.isLeading()) {
				RaftMember.this.state.handle(call, request, response);
			}
			else if (call != LeaderCall.MAY_START) {
				response.failed(EtcdError.NO_LEADER.exception());
			}
			else if (hasLog() || (isRestored() && !((MayStartRequest) request).getRestored())) {
				// The caller only knows the initial members, and the leader may be
				// another one.
				callLeader(call, request, FirstStart.forwarded(response));
			}
			else {
				response.done(BoolValue.of(true));
			}
		}

	}

}
