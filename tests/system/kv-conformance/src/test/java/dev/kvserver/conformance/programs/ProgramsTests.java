package dev.kvserver.conformance.programs;

import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.cluster.ProxiedPostgres;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.Waiting;

import static org.assertj.core.api.Assertions.assertThat;

/** Patroni, Vault and CoreDNS share two instances of the command on one PostgreSQL. */
@Tag("programs")
class ProgramsTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(ProgramsTests.class);

	/** A lease that is no longer renewed after a fault ends within this time. */
	private static final Duration LONGER_THAN_LEASES = Duration.ofSeconds(25);

	/** A process that connects to all instances, in the output of {@code ss}. */
	private static final Pattern GRPC_CLIENT = Pattern.compile("\"(vault|coredns|etcdctl)\",pid=\\d+");

	/** Two nodes of Vault, CoreDNS, and the etcdctl that renews the lease of a record. */
	private static final int GRPC_CLIENT_COUNT = 4;

	@Test
	void programsWorkThroughFailuresOfTheInstancesAndOfTheDatabase() {
		try (ProxiedPostgres database = new ProxiedPostgres(0);
				ProcessCluster<CommandProcess> instances = new ProcessCluster<>(2, database::newInstance);
				Program patroni = new PatroniProgram(instances.endpoints());
				Program vault = new VaultProgram(instances.endpoints());
				Program coreDns = new CoreDnsProgram(instances.endpoints())) {
			List<Program> programs = List.of(patroni, vault, coreDns);
			try {
				start(instances, programs);
				killEachInstance(instances, programs);
				restartDatabase(database.postgres(), programs);
				stopDatabaseForLong(database.postgres(), instances, programs);
				killHolders(instances, programs);
			}
			catch (AssertionError | RuntimeException ex) {
				String logs = programs.stream().map(Program::output).collect(Collectors.joining("\n\n"));
				throw new AssertionError(ex + instances.output() + logs, ex);
			}
		}
	}

	/** The second instance is not yet in the member list when the programs start. */
	private static void start(ProcessCluster<?> instances, List<Program> programs) {
		instances.start(List.of(0));
		programs.forEach(Program::start);
		startAndAwaitClients(instances, 1);
		verifyService("The start", programs);
	}

	/** Each one is the leader, and has the streams of the programs, when it dies. */
	private static void killEachInstance(ProcessCluster<?> instances, List<Program> programs) {
		for (int instance : instances.all()) {
			instances.kill(instance);
			verifyUndisturbed("The kill of instance " + instance, programs);
			startAndAwaitClients(instances, instance);
		}
	}

	/**
	 * A gRPC client waits longer after each refused connection. Until it tries again, it
	 * cannot fail over to the instance that has started.
	 */
	private static void startAndAwaitClients(ProcessCluster<?> instances, int instance) {
		instances.start(List.of(instance));
		String endpoint = instances.endpoints().get(instance);
		Waiting.await("the clients of " + endpoint)
			.pollInterval(Duration.ofMillis(500))
			.untilAsserted(() -> assertThat(grpcClientsOf(endpoint)).hasSize(GRPC_CLIENT_COUNT));
	}

	private static List<String> grpcClientsOf(String endpoint) {
		String sockets = CommandLine.run(List.of("ss", "-tnp", "state", "established", "dst", endpoint), "").output();
		return GRPC_CLIENT.matcher(sockets).results().map(MatchResult::group).distinct().toList();
	}

	private static void restartDatabase(Postgres postgres, List<Program> programs) {
		postgres.crash();
		postgres.start();
		verifyUndisturbed("The restart of the database", programs);
	}

	private static void stopDatabaseForLong(Postgres postgres, ProcessCluster<?> instances, List<Program> programs) {
		postgres.crash();
		Waiting.pause(LONGER_THAN_LEASES);
		programs.forEach(Program::awaitOutage);
		postgres.start();
		instances.awaitReads();
		// Until the abandoned leases have ended, a lock can change hands more than once.
		Waiting.pause(LONGER_THAN_LEASES);
		programs.forEach(Program::awaitRecovery);
		verifyService("The long outage of the database", programs);
	}

	/** The leader dies with them, so the other instance has to expire their leases. */
	private static void killHolders(ProcessCluster<?> instances, List<Program> programs) {
		programs.forEach(Program::killHolder);
		instances.kill(instances.leader());
		programs.forEach(Program::awaitExpiry);
		verifyService("The kill of the holders", programs);
	}

	private static void verifyUndisturbed(String step, List<Program> programs) {
		Waiting.pause(LONGER_THAN_LEASES);
		programs.forEach(Program::verifyLeaseWasKept);
		verifyService(step, programs);
	}

	private static void verifyService(String step, List<Program> programs) {
		programs.forEach(Program::verifyService);
		LOGGER.info("{} has passed", step);
	}

}
