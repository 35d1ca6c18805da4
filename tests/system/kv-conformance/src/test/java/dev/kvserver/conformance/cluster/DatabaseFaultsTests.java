package dev.kvserver.conformance.cluster;

import java.nio.file.Path;
import java.util.List;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.proto.etcdserverpb.PutRequest;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The load and the checks of {@link ClusterFaultsTests} on three processes of the command
 * that share a PostgreSQL, and suffer each short {@link DatabaseFault}. With
 * {@code -Dkv.faults.clusters}, that many clusters suffer all faults. The instances
 * behind PgBouncer keep their values in a directory, so the clusters have either kind of
 * instance, or both.
 */
@Tag("database")
class DatabaseFaultsTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(DatabaseFaultsTests.class);

	@ParameterizedTest(name = "{0} instances behind PgBouncer, with a copy")
	@MethodSource("dev.kvserver.conformance.cluster.DatabaseFault#pooledInstances")
	void historyIsLinearizable(int pooled, @TempDir Path directory) {
		long seed = Long.getLong("kv.seed", System.nanoTime());
		LOGGER.info("Seed {} (-Dkv.seed={})", seed, seed);
		Dice dice = new Dice(seed);
		try (ProxiedPostgres database = new ProxiedPostgres(pooled);
				ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(3,
						(instance) -> database.newInstance(instance, instance < pooled))) {
			FaultRounds rounds = new FaultRounds(cluster, dice);
			rounds.verify(DatabaseFault.shuffled(dice),
					(fault) -> fault.run(cluster, database, dice, (serving) -> rounds.meanwhile()), directory);
		}
	}

	@Test
	void copyThatCannotBeWrittenOnlyStopsItsInstance() {
		PutRequest large = PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("large"))
			.setValue(ByteString.copyFrom(new byte[1 << 20]))
			.build();
		try (ProxiedPostgres database = new ProxiedPostgres(0);
				ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(2,
						(instance) -> database.newInstance(instance, true))) {
			cluster.startAll();
			cluster.member(0).limitFiles(1 << 20);
			await("the end of the instance").until(() -> {
				assertThat(cluster.succeeds(1, (channel) -> ProcessCluster.kv(channel).put(large))).isTrue();
				return String.join("\n", cluster.member(0).output()).contains("The process exits with code 1");
			});
			assertThat(cluster.write(1, 1 << 20)).isTrue();
			assertThat(cluster.status(1).getErrorsList()).isEmpty();
			cluster.kill(0);
			cluster.start(List.of(0));
			assertThat(cluster.write(0, 1)).isTrue();
		}
	}

}
