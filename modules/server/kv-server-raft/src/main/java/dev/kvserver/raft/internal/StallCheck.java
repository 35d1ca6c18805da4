package dev.kvserver.raft.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

import com.alipay.sofa.jraft.core.State;
import com.google.protobuf.BoolValue;
import com.google.protobuf.Empty;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.consensus.StateMachine;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.LoopThread;
import dev.kvserver.server.internal.support.loop.StallDetector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a stalled member step down. SOFAJRaft sends heartbeats on threads of their own,
 * so a leader would stay the leader even if its disk or its apply thread hangs.
 * <p>
 * A member is stalled if one write to the disk, or one batch of entries, takes an
 * election timeout, or if its engine has failed. A stall alone does not justify an
 * election: the other members may be just as slow, for example because of the same large
 * request. So the member asks them, and steps down only while the healthy members form a
 * majority. A stalled leader transfers its leadership. The transfer needs the node's lock
 * and can therefore hang, so half an election timeout later the member also stops sending
 * heartbeats and asking for votes.
 * <p>
 * Has a thread of its own, which uses neither the disk nor the lock of the node.
 */
final class StallCheck implements Agent, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(StallCheck.class);

	/** The number of checks per election timeout. */
	private static final int CHECKS = 4;

	/** For how many election timeouts a member counts as unhealthy after a stall. */
	private static final int RECOVERY = 5;

	private final long memberId;

	private final JRaftNode node;

	private final StateMachine state;

	private final Leadership leadership;

	private final Peers peers;

	private final List<StallDetector> work;

	private final Executor blocking;

	private final long electionNanos;

	private final LoopThread thread;

	/** The members that have reported being healthy, and when each was asked. */
	private final Map<Long, Long> working = new ConcurrentHashMap<>();

	private volatile boolean failed;

	/** When this member was last seen to be slow. */
	private volatile long slowNanos;

	private long askedNanos;

	private boolean steppingDown;

	private long steppingDownNanos;

	/**
	 * Creates the check without starting its thread.
	 * @param work the work that can hang
	 * @param blocking runs blocking work
	 */
	StallCheck(long memberId, JRaftNode node, StateMachine state, Leadership leadership, Peers peers,
			List<StallDetector> work, Executor blocking, Duration electionTimeout) {
		this.memberId = memberId;
		this.node = node;
		this.state = state;
		this.leadership = leadership;
		this.peers = peers;
		this.work = work;
		this.blocking = blocking;
		this.electionNanos = electionTimeout.toNanos();
		this.slowNanos = System.nanoTime() - RECOVERY * this.electionNanos;
		this.askedNanos = this.slowNanos;
		this.thread = new LoopThread("kv-raft-stall", RaftMember.retrying(this), state::failed);
	}

	void start() {
		this.thread.start();
	}

	/** Called when the engine has failed, which is permanent. Any thread. */
	void failed() {
		this.failed = true;
	}

	/** Whether this member could take over from a stalled one. Any thread. */
	boolean isHealthy() {
		return this.node.running() != null && !isSlow()
				&& System.nanoTime() - this.slowNanos >= RECOVERY * this.electionNanos;
	}

	/** Describes the work that hangs; empty if there is none. Any thread. */
	String stallReason() {
		return this.work.stream()
			.map(StallDetector::stallReason)
			.filter((reason) -> !reason.isEmpty())
			.findFirst()
			.orElse("");
	}

	private boolean isSlow() {
		return takes(this.electionNanos / 2);
	}

	private boolean takes(long nanos) {
		return this.failed || this.work.stream().anyMatch((progress) -> progress.busyNanos() >= nanos);
	}

	@Override
	public int doWork() {
		long now = System.nanoTime();
		if (isSlow()) {
			this.slowNanos = now;
		}
		boolean stalled = takes(this.electionNanos) && this.node.running() != null;
		List<Long> successors = stalled ? successors(now) : List.of();
		if (successors.isEmpty()) {
			this.steppingDown = false;
		}
		else if (!this.steppingDown) {
			this.steppingDown = true;
			this.steppingDownNanos = now;
			this.blocking.execute(() -> handOver(successors));
		}
		this.node.requests().mute(this.steppingDown && now - this.steppingDownNanos >= this.electionNanos / 2);
		// The apply thread normally reports the loss of leadership, but it may be the
		// thread that hangs.
		long term = this.leadership.leadingTerm();
		if (stalled && term != 0 && this.node.jraft().getNodeState() == State.STATE_FOLLOWER) {
			this.leadership.resign(term);
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return this.electionNanos / CHECKS;
	}

	/** The other healthy voting members; empty unless they form a quorum. */
	private List<Long> successors(long now) {
		List<Long> voters = MemberLists.voterIds(this.state.members());
		if (now - this.askedNanos >= this.electionNanos / CHECKS) {
			this.askedNanos = now;
			voters.stream().filter((id) -> id != this.memberId).forEach((id) -> ask(id, now));
		}
		this.working.values().removeIf((asked) -> now - asked > 2 * this.electionNanos);
		List<Long> healthy = voters.stream().filter(this.working::containsKey).toList();
		return (healthy.size() > voters.size() / 2) ? healthy : List.of();
	}

	private void ask(long id, long now) {
		this.peers.call(id, LeaderCall.IS_HEALTHY, Empty.getDefaultInstance(), Completion.of((response) -> {
			if (((BoolValue) response).getValue()) {
				this.working.put(id, now);
				this.thread.wakeUp();
			}
			else {
				this.working.remove(id);
			}
		}, (failure) -> this.working.remove(id)));
	}

	private void handOver(List<Long> successors) {
		if (this.node.leads()) {
			long term = this.leadership.term();
			long next = Collections.max(successors,
					Comparator.comparingLong((id) -> this.peers.link(id).matchIndex(term)));
			this.node.jraft().transferLeadershipTo(MemberNames.of(next));
			logger.warn("This member gives up its leadership, since {}",
					this.failed ? "it has failed" : "its disk or its apply thread is stalled");
		}
	}

	@Override
	public void close() {
		this.thread.close();
	}

}
