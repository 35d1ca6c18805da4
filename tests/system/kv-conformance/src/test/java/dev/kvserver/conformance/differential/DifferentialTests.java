package dev.kvserver.conformance.differential;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.conformance.cluster.DatabaseFault;
import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.cluster.ProxiedPostgres;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.history.History.Feature;
import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Random histories on a real etcd and on the candidate. Set {@code -Dkv.seed} to repeat a
 * run, {@code -Dkv.steps} for longer ones, and {@code -Dkv.candidate=etcd} to compare two
 * real etcds.
 */
class DifferentialTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(DifferentialTests.class);

	private static final int STEPS = Integer.getInteger("kv.steps", 10_000);

	private static final int STEPS_PER_FAULT = STEPS / 50;

	private static final int MAX_HISTORIES = 3;

	private long seed = Long.getLong("kv.seed", System.nanoTime());

	/**
	 * If a history crashes the reference, it cannot be compared, and another one is used.
	 * The log contains its seed, since this is a bug of etcd.
	 */
	@Tag("real-etcd")
	@ParameterizedTest(name = "durable: {0}")
	@ValueSource(booleans = { true, false })
	void candidateAnswersAsEtcdDoes(boolean durable) {
		compareWith(() -> Candidates.start(durable), STEPS);
	}

	@Tag("more-clients")
	@Test
	void springsServerAnswersAsEtcdDoes() {
		compareWith(() -> Candidates.startOnSpringsServer(false), STEPS / 3);
	}

	@Tag("more-clients")
	@Test
	void restartedApplicationAnswersAsEtcdDoes(@TempDir Path directory) {
		compare((run) -> {
			Path data = directory.resolve(Long.toString(this.seed));
			return compareWithRestarts(run, 1, () -> StoreOptions.builder().dataDirectory(data).build());
		});
	}

	@Tag("database")
	@Test
	void restartedApplicationsOnADatabaseAnswerAsEtcdDoes() {
		compare((run) -> {
			try (Postgres postgres = Postgres.create("fsync=off"); HikariDataSource pool = new HikariDataSource()) {
				pool.setJdbcUrl(postgres.url(postgres.createDatabase()));
				pool.setUsername(DatabaseServer.USER);
				pool.setPassword(DatabaseServer.PASSWORD);
				return compareWithRestarts(run, 2,
						() -> StoreOptions.builder().database(JdbcDatabase.builder(pool).build()).build());
			}
		});
	}

	private Map<String, Integer> compareWithRestarts(DifferentialRun run, int instances, Supplier<StoreOptions> store) {
		try (RestartedApplication application = new RestartedApplication(run, instances, store)) {
			return withOutput(() -> application.run(new Dice(this.seed), STEPS / 5), application::toString);
		}
	}

	private void compareWith(Supplier<ServerUnderTest> started, int steps) {
		compare((run) -> {
			try (ServerUnderTest candidate = started.get(); Connection right = new Connection(candidate.port())) {
				return withOutput(() -> run.run(List.of(right), steps), () -> String.join("\n", candidate.output()));
			}
		});
	}

	/**
	 * The history goes on during each fault, on the instances that it leaves, and none of
	 * them may be noticed. See {@link DatabaseFault} for longer runs.
	 */
	@Tag("database")
	@ParameterizedTest(name = "{0} instances behind PgBouncer")
	@MethodSource("dev.kvserver.conformance.cluster.DatabaseFault#pooledInstances")
	void instancesOnADatabaseAnswerAsEtcdDoes(int pooled) {
		compare((run) -> {
			try (ProxiedPostgres database = new ProxiedPostgres(pooled);
					ProcessCluster<CommandProcess> cluster = new ProcessCluster<>(3, database::newInstance)) {
				return withOutput(() -> runDuringFaults(run, cluster, database), cluster::output);
			}
		});
	}

	private Map<String, Integer> runDuringFaults(DifferentialRun run, ProcessCluster<CommandProcess> cluster,
			ProxiedPostgres database) {
		Dice dice = new Dice(this.seed);
		cluster.startAll();
		for (DatabaseFault fault : DatabaseFault.shuffled(dice)) {
			LOGGER.info("{}", fault);
			fault.run(cluster, database, dice,
					(serving) -> run.run(serving.stream().map(cluster::connection).toList(), STEPS_PER_FAULT));
			cluster.awaitReads();
		}
		return run.run(cluster.all().stream().map(cluster::connection).toList(), STEPS_PER_FAULT);
	}

	private void compare(Function<DifferentialRun, Map<String, Integer>> candidate) {
		int histories = 1;
		while (!areEqual(candidate)) {
			assertThat(histories++).as("histories that ended the reference").isLessThan(MAX_HISTORIES);
			this.seed++;
		}
	}

	private boolean areEqual(Function<DifferentialRun, Map<String, Integer>> candidate) {
		LOGGER.info("Seed {} (-Dkv.seed={})", this.seed, this.seed);
		try (EtcdProcess reference = EtcdProcess.startFast(EtcdBinary.reference());
				Connection left = new Connection(reference.port())) {
			try {
				Map<String, Integer> counts = candidate.apply(new DifferentialRun(left, this.seed, features()));
				LOGGER.info("{} and the candidate are equal: {}", reference.name(), counts);
				assertThat(counts).isNotEmpty();
				return true;
			}
			catch (AssertionError ex) {
				String output = String.join("\n", reference.output());
				if (!output.contains("\"level\":\"fatal\"") && !output.contains("\npanic: ")) {
					throw ex;
				}
				LOGGER.warn("The reference has ended by itself. The end of its output:\n{}", output, ex);
				return false;
			}
		}
	}

	private <T> T withOutput(Supplier<T> run, Supplier<String> output) {
		try {
			return run.get();
		}
		catch (AssertionError | RuntimeException ex) {
			AssertionError withSeed = new AssertionError("With seed " + this.seed + ": " + ex.getMessage()
					+ "\nend of the candidate's output:\n" + output.get());
			withSeed.setStackTrace(ex.getStackTrace());
			throw withSeed;
		}
	}

	private static Set<Feature> features() {
		String without = System.getProperty("kv.without", "");
		Set<Feature> features = EnumSet.allOf(Feature.class);
		features.removeIf((feature) -> without.contains(feature.name()));
		return features;
	}

}
