package dev.kvserver.conformance.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.MemberProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Clusters of three processes that are partitioned, killed, suspended and replaced at
 * random while clients use all members. The histories must be linearizable, which the
 * checker of etcd's robustness tests confirms if it was built ({@link EtcdChecker}).
 * {@code -Dkv.faults.rounds} sets the number of faults, {@code -Dkv.seed} repeats the
 * choices of a run, but not its timing.
 */
class ClusterFaultsTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(ClusterFaultsTests.class);

	private static final int ROUNDS = Integer.getInteger("kv.faults.rounds", 1);

	/** Short histories are checked faster, and new clusters are a case of their own. */
	private static final int ROUNDS_PER_CLUSTER = 20;

	private static final int ROUNDS_WITH_CLOCKS = Math.min(ROUNDS, ROUNDS_PER_CLUSTER);

	@Test
	void historyIsLinearizable(@TempDir Path directory) throws IOException {
		Set<Fault> faults = EnumSet.complementOf(EnumSet.of(Fault.CLOCK_JUMP));
		verify(directory, List.copyOf(faults), ROUNDS);
	}

	/** Leases must not expire early, either. */
	@Test
	void historyIsLinearizableWhileClocksJump(@TempDir Path directory) throws IOException {
		assumeTrue(MemberProcess.canMoveClock());
		verify(directory, List.of(Fault.CLOCK_JUMP), ROUNDS_WITH_CLOCKS);
	}

	private static void verify(Path directory, List<Fault> faults, int rounds) throws IOException {
		long seed = Long.getLong("kv.seed", System.nanoTime());
		LOGGER.info("Seed {} (-Dkv.seed={})", seed, seed);
		Dice dice = new Dice(seed);
		Map<String, Integer> counts = new TreeMap<>();
		int operations = 0;
		for (int round = 0; round < rounds; round += ROUNDS_PER_CLUSTER) {
			try (FaultRounds cluster = new FaultRounds(dice, faults, counts)) {
				try {
					RecordedHistory history = cluster.run(Math.min(ROUNDS_PER_CLUSTER, rounds - round));
					history.verify();
					EtcdChecker.verifyIfBuilt(Files.createDirectory(directory.resolve("report" + round)), history);
					operations += history.operations().size();
					LOGGER.info("{} operations are linearizable during {}{}", operations, counts,
							EtcdChecker.isBuilt() ? ", as etcd's checker confirms" : "");
				}
				catch (AssertionError | RuntimeException ex) {
					throw new AssertionError(
							"With seed " + seed + " after " + counts + ": " + ex.getMessage() + cluster.output(), ex);
				}
			}
		}
	}

}
