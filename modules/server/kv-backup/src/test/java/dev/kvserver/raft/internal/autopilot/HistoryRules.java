package dev.kvserver.raft.internal.autopilot;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import dev.kvserver.backup.internal.SteppedBackups;
import dev.kvserver.server.internal.shared.backup.EpochHistory;

import static java.util.Objects.requireNonNull;

/**
 * The invariants of a {@link ClusterSimulation}. They count the writes of clients
 * themselves, and do not rely on an {@link EpochHistory} or a manifest.
 * <p>
 * A step never excuses itself: it is checked against all copies that it can reach. Only
 * the operator gives up writes, so a force excuses no later step.
 */
final class HistoryRules {

	private final ClusterSimulation world;

	private BigInteger acknowledged = BigInteger.ZERO;

	/** The writes that a restore could not get, or that the operator has left out. */
	private BigInteger replaced = BigInteger.ZERO;

	/** The writes of which the location has ever been told. */
	private BigInteger uploaded = BigInteger.ZERO;

	/** What {@link #uploaded} was from each time on. */
	private final NavigableMap<Long, BigInteger> uploadedByNanos = new TreeMap<>(
			Map.of(Long.MIN_VALUE, BigInteger.ZERO));

	/** The histories that have made or imported each write. The operator names these. */
	private final ListMultimap<Integer, EpochHistory> histories = ArrayListMultimap.create();

	/** Whether a cluster has begun with a snapshot that has no history. */
	private boolean imported;

	private long highestRevision;

	/** Since when each leader has been able to answer probes without a break. */
	private final Map<ModelMember, Long> owners = new HashMap<>();

	/** When each replica has last written to the location. */
	private final Map<SimulatedReplica, Long> uploads = new HashMap<>();

	/** Whether a volume was wiped, replaced or given up. */
	boolean volumeLost;

	/** Whether a clock was wrong by more than a few seconds. */
	boolean clockJumped;

	HistoryRules(ClusterSimulation world) {
		this.world = world;
	}

	void onWrite(int number, ModelMember leader) {
		ModelEntry entry = leader.last();
		this.acknowledged = this.acknowledged.setBit(number);
		this.histories.put(number, entry.history());
		// Nothing can know the revisions of a second cluster that has no timeline.
		if (this.world.isProduction(leader.replica) || !leader.timeline().isEmpty()) {
			this.highestRevision = Math.max(this.highestRevision, entry.position().revision());
		}
	}

	void onImport(ModelEntry entry) {
		this.imported |= entry.beginning().isRecoveryDue();
		numbers(entry.writes()).forEach((number) -> this.histories.put(number, entry.history()));
	}

	void requireAllWrites() {
		require(this.world.leaders().anyMatch((each) -> has(each.last().writes(), this.acknowledged)),
				"the cluster has lost writes");
	}

	void onUpload(SimulatedReplica writer) {
		this.uploaded = this.uploaded.or(requireNonNull(writer.log).writes());
		this.uploadedByNanos.put(this.world.nanoTime(), this.uploaded);
		this.uploads.put(writer, this.world.nanoTime());
	}

	void onArchive(List<ModelMember> archiving) {
		this.owners.keySet().retainAll(archiving);
		archiving.forEach((each) -> this.owners.putIfAbsent(each, this.world.nanoTime()));
	}

	/** A leader whose round has succeeded has archived all writes, or says why not. */
	void onRound(ModelMember leader, SteppedBackups backups) {
		require(!backups.conflict().isEmpty()
				|| (!backups.timeline().isEmpty() && (!this.world.location.restorable().contains(backups.timeline())
						|| has(this.world.location.stored(backups.timeline()), leader.last().writes()))),
				"writes are not archived, and no problem is reported");
		require(backups.conflict().isEmpty() || this.volumeLost || this.world.hasSecondCluster(),
				"a cluster takes its own timeline for that of another one");
	}

	/** Called for a member that has stopped in order, and has reported no error. */
	void onStop(ModelMember member) {
		SimulatedLocation location = this.world.location;
		require(member.last().writes().signum() == 0 || location.restorable()
			.stream()
			.anyMatch((each) -> has(location.stored(each), member.last().writes())),
				"an orderly stop leaves writes that cannot be restored");
	}

	void onAdviceToForce(SimulatedReplica replica) {
		require(!isRefused(replica), "forcing is advised although a peer is alive");
		// The model lacks the votes by which a first leader can go on after a crash.
		require(this.volumeLost
				|| this.world.clusterOf(replica).stream().allMatch((each) -> each.log == null || each.log.index() == 1),
				"forcing is advised although all members have their data");
	}

	/** Called when a replica begins to force a cluster, or continues with that. */
	void onForce(SimulatedReplica replica, boolean again) {
		BigInteger own = requireNonNull(replica.log).writes();
		if (!again) {
			require(!isRefused(replica), "a cluster is forced although a peer is alive");
			// The data of a cluster with another id is never replaced.
			requireWritesOfPeers(replica, own, (peer) -> peer.clusterId() == replica.clusterId(), "a force");
			// A decision uses the reading of the round before. What was archived since
			// then
			// is found before the member serves, which onAdmission checks.
			BigInteger unread = this.uploaded
				.andNot(requireNonNull(this.uploadedByNanos.floorEntry(replica.previousStepNanos)).getValue());
			requireWritesOfBackup(own.or(unread), "a force loses writes that the backup has");
		}
		this.volumeLost = true;
	}

	private boolean isRefused(SimulatedReplica replica) {
		return this.world.replicas.stream().anyMatch((each) -> replica.reaches(each) && each.secret != replica.secret);
	}

	/** Called when a replica restores the newest backup by itself. */
	void onRestore(SimulatedReplica replica, SimulatedLocation.SnapshotFile file) {
		SimulatedLocation location = this.world.location;
		requireWritesOfPeers(replica, file.writes(), (peer) -> true, "a restore");
		require(location.restorable()
			.stream()
			.filter(location.timelines()::contains)
			.allMatch((each) -> has(file.writes(), location.stored(each).andNot(this.replaced))),
				"a restore loses writes that the backup has");
		require(this.clockJumped || file.revision() > this.highestRevision, "a restore gives out revisions again");
		onRestoreByHand(file);
	}

	/** Such a timeline stands for all at the location, and its name is in no history. */
	void onDiscardOfDamagedTimeline() {
		this.replaced = this.replaced.or(this.uploaded);
	}

	void onRestoreByHand(SimulatedLocation.SnapshotFile file) {
		this.replaced = this.replaced.or(this.uploaded.andNot(file.writes()));
		this.volumeLost = true;
	}

	private void requireWritesOfPeers(SimulatedReplica replica, BigInteger own, Predicate<SimulatedReplica> affected,
			String step) {
		peers(replica).filter(affected)
			.forEach((peer) -> require(has(own, peer.writes().andNot(this.replaced)),
					step + " loses writes that " + peer.name + " has"));
	}

	private Stream<SimulatedReplica> peers(SimulatedReplica replica) {
		return this.world.clusterOf(replica).stream().filter(replica::reaches);
	}

	/** Of timelines that have diverged or were written side by side, one is enough. */
	private void requireWritesOfBackup(BigInteger own, String violation) {
		SimulatedLocation location = this.world.location;
		List<String> timelines = location.timelines();
		require(!location.isReadable() || timelines.isEmpty()
				|| timelines.stream()
					.filter((each) -> has(own, proven(each)))
					.anyMatch((each) -> timelines.stream()
						.allMatch((other) -> has(own, proven(other))
								|| !has(location.proven(other).writes(), proven(each))
								|| location.overlaps(each, other))),
				violation);
	}

	private BigInteger proven(String timeline) {
		return this.world.location.proven(timeline).writes().andNot(this.replaced);
	}

	void onAction(SimulatedReplica replica, StartAction action) {
		require(!replica.sawOwner || !(action instanceof StartAction.Restore), "a refusal has expired");
		if (action instanceof StartAction.SetAside) {
			this.volumeLost = true;
			BigInteger kept = replica.applied.andNot(this.replaced);
			require(this.world.leaders()
				.anyMatch((each) -> replica.reaches(each.replica) && has(each.last().writes(), kept)),
					"data is set aside although the cluster lacks its writes");
		}
		else if (action instanceof StartAction.Form) {
			require(peers(replica).noneMatch((each) -> each.secret == replica.secret && each.writes().signum() != 0),
					"a cluster is formed although a replica has writes");
		}
	}

	/** A server with data is only stopped by writes that it lacks, or a living owner. */
	void onRefusal(SimulatedReplica replica, String message) {
		if (message.contains(SimulatedOperator.LIVING_OWNER)) {
			require(replica.sawOwner || this.uploads.entrySet()
				.stream()
				.anyMatch((each) -> each.getValue() >= replica.startNanos && !each.getKey().equals(replica)),
					"a server is refused for an owner that does not run");
			replica.sawOwner = true;
		}
		else if (message.contains("The backup has writes") && replica.writes().signum() != 0) {
			// A snapshot of etcdctl has no history, so it cannot be compared with any
			// other
			// data.
			require(this.uploaded.andNot(replica.writes()).signum() != 0 || this.imported
					|| requireNonNull(replica.log).beginning().isRecoveryDue(),
					"a server is refused although it lacks no write of a client: " + message);
		}
	}

	void onAdmission(ModelMember member, boolean recovered) {
		ModelEntry own = member.last();
		SimulatedLocation location = this.world.location;
		require(!recovered || this.clockJumped || own.position().revision() > this.highestRevision,
				"a recovered cluster gives out revisions again");
		requireWritesOfBackup(own.writes(), "a server serves less than its backup has");
		if (location.timelines().stream().noneMatch((each) -> location.proven(each).logId() == own.logId())) {
			requireNoOwner(member);
		}
	}

	private void requireNoOwner(ModelMember newcomer) {
		long longAgo = this.world.nanoTime() - SteppedBackups.RESPONSE_TIME.toNanos();
		ModelEntry own = newcomer.last();
		this.owners.forEach((owner, since) -> {
			if (since < longAgo && owner.ownsTimeline()
					&& !this.world.clusterOf(newcomer.replica).contains(owner.replica)) {
				// Data may start beside an owner that has none.
				require(!own.history().isBlank() && this.world.location.proven(owner.timeline()).history().isBlank(),
						"a newcomer takes the location of an owner that runs");
			}
		});
	}

	/** Whether a copy has all of some writes that were acknowledged and not discarded. */
	private boolean has(BigInteger copy, BigInteger writes) {
		return numbers(writes.and(this.acknowledged).andNot(copy))
			.allMatch((number) -> this.histories.get(number).stream().anyMatch(this::isDiscarded));
	}

	private static IntStream numbers(BigInteger writes) {
		return IntStream.range(0, writes.bitLength()).filter(writes::testBit);
	}

	private boolean isDiscarded(EpochHistory history) {
		return this.world.operator.discarded.stream().anyMatch(history::hasBranch);
	}

	static void require(boolean holds, String violation) {
		if (!holds) {
			throw new AssertionError(violation);
		}
	}

}
