package dev.kvserver.raft.internal.autopilot;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.server.backup.EpochHistory;
import dev.kvserver.server.report.KvClusterStatus;

import static java.util.Objects.requireNonNull;

/**
 * One run of a cluster with autopilot on one thread: random faults under writes, and then
 * a calm in which an operator does what the replicas advise. A second cluster of one
 * member can start on the same backup location. The seed determines everything.
 */
final class ClusterSimulation implements Clock {

	private static final Instant BEGIN = Instant.parse("2027-01-01T00:00:00Z");

	private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(5);

	private static final Pattern FORCE = Pattern.compile("set 'kv.cluster.force-new-cluster=(\\w+)'");

	private static final int ADVICE_MAX = 12;

	private static final int ROUNDS_MAX = 60;

	final SplittableRandom random;

	final List<SimulatedReplica> replicas = new ArrayList<>();

	final SimulatedLocation location;

	final HistoryRules rules = new HistoryRules(this);

	/** All branches that the operator has named. They stay in the configuration. */
	final List<String> discarded = new ArrayList<>();

	private final List<SimulatedReplica> production;

	private final SimulatedReplica staging = new SimulatedReplica(this, "staging", -1);

	private final Map<SimulatedReplica, Runnable> oldVolumes = new HashMap<>();

	private final List<String> trace = new ArrayList<>();

	private final Shape shape;

	private int size = 3;

	private @Nullable String forced;

	private long nanos;

	private int writes;

	ClusterSimulation(long seed, Shape shape) {
		this.shape = shape;
		this.random = new SplittableRandom(seed);
		this.location = new SimulatedLocation(this, this.random.nextBoolean() || shape == Shape.NO_VOLUMES);
		this.production = IntStream.rangeClosed(1, (this.random.nextInt(5) == 0 && shape != Shape.TWO_REPLICAS) ? 5 : 3)
			.mapToObj((number) -> new SimulatedReplica(this, "m" + number, 0))
			.toList();
		this.replicas.addAll(this.production);
		this.replicas.add(this.staging);
	}

	/** Returns the reason why the cluster is not complete at the end, or nothing. */
	String run() {
		try {
			if (this.shape != Shape.VOLUMES) {
				operate();
			}
			heal();
			rounds(5);
			this.production.forEach((each) -> this.oldVolumes.put(each, each.copyVolume()));
			for (int faults = this.random.nextInt(3, 12); faults > 0; faults--) {
				Fault fault = any(List.of(Fault.values()));
				SimulatedReplica replica = any(this.production);
				trace(fault + " " + replica.name);
				inject(fault, replica);
				rounds(this.random.nextInt(4) * this.random.nextInt(4));
			}
			return settle();
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError(ex + "\n" + String.join("\n", this.trace), ex);
		}
	}

	/** Rolling updates and a kill of each pod must need no decision, and lose nothing. */
	private void operate() {
		// Without crashes, after which the model of a first leader cannot go on.
		this.production.forEach((each) -> each.start(this.production, this.size, null, List.of()));
		await("a cluster", this::isComplete);
		int applications = (this.shape == Shape.TWO_REPLICAS) ? 2 : this.production.size();
		for (int updates = this.random.nextInt(1, 4); updates > 0; updates--) {
			for (int ordinal = applications - 1; ordinal >= 0; ordinal--) {
				replaceUntilReady(this.production.get(ordinal));
			}
		}
		this.production.forEach(this::replaceUntilReady);
		await("a complete cluster", this::isComplete);
		this.rules.requireAllWrites();
		if (this.shape == Shape.NO_VOLUMES && this.random.nextBoolean()) {
			rounds(1);
			List<ModelEntry> archived = List.copyOf(this.location.timelines.values());
			this.production.forEach(this::deletePod);
			await("a restored cluster", this::isComplete);
			this.rules.requireWrites(archived.get(0).writes());
		}
	}

	/** The new pod can be late, can crash, and can be deleted again while it joins. */
	private void replaceUntilReady(SimulatedReplica replica) {
		do {
			deletePod(replica);
			rounds(this.random.nextInt(3));
			restart(replica);
			rounds(this.random.nextInt(4));
		}
		while (this.random.nextInt(4) == 0);
		await("the readiness of " + replica.name, replica::isReady);
	}

	private void deletePod(SimulatedReplica replica) {
		trace("the pod " + replica.name + " is deleted");
		replica.kill();
		if (this.shape == Shape.NO_VOLUMES) {
			this.rules.volumeLost = true;
			replica.wipe();
		}
	}

	private void await(String state, BooleanSupplier condition) {
		for (int round = 0; !condition.getAsBoolean(); round++) {
			HistoryRules.require(round < ROUNDS_MAX, "the operator has waited in vain for " + state);
			heal();
			rounds(1);
		}
	}

	private void inject(Fault fault, SimulatedReplica replica) {
		switch (fault) {
			case STOP -> deletePod(replica);
			case RESTART -> restart(replica);
			case CRASH -> replica.disk.crashAt(replica.disk.calls() + this.random.nextInt(1, 20));
			case COPY_VOLUME -> this.oldVolumes.put(replica, replica.copyVolume());
			case LOSE_VOLUME -> loseVolumes(List.of(replica));
			case LOSE_OTHER_VOLUMES ->
				loseVolumes(this.production.stream().filter((each) -> !each.equals(replica)).toList());
			case LOSE_ALL_VOLUMES -> loseVolumes(this.production);
			case PARTITION -> replica.network = this.random.nextInt(1, 3);
			case OTHER_SECRET -> {
				replica.secret = 1;
				restart(replica);
			}
			case RESIZE -> {
				this.size = 1 + 2 * this.random.nextInt((this.production.size() + 1) / 2);
				for (SimulatedReplica each : this.production) {
					restart(each);
					rounds(2);
				}
			}
			case RASH_FORCE -> {
				inject(any(List.of(Fault.PARTITION, Fault.OTHER_SECRET, Fault.STOP)), replica);
				force(replica.name);
				rounds(6);
			}
			case LOCATION -> this.location.reachable = !this.location.reachable;
			case SECOND_CLUSTER -> {
				this.staging.wipe();
				this.staging.start(List.of(this.staging), 1, null, List.of());
			}
			case ADVICE -> followAdvice(replica);
			case HEAL -> heal();
		}
	}

	private void loseVolumes(List<SimulatedReplica> losers) {
		this.rules.volumeLost = true;
		boolean old = this.random.nextBoolean() && this.shape != Shape.NO_VOLUMES;
		trace(old ? "by old copies" : "by empty ones");
		losers.forEach(old ? (each) -> requireNonNull(this.oldVolumes.get(each)).run() : SimulatedReplica::wipe);
		losers.forEach(this::restart);
	}

	private void restart(SimulatedReplica replica) {
		replica.kill();
		if (this.random.nextInt(8) == 0) {
			replica.disk.crashAt(this.random.nextInt(1, 30));
		}
		replica.start(this.production, this.size, this.forced, this.discarded);
	}

	private void force(String name) {
		trace("the operator forces " + name);
		this.forced = name;
		boolean all = this.random.nextBoolean();
		this.production.stream().filter((each) -> all || each.name.equals(name)).forEach(this::restart);
	}

	private void heal() {
		this.location.reachable = true;
		for (SimulatedReplica replica : this.production) {
			replica.network = 0;
			if (!replica.isUp() || replica.secret != 0) {
				replica.secret = 0;
				restart(replica);
			}
		}
	}

	private void followAdvice(SimulatedReplica replica) {
		String log = replica.isUp() ? String.join(". ", replica.status().warnings()) : "";
		List<String> branches = EpochHistory.BRANCH.matcher(log).results().map(MatchResult::group).toList();
		Matcher force = FORCE.matcher(log);
		trace(replica.name + " says: " + log);
		if (!branches.isEmpty() && Collections.disjoint(branches, this.discarded)) {
			this.discarded.add(any(branches));
			trace("the operator discards " + this.discarded);
			this.production.forEach(this::restart);
		}
		else if (log.contains("Remove it") || log.contains("remove the option")) {
			this.forced = null;
			this.production.forEach(this::restart);
		}
		else if (force.find()) {
			this.rules.onAdviceToForce(replica);
			force(force.group(1));
		}
	}

	private String settle() {
		trace("the faults end");
		this.staging.kill();
		for (int advice = 0; advice < ADVICE_MAX; advice++) {
			for (int round = 0; round < 10; round++) {
				heal();
				rounds(2);
				if (isComplete()) {
					return "";
				}
			}
			followAdvice(this.production.get(advice % this.production.size()));
		}
		String reason = this.production.stream()
			.filter(SimulatedReplica::isUp)
			.flatMap((each) -> each.status().warnings().stream())
			.distinct()
			.collect(Collectors.joining(". "));
		HistoryRules.require(!reason.isEmpty(), "the cluster is not complete, and states no reason");
		return reason;
	}

	private boolean isComplete() {
		return leaders().count() == 1 && this.production.stream().allMatch((each) -> {
			KvClusterStatus status = each.isUp() ? each.status() : null;
			return status != null && status.complete() && !status.decisionNeeded()
					&& status.members().size() == this.size;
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
			this.rules.onArchive(leaders().filter(this.location::archive).toList());
			for (ModelMember leader : leaders().toList()) {
				int number = this.writes++;
				if (this.random.nextBoolean() && leader.commit((entry) -> entry.write(number))) {
					this.rules.onWrite(number, leader.last());
				}
			}
		}
	}

	/** Returns the leaders that serve. */
	Stream<ModelMember> leaders() {
		return this.replicas.stream()
			.map((each) -> each.member)
			.filter(Objects::nonNull)
			.filter((each) -> each.leads() && each.serving);
	}

	List<SimulatedReplica> clusterOf(SimulatedReplica replica) {
		return replica.equals(this.staging) ? List.of(this.staging) : this.production;
	}

	private <T> T any(List<T> choices) {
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

	/** No two events have the same time of day. */
	@Override
	public Instant now() {
		this.nanos += TimeUnit.MILLISECONDS.toNanos(1);
		return BEGIN.plusNanos(this.nanos);
	}

	/** How the cluster is deployed. */
	enum Shape {

		/** Three or five replicas with volumes. */
		VOLUMES,

		/** A pod only keeps its data when its container restarts. There are backups. */
		NO_VOLUMES,

		/** Two replicas, and a third voter that their rolling updates leave running. */
		TWO_REPLICAS

	}

	private enum Fault {

		STOP, RESTART, CRASH, COPY_VOLUME, LOSE_VOLUME, LOSE_OTHER_VOLUMES, LOSE_ALL_VOLUMES, PARTITION, OTHER_SECRET,
		RESIZE, RASH_FORCE, LOCATION, SECOND_CLUSTER, ADVICE, HEAL

	}

}
