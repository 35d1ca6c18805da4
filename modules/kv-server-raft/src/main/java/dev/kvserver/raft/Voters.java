package dev.kvserver.raft;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.util.Utils;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.peer.MemberNames;
import dev.kvserver.raft.peer.Peers;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.support.loop.Agent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes SOFAJRaft's configuration to the voting members of the state. The state may
 * contain members that have not been started yet. Therefore, the leader changes the
 * configuration in steps that do not depend on such members:
 *
 * <pre>
 *   a removed member        is removed; the leader itself last
 *   a new learner           is added and receives the log
 *   a new voting member     is added when it is reachable, and votes when it has the log
 * </pre>
 *
 * Runs on one thread, except for {@link #changed()}.
 */
final class Voters implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(Voters.class);

	/** A new member votes when it is this close to the end of the log. */
	private static final int LAG_MAX = 1_000;

	private static final long REMOVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

	private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

	private final JRaftNode node;

	private final NodeImpl jraft;

	private final long memberId;

	private final StateMachine state;

	private final Leadership leadership;

	private final Peers peers;

	private final LongSupplier keptEntries;

	private final AtomicBoolean stepping = new AtomicBoolean();

	private volatile boolean changed = true;

	private long steppedMillis = Utils.monotonicMs();

	/** The member that receives the log before it votes. */
	private @Nullable PeerId added;

	/**
	 * Creates it.
	 * @param node the Raft node
	 * @param memberId the id of this member
	 * @param state the state machine, which has the members
	 * @param leadership the leadership
	 * @param peers the connections to other members
	 * @param keptEntries returns the number of entries after the first one in the log
	 */
	Voters(JRaftNode node, long memberId, StateMachine state, Leadership leadership, Peers peers,
			LongSupplier keptEntries) {
		this.node = node;
		this.jraft = node.jraft();
		this.memberId = memberId;
		this.state = state;
		this.leadership = leadership;
		this.peers = peers;
		this.keptEntries = keptEntries;
	}

	/** Called when the members or the leader have changed. */
	void changed() {
		this.changed = true;
	}

	/** Whether a change of the configuration is in progress. */
	boolean isChanging() {
		return this.stepping.get();
	}

	/**
	 * If this member was removed, blocks until SOFAJRaft has removed it as well, which
	 * needs a majority that can include this member. It has no leader afterwards.
	 */
	void awaitRemoval() {
		long begin = System.nanoTime();
		while (this.state.isRemoved(this.memberId) && this.leadership.hasLeader()
				&& System.nanoTime() - begin < REMOVAL_NANOS && !Thread.currentThread().isInterrupted()) {
			LockSupport.parkNanos(LOOK_NANOS);
		}
	}

	@Override
	public int doWork() {
		// A member that needs the whole state must receive it before its vote counts,
		// since it is opened again then.
		long margin = Math.max(0, Math.min(this.keptEntries.getAsLong(), LAG_MAX));
		this.jraft.getOptions().setCatchupMargin((int) margin);
		if (!this.leadership.hasLeader()) {
			this.node.continueWithoutRemoved(this.state::isRemoved);
		}
		if (this.stepping.get()) {
			appendEntry();
			return 0;
		}
		if (!this.changed || !this.leadership.isLeading() || !this.stepping.compareAndSet(false, true)) {
			return 0;
		}
		this.steppedMillis = Utils.monotonicMs();
		this.added = null;
		// Reset before the members are read, so that no later change is missed.
		this.changed = false;
		boolean stepped = false;
		try {
			Configuration current = this.jraft.getCurrentConf();
			Set<PeerId> voting = members(false);
			Set<PeerId> learning = members(true);
			if (!current.getPeerSet().equals(voting) || !current.getLearners().equals(learning)) {
				this.changed = true;
			}
			stepped = !voting.isEmpty() && (shrink(current, voting, learning) || grow(current, voting, learning));
		}
		catch (IllegalArgumentException ex) {
			// SOFAJRaft's configuration has changed since it was read.
			logger.debug("The configuration has changed and is compared again", ex);
		}
		finally {
			if (!stepped) {
				this.stepping.set(false);
			}
		}
		return 0;
	}

	/**
	 * SOFAJRaft only checks whether a new member has the log when that responds to
	 * entries. Without any, a member that was faster than SOFAJRaft expects would never
	 * vote. If the member was removed meanwhile, it gets no snapshot any more. SOFAJRaft
	 * waits for it as long as it is connected.
	 */
	private void appendEntry() {
		long now = Utils.monotonicMs();
		if (now - this.steppedMillis >= this.jraft.getOptions().getElectionTimeoutMs()) {
			this.steppedMillis = now;
			PeerId waiting = this.added;
			if (waiting != null && !members(false).contains(waiting)) {
				this.peers.disconnect(MemberNames.id(waiting), "the member was removed");
			}
			this.jraft.apply(new Task(
					ByteBuffer.wrap(LoggedRequest.encode(0, 0, InternalRaftRequest.getDefaultInstance())), null));
		}
	}

	private Set<PeerId> members(boolean learners) {
		return this.state.members()
			.stream()
			.filter((member) -> member.getIsLearner() == learners)
			.map(Member::getID)
			.map(MemberNames::of)
			.collect(Collectors.toSet());
	}

	private boolean shrink(Configuration current, Set<PeerId> voting, Set<PeerId> learning) {
		List<PeerId> learners = current.getLearners()
			.stream()
			.filter((member) -> !learning.contains(member) && (!voting.contains(member) || isReachable(member)))
			.toList();
		if (!learners.isEmpty()) {
			this.jraft.removeLearners(learners, this::stepped);
			return true;
		}
		PeerId self = MemberNames.of(this.memberId);
		List<PeerId> voters = current.getPeers().stream().filter((member) -> !voting.contains(member)).toList();
		if (voters.isEmpty()) {
			return false;
		}
		PeerId removed = voters.stream().filter((member) -> !member.equals(self)).findFirst().orElse(self);
		if (!canContinueWithout(removed, current)) {
			return false;
		}
		logger.info("Member {} is being removed from the voting members", removed.getIp());
		this.jraft.removePeer(removed, this::stepped);
		return true;
	}

	private boolean grow(Configuration current, Set<PeerId> voting, Set<PeerId> learning) {
		List<PeerId> learners = learning.stream().filter((member) -> !current.getLearners().contains(member)).toList();
		if (!learners.isEmpty()) {
			this.jraft.addLearners(learners, this::stepped);
			return true;
		}
		for (PeerId member : voting) {
			boolean learns = current.getLearners().contains(member);
			if (!current.getPeers().contains(member) && !learns && isReachable(member)) {
				logger.info("Member {} votes as soon as it has the log", member.getIp());
				this.added = member;
				this.jraft.addPeer(member, this::stepped);
				return true;
			}
		}
		return false;
	}

	/**
	 * Otherwise, the change would not be committed, and a new member could not be added
	 * any more.
	 */
	private boolean canContinueWithout(PeerId removed, Configuration current) {
		List<PeerId> left = current.getPeers().stream().filter((member) -> !member.equals(removed)).toList();
		long reachable = left.stream()
			.filter((member) -> MemberNames.id(member) == this.memberId || isReachable(member))
			.count();
		return reachable > left.size() / 2;
	}

	private boolean isReachable(PeerId member) {
		return this.peers.isReachable(MemberNames.id(member));
	}

	private void stepped(Status status) {
		if (!status.isOk()) {
			logger.info("The voting members could not be changed yet: {}", status.getErrorMsg());
		}
		this.changed = true;
		this.stepping.set(false);
	}

}
