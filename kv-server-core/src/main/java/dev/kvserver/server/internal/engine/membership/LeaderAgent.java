package dev.kvserver.server.internal.engine.membership;

import java.util.List;

import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.ProposingLeaseCheckpointer;
import dev.kvserver.server.internal.replication.log.ProposingLeaseRevoker;
import dev.kvserver.server.internal.service.interceptor.LeaderInterceptor;
import dev.kvserver.server.internal.store.lease.LeaseCheckpoints;
import dev.kvserver.server.internal.store.lease.LeaseExpiry;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.loop.CompositeAgent;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;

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

	/** None for a single server. */
	private final @Nullable MemberEntries members;

	/** Only used in a cluster. */
	private final Agent clusterChecks;

	public LeaderAgent(KvServerOptions options, Consensus consensus, ReplicatedState state,
			LeaderInterceptor interceptor) {
		this.term = new LeaderTerm(consensus);
		this.expiry = new LeaseExpiry(state.lessor(), options.clock(), new ProposingLeaseRevoker(this.term));
		this.extensionNanos = options.cluster().electionTimeout().toNanos();
		this.checkpoints = new LeaseCheckpoints(state.lessor(), options.clock(),
				new ProposingLeaseCheckpointer(this.term), options.lease().checkpoint());
		this.ticks = new TokenExpiry(state.auth(), options.clock());
		this.versions = new VersionMonitor(state.membership(), consensus, this.term, options.clock());
		this.members = consensus.leadership().isStandalone() ? null
				: new MemberEntries(options, state.membership(), this.term, consensus.proposer());
		this.clusterChecks = new CompositeAgent(
				new CompositeAgent(interceptor, new ClockCheck(consensus, options.clock())),
				new FormatMonitor(state, consensus, this.term, options.clock()));
		if (!this.term.isLeading()) {
			this.expiry.follow();
		}
	}

	/** Sets the client URLs of this member, which are written to the log. Any thread. */
	public void advertise(List<String> clientUrls) {
		if (this.members != null) {
			this.members.advertise(clientUrls);
		}
	}

	/** Registers how to wake up the thread that runs this when there may be work. */
	public static void wake(Runnable wakeUp, Consensus consensus, ReplicatedState state) {
		state.lessor().onChange(wakeUp);
		state.membership().version().onChange(wakeUp);
		state.auth().onChange(wakeUp);
		consensus.leadership().onChange(wakeUp);
		state.membership().onChange(() -> {
			consensus.membersChanged();
			wakeUp.run();
		});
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
		return (this.members != null) ? work + this.members.doWork() + this.clusterChecks.doWork() : work;
	}

	@Override
	public long idleNanos() {
		long nanos = Math.min(this.expiry.idleNanos(), Math.min(this.checkpoints.idleNanos(), this.ticks.idleNanos()));
		if (this.term.isLeading()) {
			nanos = Math.min(nanos, this.versions.idleNanos());
		}
		return (this.members != null)
				? Math.min(nanos, Math.min(this.members.idleNanos(), this.clusterChecks.idleNanos())) : nanos;
	}

	@Override
	public void onClose() {
		this.expiry.onClose();
		this.checkpoints.onClose();
	}

}
