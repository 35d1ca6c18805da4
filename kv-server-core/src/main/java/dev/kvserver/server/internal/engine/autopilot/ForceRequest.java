package dev.kvserver.server.internal.engine.autopilot;

import java.time.Duration;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * The request to continue with one member alone, which all replicas have in their
 * configuration. It is pending on a replica until that is in a cluster with a leader. A
 * file then keeps it from taking effect again, until a start without it.
 * <p>
 * The named member first runs as usual, and only forces a cluster if the majority is
 * really missing. The others do not vote meanwhile, so they cannot form a second cluster.
 * Changed by one thread, read by any.
 */
final class ForceRequest {

	private static final Logger logger = LoggerFactory.getLogger(ForceRequest.class);

	private static final String OPTION = "'kv.cluster.force-new-cluster' (etcd: --force-new-cluster)";

	/**
	 * How long the others get to start, if all were restarted for the request. Longer
	 * than the JVM remembers that a name has no address.
	 */
	private static final Duration GRACE = Duration.ofSeconds(13);

	private final @Nullable String member;

	private final boolean own;

	private final @Nullable MemberData data;

	private final long beginNanos = System.nanoTime();

	private volatile boolean pending;

	/** Whether the named member has begun to force, or has found that it need not. */
	private volatile boolean decided;

	private volatile boolean forcing;

	/** Blocks on the disk. */
	ForceRequest(KvServerOptions options, @Nullable MemberData data) {
		this.member = requireNonNull(options.cluster().autopilot()).forcedMember();
		this.own = options.name().equals(this.member);
		this.data = data;
		this.pending = data != null && this.member != null && !data.isForceDone(this.member);
		if (data != null && this.member == null) {
			data.setForceDone(null);
		}
	}

	boolean isPending() {
		return this.pending;
	}

	/** Whether it names this replica. */
	boolean isOwn() {
		return this.own;
	}

	/** Whether this replica has to force a cluster now. */
	boolean isDue(Survey survey) {
		if (!this.pending || !this.own || this.decided || survey.leader() != null || !survey.self().getHasData()
				|| System.nanoTime() - this.beginNanos < GRACE.toNanos()) {
			return false;
		}
		List<Long> voters = survey.members()
			.stream()
			.filter((each) -> !each.getIsLearner())
			.map(Member::getID)
			.toList();
		long present = survey.replicas()
			.stream()
			.filter((each) -> each.getHasData() && !each.getVacant() && voters.contains(each.getMemberId()))
			.count();
		if (2 * present > voters.size()) {
			logger.warn("No new cluster is forced, since a majority of the members is running with its data");
			this.decided = true;
		}
		return !this.decided;
	}

	/** Called before this replica forces a cluster. */
	void begin() {
		logger.warn("This member continues alone with its data, as {} says. The others join it again", OPTION);
		this.forcing = true;
		this.decided = true;
	}

	/** Notes whether the member runs as a forced cluster. */
	void setForcing(boolean value) {
		this.forcing = value;
	}

	/** Whether the others have to wait for this replica. */
	boolean isForcing() {
		return this.pending && this.own && (!this.decided || this.forcing);
	}

	/** Whether this replica has to wait for the named one. */
	boolean holdsBack(Survey survey) {
		return this.pending && !this.own
				&& survey.replicas()
					.stream()
					.filter((each) -> each.getPlace().getName().equals(this.member))
					.allMatch(ReplicaState::getForcing);
	}

	/**
	 * Called when this replica belongs to a cluster with a leader. Blocks on the disk.
	 */
	void done() {
		if (this.pending) {
			requireNonNull(this.data).setForceDone(this.member);
			this.pending = false;
		}
	}

	String refusal() {
		return OPTION + " names this replica, but it has no data, so no cluster is forced. Name one that has data. "
				+ "To start a new cluster, remove the option";
	}

	/** Returns what the operator should know, or nothing. */
	String warning(Survey survey) {
		if (this.member == null || this.data == null) {
			return "";
		}
		if (!this.pending) {
			return OPTION + " has no further effect. Remove it. It only works again after a start without it";
		}
		return (holdsBack(survey) && survey.self().getHasData())
				? "This member does not vote until " + this.member + " has forced a cluster, as " + OPTION + " says"
				: "";
	}

}
