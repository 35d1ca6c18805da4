package dev.kvserver.spring.boot.internal.job;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Daily;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Unscheduled;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** How long the right of a turn lasts, and which calls share it. */
class TurnOwnershipTests extends JobInstances {

	private static final String SHORT_HAND_OVER = "kv.leader.hand-over-timeout=1ms";

	/** Is waited for without regard to interruptions, like a JDBC statement. */
	private final CompletableFuture<Void> statement = new CompletableFuture<>();

	@AfterEach
	void endStatement() {
		this.statement.complete(null);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void stoppedRunnerKeepsItsCandidacyUntilTheMethodReturns(boolean leads) {
		if (!leads) {
			start("web", Unscheduled.class);
		}
		this.work.action = this.statement::join;
		Instance blue = start("blue", Daily.class, SHORT_HAND_OVER);
		CompletableFuture<Void> running = blue.beginTurn();
		Instance green = start("green", Daily.class);
		blue.context.stop();
		assertThat(green.jobs().list().getFirst().runner()).isEqualTo("blue");
		this.statement.complete(null);
		running.join();
		await().until(() -> "green".equals(green.jobs().list().getFirst().runner()));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void candidacyIsLeftToExpireIfTheApplicationClosesFirst(boolean leads) {
		if (!leads) {
			start("web", Unscheduled.class);
		}
		this.work.action = this.statement::join;
		Instance blue = start("blue", Daily.class, SHORT_HAND_OVER, "kv.leader.time-to-live=1h");
		CompletableFuture<Void> running = blue.beginTurn();
		Instance green = start("green", Daily.class);
		blue.context.close();
		assertThat(green.jobs().list().getFirst().runner()).isEqualTo("blue");
		assertThat(running).isNotDone();
	}

	@Test
	void asynchronousCallHasTheRightOfItsTurnEvenAfterThatHasEnded() {
		Instance worker = startFollower();
		Mailer mailer = worker.context.getBean(Mailer.class);
		CompletableFuture<CompletableFuture<String>> sent = new CompletableFuture<>();
		CountDownLatch turnEnded = new CountDownLatch(1);
		this.work.action = () -> sent.complete(mailer.sendLater(turnEnded, mailer));
		advance("1h", worker);
		turnEnded.countDown();
		assertThat(sent.join().join()).isEqualTo("sent");
		assertThat(mailer.sendLater(turnEnded, mailer).join()).isNull();
	}

	@Test
	void methodThatIsSkippedOnAnotherThreadIsNamedOnce(CapturedOutput output) {
		Instance worker = startFollower();
		Mailer mailer = worker.context.getBean(Mailer.class);
		assertThat(mailer.send()).isNull();
		assertThat(output).doesNotContain("is skipped");
		this.work.action = () -> {
			KvOwnership ownership = requireNonNull(worker.leadership().leadership("shop"));
			assertThat(CompletableFuture.supplyAsync(mailer::send, Thread::startVirtualThread).join()).isNull();
			assertThat(CompletableFuture.supplyAsync(ownership::isHeld, Thread::startVirtualThread).join()).isTrue();
		};
		advance("1h", worker);
		advance("1h", worker);
		worker.awaitRuns("worker", "worker");
		assertThat(output.getAll().lines().filter((line) -> line.contains("is skipped"))).singleElement()
			.asString()
			.contains("Mailer.send is skipped", "@Async", "KvLeadership.leadership(role)");
	}

	private Instance startFollower() {
		start("web", Unscheduled.class);
		Instance worker = new Instance("worker");
		worker.context.registerBean("jobs", Hourly.class, step("worker"));
		worker.context.registerBean(Mailer.class);
		worker.context.refresh();
		return worker.awaitLead();
	}

	@Test
	void classThatCallsItsOwnJobIsToldToRequestATurn() {
		Instance refused = new Instance("refused");
		refused.context.registerBean("invoices", SelfCalling.class);
		assertThatException().isThrownBy(refused.context::refresh)
			.withStackTraceContaining("KvJobs.run(\"invoices.send\")")
			.satisfies((ex) -> assertThat(ex.getMessage()).doesNotContain("@Lazy"));
		Instance blue = new Instance("blue");
		blue.context.registerBean("invoices", Requesting.class);
		blue.context.refresh();
		assertThat(blue.outcomeOf(blue.context.getBean(Requesting.class).sendNow())).isEqualTo(KvJobOutcome.SUCCEEDED);
	}

	static class Mailer {

		@KvLeaderOnly
		String send() {
			return "sent";
		}

		@Async
		@KvLeaderOnly
		CompletableFuture<String> sendLater(CountDownLatch start, Mailer proxy) {
			await().until(() -> start.getCount() == 0);
			return CompletableFuture.completedFuture(proxy.send());
		}

	}

	static class SelfCalling {

		@KvLeaderOnly
		@Scheduled(cron = "0 0 2 * * *")
		void send() {
		}

		void sendNow() {
			send();
		}

	}

	static class Requesting {

		private final KvJobs jobs;

		Requesting(KvJobs jobs) {
			this.jobs = jobs;
		}

		@KvLeaderOnly
		@Scheduled(cron = "0 0 2 * * *")
		void send() {
		}

		CompletableFuture<KvJobOutcome> sendNow() {
			return this.jobs.run("invoices.send");
		}

	}

}
