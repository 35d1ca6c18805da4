package dev.kvserver.raft.internal.autopilot;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.server.report.KvClusterStatus;

import static java.util.Objects.requireNonNull;

/**
 * One run of a cluster with autopilot on one thread: random faults under writes, and then
 * a calm. A second cluster of one member, with the same token, can start on the same
 * backup location. The seed determines everything.
 * <p>
 * A third of the runs only have faults that lose no disk. They must end in a complete
 * cluster with all writes, without an operator. In the others, an operator does what the
 * replicas advise.
 * <p>
 * The simulation is in this module since only its tests have both Raft and the backups.
 */
final class ClusterSimulation implements Clock {

	private static final Instant BEGIN = Instant.parse("2027-01-01T00:00:00Z");

	private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final List<Duration> CLOCK_ERRORS = List.of(Duration.ZERO, Duration.ofMinutes(2),
			Duration.ofMinutes(-2), Duration.ofDays(30), Duration.ofDays(-30));

	private static final int MAX_ADVICE = 12;

	final SplittableRandom random;

	final List<SimulatedReplica> replicas = new ArrayList<>();

	final SimulatedLocation location;

	final SimulatedOperator operator;

	final HistoryRules rules = new HistoryRules(this);

	private final List<SimulatedReplica> production;

	private final SimulatedReplica staging;

	private final Map<SimulatedReplica, Runnable> oldVolumes = new HashMap<>();

	private final List<String> trace = new ArrayList<>();

	/**
	 * Whether no disk is lost, and nobody gives a command or writes to the second
	 * cluster.
	 */
	private final boolean harmless;

	/** The chance of a write in each round. */
	private final double load;

	private boolean secondCluster;

	private @Nullable Path oldSnapshot;

	private long nanos;

	private int writes;

	ClusterSimulation(long seed) {
		this.random = new SplittableRandom(seed);
		this.harmless = this.random.nextInt(3) == 0;
		this.load = any(List.of(0.05, 0.5, 0.5));
		this.location = new SimulatedLocation(this, this.random.nextInt(3) != 0);
		this.production = IntStream.rangeClosed(1, (this.random.nextInt(4) == 0) ? 5 : 3)
			.mapToObj((number) -> new SimulatedReplica(this, "m" + number, 0))
			.toList();
		this.staging = new SimulatedReplica(this, "staging", -1);
		this.operator = new SimulatedOperator(this, this.production);
		this.replicas.addAll(this.production);
		this.replicas.add(this.staging);
	}

	/** Throws an {@link AssertionError} with the trace if a rule is broken. */
	void run() {
		try {
			if (this.harmless) {
				// Without crashes, after which the model of a first leader cannot go on.
				this.production.forEach(this.operator::start);
				HistoryRules.require(calm(), "no cluster has formed");
			}
			heal();
			rounds(5);
			this.production.forEach((each) -> this.oldVolumes.put(each, each.copyVolume()));
			for (int faults = this.random.nextInt(3, 12); faults > 0; faults--) {
				SimulatedReplica replica = any(this.production);
				if (this.harmless || this.random.nextBoolean()) {
					disturb(any(List.of(Disturbance.values())), replica);
				}
				else {
					damage(any(List.of(Damage.values())), replica);
				}
				rounds(this.random.nextInt(4) * this.random.nextInt(4));
			}
			settle();
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError(ex + "\n" + String.join("\n", this.trace), ex);
		}
	}

	private void disturb(Disturbance fault, SimulatedReplica replica) {
		trace(fault + " " + replica.name);
		switch (fault) {
			case KILL -> replica.kill();
			case STOP -> replica.stop();
			case STOP_ALL -> this.production.forEach(SimulatedReplica::stop);
			case RESTART -> this.operator.restart(replica);
			case CRASH -> replica.disk.crashAt(replica.disk.calls() + this.random.nextInt(1, 20));
			case PARTITION -> replica.network = this.random.nextInt(1, 3);
			case OTHER_SECRET -> {
				replica.secret = 1;
				this.operator.restart(replica);
			}
			case RESIZE -> {
				this.operator.size = 1 + 2 * this.random.nextInt((this.production.size() + 1) / 2);
				for (SimulatedReplica each : this.production) {
					this.operator.restart(each);
					rounds(2);
				}
			}
			case CHANGE_ADDRESSES -> {
				(this.random.nextBoolean() ? this.production : List.of(replica)).forEach(SimulatedReplica::move);
				this.operator.restartAll();
			}
			case CLOCK -> {
				this.rules.clockJumped = true;
				any(this.replicas).clockError = any(CLOCK_ERRORS);
			}
			case LOCATION -> {
				this.location.access = any(List.of(SimulatedLocation.Access.values()));
				trace("the access is " + this.location.access);
			}
			case LOSE_MANIFEST -> {
				if (!this.location.timelines().isEmpty()) {
					this.location.loseManifest(any(this.location.timelines()));
				}
			}
			case SECOND_CLUSTER -> startSecondCluster();
			case BLUE_GREEN -> {
				startSecondCluster();
				rounds(this.random.nextInt(6));
				this.production.forEach(SimulatedReplica::stop);
				if (this.random.nextBoolean()) {
					startSecondCluster();
				}
				rounds(this.random.nextInt(12));
				this.staging.stop();
			}
			case SAVE -> {
				this.oldVolumes.put(replica, replica.copyVolume());
				leaders().findFirst().ifPresent((each) -> this.oldSnapshot = this.location.saveSnapshot(each.last()));
			}
			case RESTORE_FROM -> {
				this.operator.snapshot = this.oldSnapshot;
				this.operator.restartAll();
			}
			case HEAL -> heal();
		}
	}

	private void damage(Damage fault, SimulatedReplica replica) {
		trace(fault + " " + replica.name);
		switch (fault) {
			case LOSE_VOLUME -> loseVolumes(List.of(replica));
			case LOSE_OTHER_VOLUMES ->
				loseVolumes(this.production.stream().filter((each) -> !each.equals(replica)).toList());
			case LOSE_ALL_VOLUMES -> loseVolumes(this.production);
			case RESTORE_SNAPSHOT -> {
				disturb(Disturbance.SAVE, replica);
				rounds(this.random.nextInt(4));
				disturb(Disturbance.RESTORE_FROM, replica);
				loseVolumes(this.production);
			}
			case RASH_FORCE -> {
				disturb(any(List.of(Disturbance.PARTITION, Disturbance.OTHER_SECRET, Disturbance.KILL)), replica);
				this.operator.force(replica.name);
				rounds(6);
			}
			case FORCE_OUTDATED -> {
				replica.kill();
				rounds(this.random.nextInt(4));
				SimulatedReplica survivor = any(this.production);
				loseVolumes(this.production.stream()
					.filter((each) -> !each.equals(replica) && !each.equals(survivor))
					.toList());
				this.operator.force(replica.name);
				rounds(6);
			}
			case ADVICE -> this.operator.followAdvice(replica);
		}
	}

	private void startSecondCluster() {
		this.secondCluster = true;
		this.staging.wipe();
		new SimulatedOperator(this, List.of(this.staging)).start(this.staging);
	}

	private void loseVolumes(List<SimulatedReplica> losers) {
		this.rules.volumeLost = true;
		boolean old = this.random.nextBoolean();
		trace(old ? "by old copies" : "by empty ones");
		losers.forEach(old ? (each) -> requireNonNull(this.oldVolumes.get(each)).run() : SimulatedReplica::wipe);
		losers.forEach(this.operator::restart);
	}

	private void heal() {
		this.location.access = SimulatedLocation.Access.FULL;
		for (SimulatedReplica replica : this.production) {
			replica.network = 0;
			if (!replica.isUp() || replica.secret != 0) {
				replica.secret = 0;
				this.operator.restart(replica);
			}
		}
	}

	private void settle() {
		trace("the faults end");
		this.staging.kill();
		if (this.harmless) {
			// A server that has seen the second cluster own the location needs a restart.
			if (this.secondCluster && !calm() && this.production.stream().anyMatch((each) -> each.sawOwner)) {
				this.operator.restartAll();
			}
			HistoryRules.require(calm(), "the cluster needs an operator although no disk was lost: " + reason());
			this.rules.requireAllWrites();
			return;
		}
		for (int advice = 0; advice < MAX_ADVICE; advice++) {
			if (calm()) {
				return;
			}
			this.operator.followAdvice(this.production.get(advice % this.production.size()));
		}
		HistoryRules.require(hasNamelessMemberAtFormerAddress(), "the advice does not lead to a cluster: " + reason());
	}

	/** A known limit: a first member that has never run is only known by its address. */
	private boolean hasNamelessMemberAtFormerAddress() {
		List<String> urls = this.production.stream().map((each) -> each.url).toList();
		return this.production.stream()
			.flatMap((each) -> (each.log != null) ? each.log.members().stream() : Stream.empty())
			.anyMatch((each) -> !MemberLists.hasRun(each) && !urls.containsAll(each.getPeerURLsList()));
	}

	/** Returns whether the cluster becomes complete without further faults. */
	private boolean calm() {
		for (int round = 0; round < (this.harmless ? 30 : 10); round++) {
			heal();
			rounds(2);
			if (isComplete()) {
				return true;
			}
		}
		return false;
	}

	private String reason() {
		return this.production.stream()
			.filter(SimulatedReplica::isUp)
			.flatMap((each) -> each.status().warnings().stream())
			.distinct()
			.collect(Collectors.joining(". "));
	}

	private boolean isComplete() {
		return leaders().count() == 1 && this.production.stream().allMatch((each) -> {
			KvClusterStatus status = each.isUp() ? each.status() : null;
			return status != null && status.complete() && !status.decisionNeeded()
					&& status.members().size() == this.operator.size;
		});
	}

	private void rounds(int count) {
		for (int round = 0; round < count; round++) {
			this.nanos += ROUND_NANOS;
			int first = this.random.nextInt(this.replicas.size());
			for (int i = 0; i < this.replicas.size(); i++) {
				SimulatedReplica replica = this.replicas.get((first + i) % this.replicas.size());
				replica.run(replica::step);
			}
			this.rules.onArchive(members().filter(ModelMember::backUp).toList());
			for (ModelMember leader : leaders().toList()) {
				if (this.random.nextDouble() < this.load && !(this.harmless && leader.replica.equals(this.staging))) {
					int number = this.writes++;
					if (leader.commit((entry) -> entry.write(number))) {
						trace(leader.replica.name + " acknowledges the write " + number);
						this.rules.onWrite(number, leader);
					}
				}
			}
		}
	}

	private Stream<ModelMember> members() {
		return this.replicas.stream().map((each) -> each.member).filter(Objects::nonNull);
	}

	/** Returns the leaders that serve. */
	Stream<ModelMember> leaders() {
		return members().filter((each) -> each.leads() && each.serving);
	}

	boolean hasSecondCluster() {
		return this.secondCluster;
	}

	boolean isProduction(SimulatedReplica replica) {
		return !replica.equals(this.staging);
	}

	List<SimulatedReplica> clusterOf(SimulatedReplica replica) {
		return isProduction(replica) ? this.production : List.of(this.staging);
	}

	<T> T any(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

	void trace(String event) {
		this.trace.add(this.nanos / ROUND_NANOS + " " + event);
	}

	List<String> trace() {
		return this.trace;
	}

	@Override
	public long nanoTime() {
		return this.nanos;
	}

	/** Returns the true time. No two events have the same one. */
	@Override
	public Instant now() {
		this.nanos += TimeUnit.MILLISECONDS.toNanos(1);
		return BEGIN.plusNanos(this.nanos);
	}

	/** The faults that lose no disk. */
	private enum Disturbance {

		KILL, STOP, STOP_ALL, RESTART, CRASH, PARTITION, OTHER_SECRET, RESIZE, CHANGE_ADDRESSES, CLOCK, LOCATION,
		LOSE_MANIFEST, SECOND_CLUSTER, BLUE_GREEN, SAVE, RESTORE_FROM, HEAL

	}

	/** The faults that can need an operator, or are made by one. */
	private enum Damage {

		LOSE_VOLUME, LOSE_OTHER_VOLUMES, LOSE_ALL_VOLUMES, RESTORE_SNAPSHOT, RASH_FORCE, FORCE_OUTDATED, ADVICE

	}

}
