package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.google.protobuf.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import dev.kvserver.jdbc.internal.log.SimulatedClients.Holder;
import dev.kvserver.jdbc.internal.log.SimulatedDatabase.Condition;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Single faults at chosen moments, without other calls that could hide their effects. The
 * simulated clients check each answer. All times are simulated milliseconds.
 */
class DatabaseLoopTests {

	private final Logger logger = (Logger) LoggerFactory.getLogger("dev.kvserver");

	private final Level usual = this.logger.getLevel();

	private final DatabaseSimulation run = DatabaseSimulation.empty();

	private final SimulatedDatabase database = this.run.database();

	private final SimulatedInstance leader = this.run.add();

	private final SimulatedInstance follower = this.run.add();

	@BeforeEach
	void start() {
		this.logger.setLevel(Level.OFF);
		this.follower.pause(500);
		this.run.pass(2_000);
		assertThat(this.leader.leadingTerm()).isPositive();
	}

	@AfterEach
	void stop() {
		this.logger.setLevel(this.usual);
		this.run.close();
	}

	@Test
	void idleInstancesKeepTheirLeaderWithOneRowPerSecondEach() {
		long term = this.leader.leadingTerm();
		int rows = this.database.durableRows();
		int statements = this.database.statements();
		this.run.pass(10_000);
		assertThat(this.leader.leadingTerm()).isEqualTo(term);
		assertThat(this.database.durableRows() - rows).isBetween(16, 20);
		assertThat(this.database.statements() - statements).isLessThan(250);
	}

	@Test
	void callersThatComeBackOneAfterAnotherShareARound() {
		SimulatedClients clients = this.run.clients();
		this.follower.setRoundTrip(8);
		clients.put(this.follower);
		clients.put(this.follower);
		awaitAcknowledgement();
		clients.put(this.follower);
		this.run.pass(1);
		clients.put(this.follower);
		long acknowledged = awaitAcknowledgement();
		this.run.pass(100);
		assertThat(clients.acknowledgedMillis()).isEqualTo(acknowledged);
	}

	private long awaitAcknowledgement() {
		SimulatedClients clients = this.run.clients();
		long before = clients.acknowledgedMillis();
		this.run.expect("a write", 100, () -> clients.acknowledgedMillis() > before, () -> this.run.pass(1));
		return clients.acknowledgedMillis();
	}

	@Test
	void instanceWithALockWaiterSeesAWriteBeforeItsUsualPoll() {
		for (int i = 0; i < 20; i++) {
			setLockWaiters(1);
			this.run.pass(i);
			write(this.leader);
			long revision = engineOf(this.leader).view().revision();
			this.run.expect("the poll", 10, () -> engineOf(this.follower).view().revision() == revision,
					() -> this.run.pass(1));
			setLockWaiters(0);
		}
	}

	@ParameterizedTest
	@CsvSource({ "10, 0", "5000, 1" })
	void pollsSlowDownWhenAWaitHasEndedOrIsLong(int waitMillis, int remainingWaiters) {
		this.run.pass(5_000);
		int idle = statementsIn(2_000);
		setLockWaiters(2);
		this.run.pass(waitMillis);
		setLockWaiters(remainingWaiters);
		assertThat(statementsIn(2_000)).isLessThanOrEqualTo(idle + 2);
	}

	@Test
	void lockWaiterDoesNotShortenThePausesDuringAnOutage() {
		this.database.set(Condition.DOWN);
		this.run.pass(5_000);
		int usual = statementsIn(2_000);
		setLockWaiters(1);
		assertThat(statementsIn(2_000)).isLessThanOrEqualTo(usual + 2);
	}

	@Test
	void readsWaitForNoPollAndOnlyTheFirstAfterAForeignWriteTakesACommit() {
		// So no heartbeat is due.
		write(this.follower);
		write(this.leader);
		int rows = this.database.durableRows();
		for (int i = 0; i < 5; i++) {
			AtomicBoolean answered = new AtomicBoolean();
			this.run.clients().readAll(this.follower, () -> answered.set(true));
			this.run.expect("a read", 15, answered::get, () -> this.run.pass(1));
			assertThat(this.database.durableRows()).isEqualTo(rows + 1);
		}
	}

	@Test
	void followerLearnsTheTimeToLiveFromTheLeader() {
		Holder holder = this.run.grant(10);
		this.run.pass(2_000);
		assertThat(reportedSeconds(this.follower, holder)).isEqualTo(7);
	}

	@Test
	void leaseThatAnOutageHasProlongedReportsItsGrantedTime() {
		Holder holder = this.run.grant(10);
		timeLost(holder, Condition.DOWN, 30_000);
		write(this.follower);
		assertThat(reportedSeconds(this.leader, holder)).isEqualTo(10);
		assertThat(reportedSeconds(this.follower, holder)).isEqualTo(10);
		assertThat(holder.remainingMillis(engineOf(this.leader))).isGreaterThan(11_000);
	}

	@Test
	void stallOfABusyLeaderTakesHalfASecondFromALease() {
		Holder holder = this.run.grant(10);
		writePages(3);
		assertThat(timeLost(holder, Condition.HANGING, 2_000)).isBetween(450L, 550L);
	}

	/** A full database answers polls, so the leader only notices it at its heartbeat. */
	@ParameterizedTest
	@CsvSource({ "DOWN, 3000", "FULL, 1600" })
	void shortFailureTakesLessThanHalfASecondFromALease(Condition fault, int millis) {
		Holder holder = this.run.grant(10);
		write(this.leader);
		assertThat(timeLost(holder, fault, millis)).isLessThan(500);
	}

	@Test
	void outageStartsTheTimeOfALeaseAgainInANewTerm() {
		long term = this.leader.leadingTerm();
		Holder holder = this.run.grant(3);
		assertThat(timeLost(holder, Condition.DOWN, 6_000)).isNegative();
		this.run.expect("a new term", 300, () -> this.leader.leadingTerm() > term);
		this.run.expect("the end of the lease", 7_000, holder::hasEnded);
	}

	@Test
	void causeOfAnOutageIsNamedUntilItEnds() {
		this.database.set(Condition.FULL);
		this.run.pass(1_500);
		assertThat(engineOf(this.leader).consensus().outage()).contains("no space left");
		this.database.set(Condition.HEALTHY);
		write(this.leader);
		assertThat(engineOf(this.leader).consensus().outage()).doesNotContain("no space left");
	}

	@Test
	void waitAfterAFailoverEndsNoLeaseWhoseRenewalsItHoldsBack() {
		SimulatedInstance silent = this.run.add();
		this.run.pass(100);
		Holder holder = this.run.grant(3);
		this.run.repeat(250, () -> holder.keepAlive(this.follower));
		silent.kill();
		// So the wait of the leader ends first.
		this.follower.pause(700);
		this.database.failOver();
		long before = this.run.clients().acknowledgedMillis();
		this.run.pass(5_900);
		assertThat(this.run.clients().acknowledgedMillis()).isEqualTo(before);
		this.run.pass(6_000);
		assertThat(holder.hasEnded()).isFalse();
	}

	@Test
	void failoverRepeatsNoRevisionThatOnlyAnInstanceWithALongReplayKnows() {
		writePages(6);
		this.leader.pause(500);
		this.run.pass(100);
		int replicated = this.database.durableRows();
		write(this.follower);
		long lost = engineOf(this.follower).view().revision();
		this.follower.setRoundTrip(800);
		this.database.restore(replicated);
		this.database.failOver();
		write(this.leader);
		assertThat(this.follower.engine()).as("the engine that is still loading").isNull();
		assertThat(engineOf(this.leader).view().revision()).isGreaterThan(lost);
	}

	@Test
	void restoreThatBreaksNoConnectionRepeatsNoRevision() {
		int backup = this.database.durableRows();
		write(this.leader);
		this.run.pass(200);
		long lost = engineOf(this.leader).view().revision();
		this.database.restore(backup);
		this.run.pass(500);
		write(this.leader);
		assertThat(engineOf(this.leader).view().revision()).isGreaterThan(lost);
	}

	/** The instance reads two pages, and joins with its third round trip. */
	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void startThatARestoreInterruptsIsRepeated(int roundTrips) {
		int backup = this.database.durableRows();
		writePages(1);
		SimulatedInstance starting = this.run.add();
		starting.setRoundTrip(400);
		this.run.pass(400L * roundTrips);
		this.database.restore(backup);
		this.run.expect("the start", 3_000, () -> starting.engine() != null);
		assertThat(this.database.isDurable(engineOf(starting).consensus().position())).isTrue();
		assertThat(engineOf(this.leader).consensus().build(starting.id())).as("the listed build").isNotNull();
	}

	@Test
	void leaderThatLoadsTheStoreAgainBeginsANewTerm() {
		long term = this.leader.leadingTerm();
		this.leader.reload();
		this.run.expect("a new term", 500, () -> this.leader.leadingTerm() > term);
	}

	/** Returns how much less time a lease has left when the leader can write again. */
	private long timeLost(Holder holder, Condition fault, int millis) {
		long before = holder.remainingMillis(engineOf(this.leader));
		this.database.set(fault);
		this.run.pass(millis);
		this.database.set(Condition.HEALTHY);
		write(this.leader);
		return before - holder.remainingMillis(engineOf(this.leader));
	}

	private long reportedSeconds(SimulatedInstance instance, Holder holder) {
		LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(holder.id()).build();
		CompletableFuture<Message> answer = new CompletableFuture<>();
		instance.call((engine) -> engine.consensus()
			.callLeader(LeaderCall.TIME_TO_LIVE, request,
					Completion.of(answer::complete, answer::completeExceptionally)));
		this.run.expect("the answer", 300, answer::isDone);
		return ((LeaseTimeToLiveResponse) answer.join()).getTTL();
	}

	private void setLockWaiters(int count) {
		this.follower.call((engine) -> engine.consensus().setLockWaiters(count));
	}

	private int statementsIn(int millis) {
		int before = this.database.statements();
		this.run.pass(millis);
		return this.database.statements() - before;
	}

	private void writePages(int pages) {
		for (int i = 0; i < pages * SimulatedDatabase.PAGE_ROWS; i++) {
			write(this.leader);
		}
	}

	private void write(SimulatedInstance instance) {
		SimulatedClients clients = this.run.clients();
		long before = clients.acknowledgedMillis();
		clients.put(instance);
		this.run.expect("a write", 7_000, () -> clients.acknowledgedMillis() > before, () -> this.run.pass(5));
	}

	private static SimulatedEngine engineOf(SimulatedInstance instance) {
		return requireNonNull(instance.engine());
	}

}
