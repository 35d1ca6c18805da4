package dev.kvserver.conformance.programs;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.conformance.cluster.ProcessCluster;
import dev.kvserver.conformance.cluster.ProxiedPostgres;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.Waiting;

/** Patroni, Vault and CoreDNS share two instances of the command on one PostgreSQL. */
@Tag("programs")
class ProgramsTests {

	private static final Logger LOGGER = LoggerFactory.getLogger(ProgramsTests.class);

	/** A lease that is no longer renewed after a fault ends within this time. */
	private static final Duration LONGER_THAN_LEASES = Duration.ofSeconds(25);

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
		instances.start(List.of(1));
		verifyService("The start", programs);
	}

	/** Each one is the leader, and has the streams of the programs, when it dies. */
	private static void killEachInstance(ProcessCluster<?> instances, List<Program> programs) {
		for (int instance : instances.all()) {
			instances.kill(instance);
			verifyUndisturbed("The kill of instance " + instance, programs);
			instances.start(List.of(instance));
		}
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
