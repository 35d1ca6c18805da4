package dev.kvserver.conformance.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Clusters of processes that suffer random {@link Fault faults} while clients use all
 * members. A majority that could work must serve during each fault, and no member's
 * revision may go back. The histories must be linearizable, which the checker of etcd's
 * robustness tests confirms if it was built ({@link EtcdChecker}).
 * <p>
 * By default, there is one short fault. With {@code -Dkv.faults.clusters}, that many
 * clusters suffer each kind of fault once; they have three and five members in turn.
 * {@code -Dkv.faults=KILL,KILL,HUNG_DISK} names other faults for each cluster.
 * {@code -Dkv.seed} repeats the choices of a run, but not its timing.
 */
@Tag("faults")
class ClusterFaultsTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(ClusterFaultsTests.class);

	private static final int CLUSTERS = Integer.getInteger("kv.faults.clusters", 0);

	private static final String NAMED_FAULTS = System.getProperty("kv.faults", "");

	private static final long SEED = Long.getLong("kv.seed", System.nanoTime());

	private static final int CLOCK_JUMPS = 8;

	private static final int SECOND_FAULT_DELAY_MILLIS = 500;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	static IntStream clusters() {
		return IntStream.range(0, Math.max(1, CLUSTERS));
	}

	@ParameterizedTest
	@MethodSource("clusters")
	void historyIsLinearizable(int cluster) throws IOException {
		Dice dice = new Dice(SEED + cluster);
		verify((cluster % 2 == 0) ? 3 : 5, dice, faults(dice));
	}

	/** Leases must not expire early, either. */
	@Test
	void historyIsLinearizableWhileClocksJump() throws IOException {
		assumeTrue(MemberProcess.canMoveClock());
		verify(3, new Dice(SEED), Collections.nCopies((CLUSTERS > 0) ? CLOCK_JUMPS : 1, Fault.CLOCK_JUMP));
	}

	private static List<Fault> faults(Dice dice) {
		if (!NAMED_FAULTS.isEmpty()) {
			return Stream.of(NAMED_FAULTS.split(",", -1)).map(Fault::valueOf).toList();
		}
		List<Fault> rest = new ArrayList<>(EnumSet.complementOf(EnumSet.of(Fault.CLOCK_JUMP)));
		if (CLUSTERS == 0) {
			rest.removeAll(Fault.LONG);
			return List.of(dice.pick(rest));
		}
		List<Fault> shuffled = new ArrayList<>();
		while (!rest.isEmpty()) {
			shuffled.add(rest.remove(dice.below(rest.size())));
		}
		return shuffled;
	}

	private void verify(int members, Dice dice, List<Fault> faults) throws IOException {
		LOGGER.info("{} members with -Dkv.seed={} suffer {}", members, SEED, faults);
		try (PeerNetwork network = PeerNetwork.open(members);
				ProcessCluster<MemberProcess> cluster = new ProcessCluster<>(members, network::newMember)) {
			if (faults.contains(Fault.CLOCK_JUMP)) {
				cluster.all().forEach((member) -> cluster.member(member).moveClock(Duration.ofHours(member)));
			}
			if (faults.contains(Fault.HUNG_DISK)) {
				cluster.all().forEach((member) -> cluster.member(member).allowHungDisk());
			}
			FaultRounds rounds = new FaultRounds(cluster, dice);
			rounds.verify(faults, (fault) -> inject(fault, cluster, network, dice, rounds), this.directory);
			if (faults.contains(Fault.CLOCK_JUMP)) {
				// The library only deletes its shared memory then.
				cluster.all().forEach((member) -> cluster.member(member).terminate());
			}
		}
	}

	private static void inject(Fault fault, ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice dice,
			FaultRounds rounds) {
		CompletableFuture<Void> second = CompletableFuture.completedFuture(null);
		if (!Fault.NETWORK_FAULTS.contains(fault) && dice.chance(50)) {
			Dice choices = new Dice(dice.below(1 << 30));
			second = ProcessCluster.inBackground(() -> disturbNetwork(cluster, network, choices));
		}
		// The second fault may leave no majority, but it ends by itself.
		fault.run(cluster, network, dice, rounds::meanwhile);
		second.join();
	}

	private static void disturbNetwork(ProcessCluster<MemberProcess> cluster, PeerNetwork network, Dice choices) {
		Waiting.pause(Duration.ofMillis(choices.below(SECOND_FAULT_DELAY_MILLIS)));
		Fault fault = choices.pick(Fault.NETWORK_FAULTS);
		LOGGER.info("{} meanwhile", fault);
		fault.run(cluster, network, choices, () -> FaultRounds.pause(choices));
	}

}
