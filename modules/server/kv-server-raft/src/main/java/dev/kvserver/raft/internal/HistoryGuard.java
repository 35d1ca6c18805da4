package dev.kvserver.raft.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.google.protobuf.Message;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.files.MemberProgress.LogIdentity;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks Raft requests against the state that this member has acknowledged. Raft assumes
 * that disks never lose data. If a disk does, Raft silently overwrites committed entries.
 * So this member:
 * <ul>
 * <li>rejects requests with another {@link LogIdentity}, which is sent in place of
 * SOFAJRaft's group ID. If the sender is a leader, this member stops;
 * <li>does the same if the {@link EpochHistory} of a candidate or of a leader has
 * diverged from the local history. After a volume rollback, different entries can have
 * the same indexes and terms, so Raft would mix the two logs;
 * <li>stops if a leader would replace an entry that is known to be committed;
 * <li>never votes for a candidate, not even for itself, whose log lacks an entry that
 * this member has acknowledged.
 * </ul>
 */
final class HistoryGuard implements RaftServerService {

	private static final Logger logger = LoggerFactory.getLogger(HistoryGuard.class);

	private static final String PREFIX = "history ";

	private static final String DIFFERENT = "the data of the members has diverged";

	private final RaftServerService node;

	private final ProgressRecorder progressRecorder;

	private final RaftLog log;

	private final Supplier<EpochHistory> history;

	private final Leadership leadership;

	private final Consumer<MembershipException> leave;

	/** The last history that was rejected and logged, by the name of its member. */
	private final Map<String, LogIdentity> rejected = new ConcurrentHashMap<>();

	private final AtomicBoolean uncompared = new AtomicBoolean();

	private volatile Named own;

	/** The term of the leader whose history was adopted; guarded by this. */
	private long adoptedTerm;

	/**
	 * Creates the guard.
	 * @param node receives the requests that pass
	 * @param files the files of this member
	 * @param history the writes that this member has applied
	 * @param leadership the current leader
	 * @param leave called if this member must stop, possibly repeatedly; must not block
	 */
	HistoryGuard(RaftServerService node, MemberFiles files, Supplier<EpochHistory> history, Leadership leadership,
			Consumer<MembershipException> leave) {
		this.node = node;
		this.history = history;
		this.progressRecorder = files.progress();
		this.log = files.log();
		this.leadership = leadership;
		this.leave = leave;
		this.own = Named.of(this.progressRecorder.history());
	}

	private String ownName() {
		Named named = this.own;
		LogIdentity current = this.progressRecorder.history();
		if (!named.history.equals(current)) {
			named = Named.of(current);
			this.own = named;
		}
		return named.name;
	}

	/**
	 * Prepares a request of this member. Does not block.
	 * @return the request to send, {@code null} if it must not be sent
	 */
	@Nullable Message outgoing(Message request) {
		if (request instanceof AppendEntriesRequest append) {
			// A leader sends entries only after a probe, which has empty data.
			boolean probe = append.getEntriesCount() == 0 && append.hasData();
			return append.toBuilder().setGroupId(probe ? ownNameAndHistory() : ownName()).build();
		}
		if (request instanceof InstallSnapshotRequest install) {
			return install.toBuilder().setGroupId(ownNameAndHistory()).build();
		}
		if (request instanceof RequestVoteRequest vote) {
			return isComplete(vote) ? vote.toBuilder().setGroupId(ownNameAndHistory()).build() : null;
		}
		return request;
	}

	private String ownNameAndHistory() {
		return ownName() + " " + this.history.get().encode();
	}

	/** Whether the histories have diverged. Lagging behind is not a divergence. */
	private boolean hasForked(String group) {
		return this.history.get().hasForkedFrom(Named.parseHistory(group));
	}

	private boolean isComplete(RequestVoteRequest candidate) {
		return !this.progressRecorder.progress().isAfter(candidate.getLastLogIndex(), candidate.getLastLogTerm());
	}

	@Override
	public Message handlePreVoteRequest(RequestVoteRequest request) {
		Message refusal = refusal(request);
		return (refusal != null) ? refusal : restricted(request, this.node.handlePreVoteRequest(request));
	}

	@Override
	public Message handleRequestVoteRequest(RequestVoteRequest request) {
		Message refusal = refusal(request);
		return (refusal != null) ? refusal : restricted(request, this.node.handleRequestVoteRequest(request));
	}

	private @Nullable Message refusal(RequestVoteRequest request) {
		LogIdentity other = Named.parse(request.getGroupId());
		if (isSame(other) && hasForked(request.getGroupId())) {
			return error(DIFFERENT);
		}
		return (isSame(other) || mayAdopt(other)) ? null : reject(request.getServerId(), other);
	}

	/**
	 * Denies the vote if the candidate's log lacks an entry that this member has
	 * acknowledged. SOFAJRaft still processes the request, to learn its term.
	 */
	private Message restricted(RequestVoteRequest request, Message response) {
		return (response instanceof RequestVoteResponse vote && !isComplete(request))
				? vote.toBuilder().setGranted(false).build() : response;
	}

	@Override
	public @Nullable Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
		// Commit index notices carry no history. They are only sent after this member has
		// acknowledged the entries.
		boolean notice = request.getEntriesCount() == 0 && !request.getGroupId().startsWith(PREFIX);
		Message refusal = notice ? null : refusal(request.getGroupId(), request.getServerId(), request.getTerm());
		if (refusal != null) {
			return refusal;
		}
		long replaced = firstReplaced(request);
		return (replaced > 0) ? keep(replaced, request.getServerId())
				: this.node.handleAppendEntriesRequest(request, done);
	}

	private Message keep(long committedIndex, String leader) {
		this.leave.accept(MembershipException.ofOtherHistory(("the leader %s lacks the committed entry %d of this "
				+ "member, so the others have lost data, or were started with older copies of it")
			.formatted(id(leader), committedIndex)));
		return error("committed entries are never replaced");
	}

	/** Returns the first committed entry that a request would replace, 0 for none. */
	private long firstReplaced(AppendEntriesRequest request) {
		if (request.getTerm() < this.progressRecorder.progress().term()) {
			return 0;
		}
		long known = Math.min(request.getEntriesCount(),
				this.progressRecorder.progress().committedIndex() - request.getPrevLogIndex());
		for (int i = 0; i < known; i++) {
			long index = request.getPrevLogIndex() + 1 + i;
			long term = this.log.termOf(index);
			if (term != 0 && term != request.getEntries(i).getTerm()) {
				return index;
			}
		}
		return 0;
	}

	/** Blocks on the disk. */
	@Override
	public @Nullable Message handleInstallSnapshot(InstallSnapshotRequest request, RpcRequestClosure done) {
		Message refusal = refusal(request.getGroupId(), request.getServerId(), request.getTerm());
		if (refusal != null) {
			return refusal;
		}
		// Terms never decrease along a log.
		MemberProgress progress = this.progressRecorder.progress();
		long index = Math.min(progress.committedIndex(), request.getMeta().getLastIncludedIndex());
		if (request.getTerm() >= progress.term() && this.log.termOf(index) > request.getMeta().getLastIncludedTerm()) {
			return keep(index, request.getServerId());
		}
		this.progressRecorder.storeHistory();
		return this.node.handleInstallSnapshot(request, done);
	}

	/**
	 * Returns the rejection for a leader that this member must not follow, or {@code
	 * null} to accept the request.
	 */
	private @Nullable Message refusal(String group, String leader, long term) {
		if (group.equals(ownName())) {
			return null;
		}
		LogIdentity other = Named.parse(group);
		if (isSame(other) && hasForked(group)) {
			this.leave.accept(MembershipException
				.ofOtherHistory("the leader %s lacks committed writes of this member".formatted(id(leader))));
			return error(DIFFERENT);
		}
		if (Named.parseHistory(group).hasForgotten(this.history.get()) && !this.uncompared.getAndSet(true)) {
			logger.warn("This member has missed too many elections to compare its data with that of the leader. "
					+ "It catches up like any other member");
		}
		if (isSame(other) || adopt(other, term)) {
			return null;
		}
		// Keep running if the sender may be stale, which is the case if it has committed
		// nothing or another member leads.
		if (other.confirmed() && !this.leadership.hasLeader()) {
			this.leave.accept(MembershipException
				.ofOtherHistory("the data of the leader %s has diverged from that of this member: %s"
					.formatted(id(leader), difference(other))));
		}
		return reject(leader, other);
	}

	private boolean isSame(LogIdentity other) {
		LogIdentity current = this.progressRecorder.history();
		return other.origin() == current.origin() && other.id() == current.id();
	}

	private boolean mayAdopt(LogIdentity other) {
		LogIdentity current = this.progressRecorder.history();
		return !current.confirmed() && (!current.isRestored() || current.origin() == other.origin());
	}

	private synchronized boolean adopt(LogIdentity other, long term) {
		if (!mayAdopt(other) || term < Math.max(this.adoptedTerm, this.progressRecorder.progress().term())) {
			return false;
		}
		this.adoptedTerm = term;
		return this.progressRecorder.adopt(other);
	}

	private Message reject(String member, LogIdentity other) {
		// A member without data has a history of its own until it follows a leader.
		if ((other.confirmed() || other.isRestored()) && !other.equals(this.rejected.put(member, other))) {
			logger.warn("The requests of member {} are rejected, since its data has diverged: {}", id(member),
					difference(other));
		}
		return error(DIFFERENT);
	}

	private String difference(LogIdentity other) {
		return (other.origin() != this.progressRecorder.history().origin())
				? "they were not restored from the same snapshot"
				: "the cluster was formed twice with the same options";
	}

	private static String id(String name) {
		return PeerId.parsePeer(name).getIp();
	}

	private static Message error(String text) {
		return ErrorResponse.newBuilder().setErrorCode(RaftError.EPERM.getNumber()).setErrorMsg(text).build();
	}

	/** Only sent to a member that has the whole log of the leader. */
	@Override
	public @Nullable Message handleTimeoutNowRequest(TimeoutNowRequest request, RpcRequestClosure done) {
		return this.node.handleTimeoutNowRequest(request, done);
	}

	/** Only sent by a member that follows this one. */
	@Override
	public void handleReadIndexRequest(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
		this.node.handleReadIndexRequest(request, done);
	}

	/** A history and its name in requests. */
	private record Named(LogIdentity history, String name) {

		static Named of(LogIdentity history) {
			return new Named(history, PREFIX + history.origin() + " " + history.id() + " " + history.confirmed());
		}

		/** Returns a blank history if there is none after the name. */
		static EpochHistory parseHistory(String name) {
			String[] parts = name.split(" ", -1);
			return (parts.length > 4) ? EpochHistory.decode(parts[4]) : EpochHistory.BLANK;
		}

		static LogIdentity parse(String name) {
			String[] parts = name.split(" ", -1);
			return new LogIdentity(Long.parseLong(parts[1]), Long.parseLong(parts[2]), Boolean.parseBoolean(parts[3]));
		}

	}

}
