package dev.kvserver.server.internal.engine.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.KvServerOptions;

/**
 * Raises the cluster's format level if {@link FormatLevel} allows it. All members,
 * including learners, must be connected and ready for the higher level. Runs on the
 * leader.
 */
public final class FormatMonitor implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(FormatMonitor.class);

	private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final FormatLevel format;

	private final Membership membership;

	private final Consensus consensus;

	private final LeaderTerm term;

	private final Clock clock;

	private final int allowed;

	private long dueNanos;

	/**
	 * Whether this member has formed the cluster, and has not compared the members'
	 * builds yet.
	 */
	private boolean fresh;

	public FormatMonitor(ReplicatedState state, Consensus consensus, LeaderTerm term, KvServerOptions options) {
		this.format = state.format();
		this.membership = state.membership();
		this.consensus = consensus;
		this.term = term;
		this.clock = options.clock();
		this.allowed = options.maxFormatLevel();
		this.dueNanos = this.clock.nanoTime();
	}

	@Override
	public int doWork() {
		this.fresh |= this.term.isLeading() && !this.membership.isBootstrapped();
		if (!isNeeded() || this.clock.nanoTime() - this.dueNanos < 0) {
			return 0;
		}
		this.dueNanos = this.clock.nanoTime() + INTERVAL_NANOS;
		List<Build> builds = new ArrayList<>();
		for (long id : this.membership.ids()) {
			Build build = (id == this.membership.memberId()) ? this.format.build() : this.consensus.build(id);
			if (build == null || !this.consensus.peer(id).active()) {
				// Wait for all members, since a member that is down may come back with a
				// different build.
				return 0;
			}
			builds.add(build);
		}
		InternalRaftRequest entry = this.format.due(builds, this.allowed, this.fresh);
		this.fresh &= entry != null;
		if (entry != null) {
			this.term.propose(entry, Completion.of((response) -> {
			}, (failure) -> logger.debug("The format level was not raised. This is tried again", failure)));
		}
		return 1;
	}

	private boolean isNeeded() {
		return this.format.mayChange() && this.term.isLeading() && this.membership.isBootstrapped();
	}

	@Override
	public long idleNanos() {
		return isNeeded() ? Math.max(1, this.dueNanos - this.clock.nanoTime()) : Long.MAX_VALUE;
	}

}
