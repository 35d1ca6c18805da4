package dev.kvserver.conformance.cluster;

import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.CommandProcess;

/**
 * The load and the checks of {@link ClusterFaultsTests} on three processes of the command
 * that share a PostgreSQL, and suffer each short {@link DatabaseFault}. With
 * {@code -Dkv.faults.clusters}, that many clusters suffer all faults.
 */
@Tag("database")
class DatabaseFaultsTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(DatabaseFaultsTests.class);

	@ParameterizedTest(name = "{0} instances behind PgBouncer")
	@MethodSource("dev.kvserver.conformance.cluster.DatabaseFault#pooledInstances")
	void historyIsLinearizable(int pooled, @TempDir Path directory) {
		long seed = Long.getLong("kv.seed", System.nanoTime());
		LOGGER.info("Seed {} (-Dkv.seed={})", seed, seed);
		Dice dice = new Dice(seed);
		try (ProxiedPostgres database = new ProxiedPostgres(pooled);
				ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(3, database::newInstance)) {
			FaultRounds rounds = new FaultRounds(cluster, dice);
			rounds.verify(DatabaseFault.shuffled(dice),
					(fault) -> fault.run(cluster, database, dice, (serving) -> rounds.meanwhile()), directory);
		}
	}

}
