package dev.kvserver.raft.internal.server;

import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.engine.StatusReader;
import dev.kvserver.server.internal.engine.supervision.Supervisor;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs that a cluster without autopilot has had two voters for a while. Its size is not
 * configured, so an operator may just be adding or replacing a member.
 */
final class TwoVotersWarning implements Agent {

	private static final Logger logger = LimitedLogger.withoutLimits(TwoVotersWarning.class);

	private final Supplier<Collection<Member>> members;

	private final long delayNanos;

	private final LongSupplier nanoTime;

	/** When the cluster last had another number of voters. */
	private long sinceNanos;

	private boolean logged;

	/**
	 * Creates the agent, which runs with each check of the {@link Supervisor}.
	 * @param members returns the members, or none if there is nothing to check
	 * @param peers the options of the cluster, {@code null} for a single server
	 */
	TwoVotersWarning(Supplier<Collection<Member>> members, @Nullable PeerOptions peers, LongSupplier nanoTime) {
		boolean formedByTwo = peers != null && !peers.existing() && peers.initialMembers().size() == 2;
		this.members = members;
		this.delayNanos = TimeUnit.SECONDS.toNanos(formedByTwo ? 5 : 300);
		this.nanoTime = nanoTime;
		this.sinceNanos = nanoTime.getAsLong();
	}

	@Override
	public int doWork() {
		long nowNanos = this.nanoTime.getAsLong();
		if (!StatusReader.hasTwoVoters(this.members.get())) {
			this.sinceNanos = nowNanos;
			this.logged = false;
		}
		else if (!this.logged && nowNanos - this.sinceNanos >= this.delayNanos) {
			this.logged = true;
			logger.warn(StatusReader.TWO_VOTERS);
			return 1;
		}
		return 0;
	}

}
