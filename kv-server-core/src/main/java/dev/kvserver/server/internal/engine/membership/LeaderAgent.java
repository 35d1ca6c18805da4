package dev.kvserver.server.internal.engine.membership;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.ProposingLeaseCheckpointer;
import dev.kvserver.server.internal.replication.log.ProposingLeaseRevoker;
import dev.kvserver.server.internal.store.lease.LeaseCheckpoints;
import dev.kvserver.server.internal.store.lease.LeaseExpiry;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The periodic work of a member. The leader revokes expired leases, writes lease
 * checkpoints and updates the cluster version. All members remove expired tokens.
 */
public final class LeaderAgent implements Agent {

	private final LeaderTerm term;

	private final LeaseExpiry expiry;

	private final long extensionNanos;

	/** Whether lease timers also run while this member is a follower. */
	private final boolean alwaysCounting;

	private final LeaseCheckpoints checkpoints;

	private final Agent leaderTasks;

	private final Agent followerTasks;

	/**
	 * Creates the agent. In each turn, it updates {@code term} before it runs the given
	 * tasks.
	 */
	public LeaderAgent(KvServerOptions options, Consensus consensus, ReplicatedState state, LeaderTerm term,
			List<Agent> tasks) {
		this.term = term;
		this.expiry = new LeaseExpiry(state.lessor(), options.clock(), new ProposingLeaseRevoker(this.term));
		this.extensionNanos = options.cluster().electionTimeout().toNanos();
		this.checkpoints = new LeaseCheckpoints(state.lessor(), options.clock(),
				new ProposingLeaseCheckpointer(this.term), options.leaseCheckpoint() || consensus.logsRenewals(),
				LeaseCheckpoints.INTERVAL_SECONDS);
		this.alwaysCounting = consensus.logsRenewals();
		List<Agent> agents = new ArrayList<>(
				List.of(this.expiry, this.checkpoints, new TokenExpiry(state.auth(), options.clock())));
		agents.addAll(tasks);
		this.followerTasks = CompositeAgent.of(agents);
		this.leaderTasks = new CompositeAgent(this.followerTasks,
				new VersionMonitor(state.membership(), consensus, this.term, options.clock()));
		if (!this.term.isLeading()) {
			this.expiry.follow();
		}
		if (this.alwaysCounting) {
			this.expiry.lead(this.extensionNanos);
			this.checkpoints.coverShortLeases();
		}
	}

	/**
	 * Registers the callback that wakes up this agent's thread when there may be work.
	 */
	public static void wake(Runnable wakeUp, Consensus consensus, ReplicatedState state) {
		state.lessor().onChange(wakeUp);
		state.membership().version().onChange(wakeUp);
		state.auth().onChange(wakeUp);
		consensus.leadership().onChange(wakeUp);
		state.membership().onChange(wakeUp);
	}

	@Override
	public int doWork() throws Exception {
		if (this.term.hasChanged()) {
			beginTerm();
		}
		return work().doWork();
	}

	private void beginTerm() {
		if (this.term.isLeading()) {
			this.checkpoints.lead();
		}
		if (this.alwaysCounting) {
			// Lease timers run on every member, so they need no reset. A follower keeps
			// proposing to revoke expired leases, but LeaderTerm rejects these proposals
			// until the member becomes the leader.
			return;
		}
		if (this.term.isLeading()) {
			this.expiry.lead(this.extensionNanos);
		}
		else {
			this.expiry.follow();
		}
	}

	private Agent work() {
		return this.term.isLeading() ? this.leaderTasks : this.followerTasks;
	}

	@Override
	public long idleNanos() {
		return work().idleNanos();
	}

	@Override
	public void onClose() {
		work().onClose();
	}

}
