package dev.kvserver.raft.internal.autopilot;

import java.math.BigInteger;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import dev.kvserver.server.backup.EpochHistory;

import static java.util.Objects.requireNonNull;

/**
 * The invariants of a {@link ClusterSimulation}. They count the writes themselves, and do
 * not rely on an {@link EpochHistory}.
 */
final class HistoryRules {

	private final ClusterSimulation world;

	private BigInteger acknowledged = BigInteger.ZERO;

	/** The writes that the operator has risked by forcing or restoring. */
	private BigInteger risked = BigInteger.ZERO;

	/** The history of each write, by which the operator can name it. */
	private final Map<Integer, EpochHistory> histories = new HashMap<>();

	private long highestRevision;

	/** Since when each leader has been archiving without a break. */
	private final Map<ModelMember, Long> owners = new HashMap<>();

	/** Whether a volume was wiped, replaced or given up. */
	boolean volumeLost;

	HistoryRules(ClusterSimulation world) {
		this.world = world;
	}

	void onWrite(int number, ModelEntry entry) {
		this.acknowledged = this.acknowledged.setBit(number);
		this.histories.put(number, entry.history());
		this.highestRevision = Math.max(this.highestRevision, entry.position().revision());
	}

	void requireAllWrites() {
		requireWrites(this.acknowledged);
	}

	void requireWrites(BigInteger writes) {
		require(this.world.leaders().anyMatch((each) -> has(each, writes)), "the cluster has lost writes");
	}

	void onArchive(List<ModelMember> archiving) {
		this.owners.keySet().retainAll(archiving);
		archiving.forEach((each) -> this.owners.putIfAbsent(each, this.world.nanoTime()));
	}

	void onAdviceToForce(SimulatedReplica replica) {
		require(!isRefused(replica), "forcing is advised although a peer is alive");
		// The model lacks the votes by which a first leader can go on after a crash.
		require(this.volumeLost
				|| this.world.clusterOf(replica).stream().allMatch((each) -> each.log == null || each.log.index() == 1),
				"forcing is advised although all members have their data");
	}

	void onForce(SimulatedReplica replica, boolean again) {
		require(again || !isRefused(replica), "a cluster is forced although a peer is alive");
		onRestore();
	}

	private boolean isRefused(SimulatedReplica replica) {
		return this.world.replicas.stream().anyMatch((each) -> replica.reaches(each) && each.secret != replica.secret);
	}

	void onRestore() {
		this.risked = this.acknowledged;
		this.volumeLost = true;
	}

	void onAction(SimulatedReplica replica, StartAction action) {
		if (action instanceof StartAction.SetAside) {
			this.volumeLost = true;
			BigInteger kept = replica.applied.andNot(this.risked);
			require(this.world.leaders().anyMatch((each) -> replica.reaches(each.replica) && has(each, kept)),
					"data is set aside although the cluster lacks its writes");
		}
	}

	void onAdmission(ModelMember member, boolean forced) {
		ModelEntry own = member.last();
		if (forced) {
			require(own.position().revision() > this.highestRevision, "a forced cluster gives out revisions again");
			this.risked = this.acknowledged;
		}
		Collection<ModelEntry> timelines = this.world.location.timelines.values();
		if (!this.world.location.reachable || timelines.isEmpty()) {
			return;
		}
		require(timelines.stream().anyMatch((each) -> has(member, each.writes()) || isDiscarded(each.history())),
				"a server serves less than its backup has");
		long longAgo = this.world.nanoTime() - SimulatedLocation.RESPONSE_TIME.toNanos();
		require(timelines.stream().anyMatch((each) -> each.logId() == own.logId()) || this.owners.entrySet()
			.stream()
			.noneMatch((each) -> each.getValue() < longAgo && each.getKey().leads()
					&& !this.world.clusterOf(member.replica).contains(each.getKey().replica)),
				"a newcomer takes the location of an owner that runs");
	}

	/**
	 * Whether a member has all of some writes that were acknowledged and not discarded.
	 */
	private boolean has(ModelMember member, BigInteger writes) {
		BigInteger missing = writes.and(this.acknowledged).andNot(member.last().writes());
		return IntStream.range(0, missing.bitLength())
			.filter(missing::testBit)
			.allMatch((number) -> isDiscarded(requireNonNull(this.histories.get(number))));
	}

	private boolean isDiscarded(EpochHistory history) {
		return this.world.discarded.stream().anyMatch(history::hasBranch);
	}

	static void require(boolean holds, String violation) {
		if (!holds) {
			throw new AssertionError(violation);
		}
	}

}
