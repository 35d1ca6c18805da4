package dev.kvserver.raft.internal.autopilot;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Holds the configuration of a simulated cluster, and changes it as the messages of the
 * replicas advise. It knows nothing else.
 */
final class SimulatedOperator {

	static final String LIVING_OWNER = "Another server or cluster is running";

	private static final Pattern FORCE = Pattern.compile("set 'kv.cluster.force-new-cluster=(\\w+)'");

	private static final Pattern NEWER = Pattern.compile("lacks data that is on (\\w+)");

	private static final Pattern BY_HAND = Pattern.compile("[Rr]estore (\\w+ )*by hand");

	/** All branches that the operator has named. They stay in the configuration. */
	final List<String> discarded = new ArrayList<>();

	private final ClusterSimulation world;

	private final List<SimulatedReplica> replicas;

	int size;

	@Nullable String forced;

	/** The value of {@code restore-from}. */
	@Nullable Path snapshot;

	SimulatedOperator(ClusterSimulation world, List<SimulatedReplica> replicas) {
		this.world = world;
		this.replicas = replicas;
		this.size = (replicas.size() > 3 && world.random.nextBoolean()) ? 3 : replicas.size();
	}

	/** Starts a replica with the current configuration. The new process can crash. */
	void restart(SimulatedReplica replica) {
		replica.kill();
		if (this.world.random.nextInt(8) == 0) {
			replica.disk.crashAt(this.world.random.nextInt(1, 30));
		}
		start(replica);
	}

	void start(SimulatedReplica replica) {
		Map<String, List<String>> voters = new TreeMap<>();
		Map<String, List<String>> spares = new TreeMap<>();
		this.replicas
			.forEach((each) -> ((voters.size() < this.size) ? voters : spares).put(each.name, List.of(each.url)));
		replica.start(
				PeerOptions.builder(voters)
					.autopilot(AutopilotOptions.builder().spares(spares).forcedMember(this.forced).build())
					.build(),
				StoreOptions.builder()
					.discardedBranches(this.discarded)
					.restore((this.snapshot != null) ? RestoreOptions.of(this.snapshot) : null));
	}

	void restartAll() {
		this.replicas.forEach(this::restart);
	}

	void force(String name) {
		this.world.trace("the operator forces " + name);
		this.forced = name;
		boolean all = this.world.random.nextBoolean();
		this.replicas.stream().filter((each) -> all || each.name.equals(name)).forEach(this::restart);
	}

	void followAdvice(SimulatedReplica replica) {
		String log = replica.isUp() ? String.join(". ", replica.status().warnings()) : "";
		List<String> branches = EpochHistory.BRANCH.matcher(log).results().map(MatchResult::group).toList();
		Matcher force = FORCE.matcher(log);
		Matcher newer = NEWER.matcher(log);
		this.world.trace(replica.name + " says: " + log);
		if (log.contains(LIVING_OWNER)) {
			restartAll();
		}
		else if (log.contains("move the data directories of all members away") && this.world.random.nextInt(3) == 0) {
			this.world.trace("the operator continues with the backup");
			this.world.rules.volumeLost = true;
			this.forced = null;
			this.snapshot = null;
			this.replicas.forEach(SimulatedReplica::wipe);
			restartAll();
		}
		else if (log.contains("'etcd data snapshot'")) {
			this.world.trace("the operator restores the data of " + replica.name);
			this.forced = null;
			this.snapshot = this.world.location.saveSnapshot(requireNonNull(replica.log));
			this.world.rules.volumeLost = true;
			this.replicas.forEach(SimulatedReplica::wipe);
			restartAll();
		}
		else if (!branches.isEmpty() && Collections.disjoint(branches, this.discarded)) {
			this.discarded.add(this.world.any(branches));
			this.world.trace("the operator discards " + this.discarded);
			SimulatedLocation location = this.world.location;
			if (location.restorable()
				.stream()
				.anyMatch((each) -> log.contains(each) && !location.timelines().contains(each))) {
				this.world.rules.onDiscardOfDamagedTimeline();
			}
			restartAll();
		}
		else if (log.contains("Remove it") || log.contains("remove the option")) {
			this.forced = null;
			restartAll();
		}
		else if (newer.find()) {
			this.world.trace("the operator gives up the data of " + newer.group(1));
			this.world.rules.volumeLost = true;
			this.replicas.stream().filter((each) -> each.name.equals(newer.group(1))).forEach(SimulatedReplica::wipe);
		}
		else if (force.find()) {
			this.world.rules.onAdviceToForce(replica);
			force(force.group(1));
		}
		else if (BY_HAND.matcher(log).find()) {
			restoreByHand();
		}
	}

	private void restoreByHand() {
		SimulatedLocation location = this.world.location;
		if (location.isReadable() && !location.restorable().isEmpty()) {
			this.world.trace("the operator restores by hand");
			this.snapshot = location.restoreByHand(this.world.any(location.restorable()));
			this.world.rules.onRestoreByHand(location.file(this.snapshot));
			restartAll();
		}
	}

}
