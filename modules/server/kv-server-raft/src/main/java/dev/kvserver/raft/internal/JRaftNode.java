package dev.kvserver.raft.internal;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.Message;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.raft.internal.peer.JRaftFilter;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.raft.internal.peer.PeerNodeOptions;
import dev.kvserver.raft.internal.peer.PeerRequests;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the Raft node of SOFAJRaft, and appends entries to its log. Contains
 * the workarounds that depend on SOFAJRaft's private fields or error messages, see
 * docs/contribute/sofajraft.md.
 */
final class JRaftNode {

	private static final Logger logger = LoggerFactory.getLogger(JRaftNode.class);

	/** SOFAJRaft's message for an entry that it has certainly not appended. */
	private static final String NOT_LEADER = "Is not leader.";

	/** The prefix of SOFAJRaft's message if this member leads in another term. */
	private static final String OTHER_TERM = "expected_term=";

	/** No member has this id. */
	private static final PeerId NOBODY = MemberNames.of(0);

	private final NodeImpl node;

	private final HistoryGuard guard;

	private final JRaftFields fields;

	private final PeerId name;

	private final PeerNodeOptions options;

	private final int heartbeatMillis;

	private final RaftLog log;

	private final EntryMemory memory;

	private volatile boolean running;

	/** Guarded by this. */
	private boolean closed;

	JRaftNode(MemberIdentity identity, PeerNodeOptions options, MemberFiles files, EntryMemory memory,
			Function<RaftServerService, HistoryGuard> guard) {
		String group = MemberNames.group(identity.clusterId());
		JRaftThreads.configure(group, options);
		this.name = MemberNames.of(identity.memberId());
		this.options = options;
		this.log = files.log();
		this.heartbeatMillis = options.getElectionTimeoutMs() / options.getRaftOptions().getElectionHeartbeatFactor();
		this.memory = memory;
		this.node = new LimitedNode(group, this.name, memory);
		this.fields = new JRaftFields(this.node);
		options.setServiceFactory(new JRaftStorage(files));
		this.guard = guard.apply(this.node);
		options.setOutgoing(this.guard::outgoing);
	}

	/** The node, which must be running when it is used. */
	NodeImpl jraft() {
		return this.node;
	}

	/** The filter for the requests of the node to other members. */
	JRaftFilter requests() {
		return this.options.filter();
	}

	/**
	 * Returns the handler for other members' requests; {@code null} if the node is not
	 * running.
	 */
	@Nullable RaftServerService running() {
		return this.running ? this.guard : null;
	}

	/** Has no effect after {@link #close()}. Blocks on the disk. */
	synchronized void start() {
		if (this.closed) {
			return;
		}
		NodeManager.getInstance().addAddress(this.name.getEndpoint());
		try {
			if (!this.node.init(this.options)) {
				throw new StorageException("the log of the cluster cannot be opened", null);
			}
		}
		catch (RuntimeException ex) {
			stop();
			throw ex;
		}
		resetCommittedIndex();
		startElectionTimer();
		this.running = true;
		logger.info("Waiting for a majority of the members to elect a leader");
	}

	/**
	 * Works around a stale commit index on a non-voting member. If there is only one
	 * voting member, SOFAJRaft starts with its whole log marked as committed, but does
	 * not apply the log until a later entry is committed. The voting member appends that
	 * entry when it becomes the leader. A non-voting member would ignore the leader's
	 * commit index until the next write, so its commit index is reset to the index of its
	 * snapshot, as in larger clusters. Nothing changes the index concurrently, since a
	 * non-voting member cannot lead.
	 */
	private void resetCommittedIndex() {
		if (!votes()) {
			this.fields.setCommittedIndex(this.node.getLastAppliedLogIndex());
		}
	}

	/**
	 * Starts the election timer at the heartbeat interval. SOFAJRaft does not start the
	 * timer for learners, although a promoted learner has to take part in elections. By
	 * default, SOFAJRaft also checks for missing heartbeats only once per election
	 * timeout, and so needs up to three timeouts to detect the loss of the leader.
	 */
	private void startElectionTimer() {
		RepeatedTimer timer = this.fields.electionTimer();
		timer.reset(this.heartbeatMillis);
		timer.start();
	}

	/**
	 * Resets the time at which the node last saw a leader. If a single-member cluster
	 * loses a second member while that member is joining, SOFAJRaft sets this time to
	 * {@code Long.MAX_VALUE} and would never start an election. Must be called
	 * repeatedly.
	 */
	void resetLastLeaderTime() {
		if (this.fields.lastLeaderMillis() == Long.MAX_VALUE && !this.node.isLeader(false)) {
			this.fields.setLastLeaderMillis(Utils.monotonicMs());
		}
	}

	/**
	 * Makes this member the only voter. If it already is the only voter and the leader,
	 * nothing changes. If it is the only voter but not the leader, the last membership
	 * change is incomplete. SOFAJRaft ignores a reset to the same configuration, so an
	 * intermediate one is set first.
	 */
	void resetToSingleMember() {
		List<PeerId> voters = List.of(this.name);
		if (this.node.getCurrentConf().listPeers().equals(voters)) {
			if (this.node.isLeader(true)) {
				return;
			}
			reset(new Configuration(voters, List.of(NOBODY)));
		}
		reset(new Configuration(voters));
	}

	/**
	 * Whether this member belongs to the voting members. A leader that removes itself
	 * does not, but SOFAJRaft still counts it for the majority that confirms reads.
	 */
	boolean votes() {
		return this.node.getCurrentConf().contains(this.name);
	}

	/** Returns the voting members of the current configuration. */
	List<Long> voters() {
		return this.node.getCurrentConf().listPeers().stream().map(MemberNames::id).toList();
	}

	private void reset(Configuration members) {
		Status status = this.node.resetPeers(members);
		if (!status.isOk()) {
			throw new IllegalStateException("forceNewCluster: " + status.getErrorMsg());
		}
	}

	boolean leads() {
		return this.running && this.node.isLeader(false);
	}

	/**
	 * Whether a candidate that SOFAJRaft does not know may become the leader. This member
	 * may have missed the entry that added the candidate, and the candidate may need this
	 * member's vote.
	 * @param candidate the request of the candidate, which SOFAJRaft has rejected
	 */
	boolean mayLead(RequestVoteRequest candidate) {
		LogEntry last = this.log.getEntry(this.log.getLastLogIndex());
		LogId own = (last != null) ? last.getId() : new LogId();
		return this.node.getLeaderId() == null
				&& !this.node.getCurrentConf().contains(PeerId.parsePeer(candidate.getServerId()))
				&& new LogId(candidate.getLastLogIndex(), candidate.getLastLogTerm()).compareTo(own) >= 0;
	}

	/**
	 * Appends an entry if this member leads. Any thread; does not block.
	 * @param entry the entry, which must not be changed afterwards
	 * @param term the only term in which it may be appended
	 * @param notTaken run if the entry was certainly not appended and never will be
	 */
	void log(ByteBuffer entry, long term, Runnable notTaken) {
		if (!this.running) {
			notTaken.run();
			return;
		}
		Closure done = (status) -> {
			if (wasNotAppended(status)) {
				notTaken.run();
			}
		};
		log(new Task(entry, this.memory.proposed(entry.remaining(), done), term));
	}

	/** Whether the unapplied entries have reached their memory limit. */
	boolean isFull() {
		return this.memory.isFull();
	}

	/** Appends an entry if this member leads. The node must have been started. */
	void log(Task task) {
		try {
			this.node.apply(task);
		}
		catch (IllegalStateException ex) {
			logger.debug("The Raft node is stopping, and has reported that", ex);
		}
	}

	/**
	 * Whether the entry was certainly not appended. The message has to be checked, since
	 * a leader that steps down reports the same error code for entries that it has
	 * appended. The next leader may still commit those entries.
	 */
	static boolean wasNotAppended(Status status) {
		RaftError error = status.getRaftError();
		String text = String.valueOf(status.getErrorMsg());
		return error == RaftError.EBUSY || error == RaftError.ENODESHUTDOWN
				|| (error == RaftError.EPERM && (text.equals(NOT_LEADER) || text.startsWith(OTHER_TERM)));
	}

	/** The index of the first entry in the log. */
	long firstIndex() {
		return this.log.getFirstLogIndex();
	}

	/** The index of the last committed entry; 0 if the node is not running. */
	long committedIndex() {
		return index(this.node::getLastCommittedIndex);
	}

	/** The index of the last applied entry; 0 if the node is not running. */
	long appliedIndex() {
		return index(this.node::getLastAppliedLogIndex);
	}

	private long index(LongSupplier nodeIndex) {
		try {
			return this.running ? nodeIndex.getAsLong() : 0;
		}
		catch (IllegalStateException ex) {
			return 0;
		}
	}

	/** The term of the last committed entry; 0 if it is not known. */
	long committedTerm() {
		LogEntry last = this.log.getEntry(committedIndex());
		return (last != null) ? last.getId().getTerm() : 0;
	}

	/** Stops the node and waits for it to terminate. */
	synchronized void close() {
		this.closed = true;
		if (this.running) {
			this.running = false;
			stop();
		}
	}

	private void stop() {
		this.node.shutdown();
		join();
		NodeManager.getInstance().removeAddress(this.name.getEndpoint());
	}

	/** Ignores interrupts, since SOFAJRaft uses the log until it has stopped. */
	private void join() {
		boolean interrupted = false;
		boolean stopped = false;
		while (!stopped) {
			try {
				this.node.join();
				stopped = true;
			}
			catch (InterruptedException ex) {
				interrupted = true;
			}
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	/** A node that rejects entries while it has no memory for them. */
	private static final class LimitedNode extends NodeImpl {

		private static final ErrorResponse BUSY = PeerRequests
			.error(new Status(RaftError.EBUSY, "this member has not applied the earlier entries yet"));

		private final EntryMemory memory;

		LimitedNode(String group, PeerId name, EntryMemory memory) {
			super(group, name);
			this.memory = memory;
		}

		@Override
		public @Nullable Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
			boolean fits = request.getEntriesCount() == 0 || this.memory.tryReceive(request, getLastAppliedLogIndex());
			return fits ? super.handleAppendEntriesRequest(request, done) : BUSY;
		}

	}

}
