package dev.kvserver.jdbc.internal.log;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import dev.kvserver.jdbc.internal.log.SimulatedClients.Holder;
import dev.kvserver.jdbc.internal.log.SimulatedDatabase.Condition;
import dev.kvserver.server.Simulations;
import dev.kvserver.testing.Share;

import static org.assertj.core.api.Assertions.assertThat;

/** The protocol of the log under faults. All times are simulated milliseconds. */
class DatabaseSimulationTests {

	private static final List<Condition> OUTAGES = List.of(Condition.DOWN, Condition.HANGING, Condition.FULL,
			Condition.NO_STANDBY, Condition.LOGIN_REFUSED);

	private final Logger engine = (Logger) LoggerFactory.getLogger("dev.kvserver");

	private final Level usual = this.engine.getLevel();

	@BeforeEach
	void stopLogging() {
		this.engine.setLevel(Level.OFF);
	}

	@AfterEach
	void logAgain() {
		this.engine.setLevel(this.usual);
	}

	Share share() {
		return Share.SMALL;
	}

	/** Eight seeds in a row have each number of instances with each kind of standby. */
	private void simulate(Consumer<DatabaseSimulation> faults) {
		Simulations.run(share(), 4, (seed) -> simulate(seed, (seed + seed / 4) % 2 == 1, faults));
	}

	private void simulateWithSynchronousStandby(Consumer<DatabaseSimulation> faults) {
		Simulations.run(share(), 4, (seed) -> simulate(seed, true, faults));
	}

	private void simulateWithAsynchronousStandby(Consumer<DatabaseSimulation> faults) {
		Simulations.run(share(), 4, (seed) -> simulate(seed, false, faults));
	}

	/** Returns the number of statements. */
	private static int simulate(long seed, boolean synchronous, Consumer<DatabaseSimulation> faults) {
		try (DatabaseSimulation run = new DatabaseSimulation(seed, synchronous)) {
			run.pass(run.between(2_000, 4_000));
			faults.accept(run);
			run.recover();
			return run.database().statements();
		}
	}

	@Test
	void anyMixOfFaultsLosesNothingAndEndsNoLeaseEarly() {
		simulate(DatabaseSimulationTests::mixFaults);
	}

	@Test
	void aSeedRepeatsARun() {
		assertThat(simulate(2, true, DatabaseSimulationTests::mixFaults))
			.isEqualTo(simulate(2, true, DatabaseSimulationTests::mixFaults));
	}

	private static void mixFaults(DatabaseSimulation run) {
		Holder dead = run.grant(10);
		for (int ttl = 2; ttl < 12; ttl++) {
			Holder holder = run.grant(ttl);
			// These renewals race with the revocation.
			run.repeat(1_000L * ttl + run.between(-500, 300), () -> holder.renew(run.anyInstance()));
		}
		for (int step = 0; step < 40; step++) {
			run.<Runnable>any(List.of(() -> run.database().set(Condition.HEALTHY),
					() -> run.database().set(Condition.UNRELIABLE), () -> run.database().set(Condition.UNRELIABLE),
					() -> run.database().set(run.any(OUTAGES)), run.database()::failOver, run.database()::restart,
					() -> run.anyInstance().pause(anyLength(run)), () -> run.leader().pause(anyLength(run)),
					() -> run.anyInstance().setRoundTrip(2 + anyLength(run) / 4), () -> run.replace(run.anyInstance())))
				.run();
			run.pass(anyLength(run));
		}
		run.recover();
		run.expect("the end of a lease", 80_000, dead::hasEnded);
	}

	/** Up to 16 seconds, with each order of magnitude equally likely. */
	private static int anyLength(DatabaseSimulation run) {
		return run.between(0, 1 << run.between(6, 14));
	}

	@Test
	void writeThatTheStandbyLacksIsNeverAcknowledged() {
		simulateWithSynchronousStandby((run) -> {
			run.grantAndKeepAlive(5);
			run.database().set(Condition.NO_STANDBY);
			run.pass(run.between(2_000, 10_000));
			run.database().failOver();
		});
	}

	@Test
	void failoverRepeatsNoRevisionThatOnlyADelayedInstanceKnows() {
		simulateWithAsynchronousStandby((run) -> {
			List<SimulatedInstance> unaware = run.instances();
			SimulatedInstance delayed = run.add();
			run.pass(1_000);
			unaware.forEach((each) -> each.pause(500));
			run.pass(100);
			int replicated = run.database().durableRows();
			run.clients().put(delayed);
			run.pass(100);
			delayed.pause(run.between(1_000, 5_000));
			run.database().restore(replicated);
			run.database().failOver();
			unaware.forEach(run.clients()::put);
			run.pass(6_000);
		});
	}

	@Test
	void readOnAnInstanceThatIsPagesBehindMissesNoWrite() {
		simulateWithAsynchronousStandby((run) -> {
			SimulatedInstance writer = run.anyInstance();
			SimulatedInstance behind = run.add();
			run.pass(1_000);
			int rows = run.between(3, 5) * SimulatedDatabase.PAGE_ROWS;
			behind.pause(10L * rows + 100);
			for (int i = 0; i < rows; i++) {
				run.clients().put(writer);
				run.pass(10);
			}
			run.clients().read(behind);
			run.pass(1_000);
		});
	}

	@Test
	void leasesEndUnderADistantLeader() {
		simulate((run) -> expectProgressWithASlowLeader(run, (leader) -> {
			leader.setRoundTrip(run.between(1_100, 2_800));
			run.pass(500);
		}));
	}

	@Test
	void leasesEndUnderALeaderThatIsMostlyPaused() {
		simulate((run) -> expectProgressWithASlowLeader(run, (leader) -> {
			int pause = run.between(1_100, 2_700);
			leader.pause(pause);
			run.pass(pause + 500L);
		}));
	}

	@Test
	void leasesEndWhileTheDatabaseIsSlowForAll() {
		simulate((run) -> {
			Holder living = run.grantAndKeepAlive(15);
			Holder dead = run.grant(5);
			int roundTrip = run.between(2_500, 4_000);
			run.instances().forEach((each) -> each.setRoundTrip(roundTrip));
			run.expect("the end of a lease", 60_000, dead::hasEnded);
			assertThat(living.hasEnded()).isFalse();
		});
	}

	@Test
	void leasesEndUnderALeaderThatStallsNowAndThen() {
		simulate((run) -> expectProgressWithASlowLeader(run, (leader) -> {
			leader.pause(1_900);
			run.pass(run.between(3_500, 4_500));
		}));
	}

	@Test
	void seriesOfStallsEndsOnlyTheLeaseOfADeadHolder() {
		simulate((run) -> {
			Holder living = run.grantAndKeepAlive(run.between(2, 3));
			Holder dead = run.grant(5);
			run.anyInstance().setRoundTrip(20);
			run.expect("the end of a lease", 60_000, dead::hasEnded, () -> {
				run.database().set(Condition.HANGING);
				run.pass(run.between(1_200, 3_900));
				run.database().set(Condition.HEALTHY);
				run.pass(300);
			});
			assertThat(living.hasEnded()).isFalse();
		});
	}

	private static void expectProgressWithASlowLeader(DatabaseSimulation run, Consumer<SimulatedInstance> slowDown) {
		SimulatedInstance slow = run.leader();
		Holder living = run.grantAndKeepAlive(8);
		Holder dead = run.grant(5);
		boolean alone = run.instances().size() == 1;
		run.expect("the end of a lease", alone ? 40_000 : 12_000, dead::hasEnded, () -> slowDown.accept(slow));
		run.expect("another leader", 5_000, () -> alone || !run.leader().equals(slow), () -> slowDown.accept(slow));
		assertThat(living.hasEnded()).isFalse();
	}

	@Test
	void leaseEndsAlthoughEachLeaderIsKilledOrPausedLongBefore() {
		simulate((run) -> {
			Holder living = run.grantAndKeepAlive(10);
			Holder dead = run.grant(20);
			boolean kill = run.between(0, 1) == 0;
			run.expect("the end of a lease", 120_000, dead::hasEnded, () -> {
				if (kill) {
					run.replace(run.leader());
				}
				else {
					run.leader().pause(4_000);
				}
				run.pass(run.between((run.instances().size() == 1) ? 8_500 : 4_000, 10_000));
			});
			assertThat(living.hasEnded()).isFalse();
		});
	}

	@Test
	void leaseThatCannotBeEndedIsOverdueOnEachInstance() {
		simulate((run) -> {
			Holder dead = run.grant(5);
			run.pass(1_000);
			run.database().set(Condition.FULL);
			run.pass(40_000);
			assertThat(overdueSeconds(run)).isNotEmpty().allMatch((seconds) -> seconds > 30);
			run.recover();
			run.expect("the end of a lease", 10_000, dead::hasEnded);
			run.pass(1_000);
			assertThat(overdueSeconds(run)).containsOnly(0L);
		});
	}

	private static List<Long> overdueSeconds(DatabaseSimulation run) {
		return run.engines()
			.stream()
			.map((each) -> TimeUnit.NANOSECONDS.toSeconds(each.lessor().metrics().overdueNanos().get()))
			.toList();
	}

	@Test
	void changeOfTheLeaderDoesNotProlongALease() {
		simulate((run) -> {
			Holder dead = run.grant(20);
			run.pass(12_000);
			if (run.instances().size() > 1) {
				run.leader().pause(9_000);
			}
			run.expect("the end of a lease", 8_500, dead::hasEnded);
		});
	}

	@Test
	void outageOfAnyKindAndLengthEndsNoLease() {
		simulate((run) -> {
			Holder living = run.grantAndKeepAlive(run.between(2, 10));
			for (Condition outage : OUTAGES) {
				run.database().set(outage);
				run.pass(2L * anyLength(run));
				if (run.between(0, 2) == 0) {
					run.database().failOver();
				}
				run.recover();
				run.pass(12_000);
				assertThat(living.hasEnded()).as("ended after %s", outage).isFalse();
			}
		});
	}

	@Test
	void restoreRepeatsNoRevisionAndEndsNoLeaseEarly() {
		simulate((run) -> {
			Holder holder = run.grant(20);
			run.pass(16_000);
			int backup = run.database().durableRows();
			holder.renew(run.anyInstance());
			run.pass(2_000);
			// Answers that are on their way may be for writes that are lost.
			run.database().set(Condition.DOWN);
			run.pass(10L + anyLength(run));
			run.database().restore(backup);
			if (run.between(0, 1) == 0) {
				run.database().failOver();
			}
			run.recover();
			run.expect("the end of a lease", 35_000, holder::hasEnded);
		});
	}

	@Test
	void writesAndLeasesContinueSoonAfterRefusedLogins() {
		simulate((run) -> {
			Holder living = run.grantAndKeepAlive(3);
			Holder dead = run.grant(5);
			run.database().set(Condition.LOGIN_REFUSED);
			run.pass(35_000);
			long before = run.clients().acknowledgedMillis();
			run.database().set(Condition.HEALTHY);
			run.expect("a write", 2_000, () -> run.clients().acknowledgedMillis() > before);
			run.expect("the end of a lease", 10_000, dead::hasEnded);
			assertThat(living.hasEnded()).isFalse();
		});
	}

	@Test
	void attemptsBackOff() {
		simulate((run) -> {
			assertThat(attemptsInTheSecondMinute(run, Condition.DOWN)).isBetween(25, 60);
			assertThat(attemptsInTheSecondMinute(run, Condition.LOGIN_REFUSED)).isBetween(25, 60);
		});
	}

	private static int attemptsInTheSecondMinute(DatabaseSimulation run, Condition outage) {
		run.database().set(outage);
		run.pass(60_000);
		int before = run.database().statements();
		run.pass(60_000);
		return (run.database().statements() - before) / run.instances().size();
	}

}
