package dev.kvserver.server.internal.engine.membership;

import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.apply.ClusterVersion;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.MinorVersion;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.support.loop.Agent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the cluster version when a downgrade is enabled or cancelled, or when the
 * lowest version among the members changes. At startup, the change is proposed
 * immediately. Later changes are delayed by the interval at which etcd's leader checks
 * the versions.
 */
final class VersionMonitor implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(VersionMonitor.class);

	private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(4);

	private final Membership membership;

	private final Consensus consensus;

	private final Proposer proposer;

	private final Clock clock;

	/** Whether there was a change to propose in the last turn. */
	private boolean waiting = true;

	private long dueNanos;

	VersionMonitor(Membership membership, Consensus consensus, Proposer proposer, Clock clock) {
		this.membership = membership;
		this.consensus = consensus;
		this.proposer = proposer;
		this.clock = clock;
		this.dueNanos = clock.nanoTime();
	}

	@Override
	public int doWork() {
		InternalRaftRequest request = due();
		boolean before = this.waiting;
		this.waiting = request != null;
		if (request == null) {
			return 0;
		}
		long nowNanos = this.clock.nanoTime();
		boolean propose = before && nowNanos - this.dueNanos >= 0;
		if (propose || !before) {
			this.dueNanos = nowNanos + DELAY_NANOS;
		}
		if (propose) {
			// If the proposal fails, a later turn proposes the change again.
			this.proposer.propose(request, Completion.of((response) -> logVersion(),
					(failure) -> logger.warn("The version of the cluster could not be changed", failure)));
		}
		return propose ? 1 : 0;
	}

	/**
	 * Returns null if there is nothing to do, or if the version of a member is unknown.
	 */
	private @Nullable InternalRaftRequest due() {
		if (isStandalone()) {
			return this.membership.version().due(List.of());
		}
		List<String> versions = this.membership.members()
			.stream()
			.map((member) -> this.consensus.peer(member.getID()).version())
			.toList();
		boolean known = versions.stream().allMatch((version) -> MinorVersion.parse(version) != null);
		return (this.membership.isBootstrapped() && known) ? this.membership.version().due(versions) : null;
	}

	private boolean isStandalone() {
		return this.consensus.leadership().isStandalone();
	}

	/**
	 * The thread is woken up when the downgrade plan or the cluster version changes, but
	 * not when another member's version changes, so a cluster member has to poll.
	 */
	@Override
	public long idleNanos() {
		if (this.waiting) {
			return Math.max(1, this.dueNanos - this.clock.nanoTime());
		}
		return isStandalone() ? Long.MAX_VALUE : DELAY_NANOS;
	}

	private void logVersion() {
		ClusterVersion version = this.membership.version();
		logger.info("The version of the cluster is {}; a downgrade is {}", version.now().label(),
				version.plan().getEnabled() ? "enabled" : "not enabled");
	}

}
