package dev.kvserver.server.internal.engine.supervision;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs why a member of a cluster has no leader, at increasing intervals while this is the
 * case. That is normal while the other members start, and during an election.
 */
final class MissingLeader implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(MissingLeader.class);

	private static final long INTERVAL_MIN_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final long INTERVAL_MAX_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final Supplier<@Nullable Engine> engine;

	private final String newCluster;

	private boolean missing;

	private long intervalNanos;

	private long dueNanos;

	/**
	 * Creates the agent, which has to be woken up when the leader changes.
	 * @param engine returns the current engine, {@code null} if there is none
	 * @param peers the options of the cluster, {@code null} for a single server
	 */
	MissingLeader(Supplier<@Nullable Engine> engine, @Nullable PeerOptions peers) {
		this.engine = engine;
		this.newCluster = (peers != null && peers.startWithMajority())
				? "A new cluster forms when a majority of its initial members is running. If it has formed without "
						+ "this member, its first start needs a leader: start the other members"
				: "A new cluster forms when all of its initial members are running";
	}

	/**
	 * Returns why a member that is up does not serve. Any thread.
	 * @return the members that are not connected, with the reasons; empty if there is a
	 * leader, and this member has caught up with it
	 */
	String reason(Engine engine) {
		Consensus consensus = engine.consensus();
		if (consensus.leadership().hasLeader()) {
			return engine.gate().isOpen() ? "" : StartGate.CATCHING_UP;
		}
		String unconnected = engine.membership()
			.members()
			.stream()
			.filter((member) -> member.getID() != engine.data().memberId())
			.filter((member) -> !consensus.failure(member.getID()).isEmpty())
			.map((member) -> describe(member, consensus.failure(member.getID())))
			.collect(Collectors.joining(", "));
		boolean first = consensus.leadership().term() == 0;
		return "The cluster has no leader. " + (first ? this.newCluster : "A majority of the members must be running")
				+ (unconnected.isEmpty() ? "" : ". Waiting for " + unconnected);
	}

	private static String describe(Member member, String failure) {
		String name = member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
		return "%s at %s (%s)".formatted(name, String.join(", ", member.getPeerURLsList()), failure);
	}

	@Override
	public int doWork() {
		Engine current = this.engine.get();
		this.missing = current != null && current.isUp() && !current.consensus().leadership().hasLeader();
		long nowNanos = System.nanoTime();
		if (!this.missing || current == null) {
			this.intervalNanos = 0;
		}
		else if (this.intervalNanos == 0) {
			this.intervalNanos = INTERVAL_MIN_NANOS;
			this.dueNanos = nowNanos + INTERVAL_MIN_NANOS;
		}
		else if (nowNanos - this.dueNanos >= 0) {
			logger.warn(reason(current));
			this.intervalNanos = Math.min(INTERVAL_MAX_NANOS, 2 * this.intervalNanos);
			this.dueNanos = nowNanos + this.intervalNanos;
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return this.missing ? Math.max(1, this.dueNanos - System.nanoTime()) : Long.MAX_VALUE;
	}

}
