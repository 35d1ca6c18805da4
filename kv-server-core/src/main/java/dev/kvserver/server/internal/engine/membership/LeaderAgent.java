package dev.kvserver.server.internal.engine.membership;

import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.ProposingLeaseCheckpointer;
import dev.kvserver.server.internal.replication.log.ProposingLeaseRevoker;
import dev.kvserver.server.internal.store.lease.LeaseCheckpoints;
import dev.kvserver.server.internal.store.lease.LeaseExpiry;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The periodic work of a member. The leader revokes expired leases, writes their
 * checkpoints and updates the version of the cluster. All members remove expired tokens.
 */
public final class LeaderAgent implements Agent {

	private final LeaderTerm term;

	private final LeaseExpiry expiry;

	private final long extensionNanos;

	private final LeaseCheckpoints checkpoints;

	private final TokenExpiry ticks;

	private final VersionMonitor versions;

	private final Agent tasks;

	/** The tasks are run after each update of the term. */
	public LeaderAgent(KvServerOptions options, Consensus consensus, ReplicatedState state, LeaderTerm term,
			Agent tasks) {
		this.term = term;
		this.tasks = tasks;
		this.expiry = new LeaseExpiry(state.lessor(), options.clock(), new ProposingLeaseRevoker(this.term));
		this.extensionNanos = options.cluster().electionTimeout().toNanos();
		this.checkpoints = new LeaseCheckpoints(state.lessor(), options.clock(),
				new ProposingLeaseCheckpointer(this.term), options.leaseCheckpoint());
		this.ticks = new TokenExpiry(state.auth(), options.clock());
		this.versions = new VersionMonitor(state.membership(), consensus, this.term, options.clock());
		if (!this.term.isLeading()) {
			this.expiry.follow();
		}
	}

	/** Registers how to wake up the thread that runs this when there may be work. */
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
			if (this.term.isLeading()) {
				this.expiry.lead(this.extensionNanos);
				this.checkpoints.lead();
			}
			else {
				this.expiry.follow();
			}
		}
		int work = this.expiry.doWork() + this.checkpoints.doWork() + this.ticks.doWork();
		if (this.term.isLeading()) {
			work += this.versions.doWork();
		}
		return work + this.tasks.doWork();
	}

	@Override
	public long idleNanos() {
		long nanos = Math.min(this.expiry.idleNanos(), Math.min(this.checkpoints.idleNanos(), this.ticks.idleNanos()));
		if (this.term.isLeading()) {
			nanos = Math.min(nanos, this.versions.idleNanos());
		}
		return Math.min(nanos, this.tasks.idleNanos());
	}

	@Override
	public void onClose() {
		this.expiry.onClose();
		this.checkpoints.onClose();
	}

}
