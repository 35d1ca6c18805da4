package dev.kvserver.spring.boot.internal.job;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.spring.boot.internal.actuator.KvJobsEndpoint;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Daily;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Frequent;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Reactive;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Repeatable;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Unscheduled;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.testing.KeyLayoutPage;
import dev.kvserver.testing.TcpProxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.test.system.CapturedOutput;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Running and pausing a job, from an instance that is not even a candidate. */
class KvJobsTests extends JobInstances {

	private static final String JOB = "jobs.run";

	private KvJobs web(String... properties) {
		Instance web = new Instance("web", properties);
		web.context.refresh();
		return web.jobs();
	}

	@Test
	void runGivesTheOutcomeOfTheTurn() {
		Instance worker = start("worker", Hourly.class).awaitLead();
		KvJobs jobs = web();
		assertThat(worker.outcomeOf(jobs.run(JOB))).isEqualTo(KvJobOutcome.SUCCEEDED);
		assertThat(jobs.list()).containsExactly(
				new StoredJobs.ListedJob("shop", JOB, false, "worker", this.now, KvJobOutcome.SUCCEEDED, this.now));
		this.work.action = () -> {
			throw new IllegalStateException("no paper");
		};
		assertThat(worker.outcomeOf(jobs.run(JOB))).isEqualTo(KvJobOutcome.FAILED);
		assertThat(this.work.runs).containsExactly("worker", "worker");
	}

	@Test
	void requestsDuringATurnShareTheNextOne() {
		Instance worker = start("worker", Hourly.class).awaitLead();
		this.work.mayEnd = new CountDownLatch(1);
		CompletableFuture<KvJobOutcome> first = worker.jobs().run(JOB);
		CompletableFuture<Void> running = worker.beginTurn();
		CompletableFuture<KvJobOutcome> second = worker.jobs().run(JOB);
		CompletableFuture<KvJobOutcome> third = worker.jobs().run(JOB);
		worker.runner().newAttempt().run();
		assertThat(this.work.runs).hasSize(1);
		this.work.action = () -> {
			throw new IllegalStateException("no paper");
		};
		this.work.mayEnd.countDown();
		running.join();
		assertThat(worker.outcomeOf(second)).isEqualTo(KvJobOutcome.FAILED);
		assertThat(third.join()).isEqualTo(KvJobOutcome.FAILED);
		assertThat(first.join()).isEqualTo(KvJobOutcome.SUCCEEDED);
		assertThat(this.work.runs).hasSize(2);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void requestDuringATurnHidesNoOutcome(boolean withEtcdctl, CapturedOutput output) {
		Instance worker = start("worker", Repeatable.class);
		this.work.mayEnd = new CountDownLatch(1);
		CompletableFuture<Void> running = worker.beginTurn();
		KvJobs jobs = web();
		if (withEtcdctl) {
			this.client.put(KEY, "run");
		}
		else {
			jobs.run(JOB).cancel(false);
		}
		await().until(() -> jobs.list().getFirst().outcome() == KvJobOutcome.RUNNING);
		stopDuringTheTurn(worker, running);
		Instance next = start("next", Repeatable.class);
		await().until(() -> next.runner().job().isWaiting());
		assertThat(jobs.list().getFirst().outcome()).isEqualTo(KvJobOutcome.SUCCEEDED);
		next.awaitRuns("worker", "next");
		assertThat(next.report().lastUnfinished()).isNull();
		assertThat(output).doesNotContain("did not finish");
		assertThat(this.client.getAll("leaders/%jobs/shop/%replaced/")).isEmpty();
	}

	@Test
	void requestedTurnHasItsOutcomeAlthoughAnotherRequestIsLeftBehind() {
		Instance worker = start("worker", Hourly.class).awaitLead().awaitList();
		this.work.mayEnd = new CountDownLatch(1);
		CompletableFuture<KvJobOutcome> first = web().run(JOB);
		CompletableFuture<Void> running = worker.beginTurn();
		this.client.put(KEY, "run");
		stopDuringTheTurn(worker, running);
		assertThat(first.join()).isEqualTo(KvJobOutcome.SUCCEEDED);
	}

	private void stopDuringTheTurn(Instance worker, CompletableFuture<Void> running) {
		JobRunner runner = worker.runner();
		CompletableFuture<Void> closing = CompletableFuture.runAsync(worker.context::close, Thread::startVirtualThread);
		await().until(() -> runner.claim() == null);
		this.work.mayEnd.countDown();
		CompletableFuture.allOf(running, closing).join();
	}

	@Test
	void keysAreDescribedInTheManual() throws IOException {
		Instance worker = start("worker", Hourly.class).awaitLead().awaitList();
		worker.jobs().pause(JOB);
		worker.jobs().run(JOB).cancel(false);
		await().until(() -> !this.client.getAll("leaders/%jobs/shop/%replaced/").isEmpty());
		new JobFolder(this.client, "leaders/", "shop").writeNote("other.run", this.now).join();
		KeyLayoutPage.assertDescribes("Jobs",
				this.client.getAll("leaders/%jobs/").stream().map(KvEntry::keyText).toList());
	}

	@Test
	void eachInstanceListsTheJobsOfAll() {
		Instance worker = start("worker", Daily.class);
		worker.awaitRuns("worker");
		Instance web = new Instance("web");
		web.context.refresh();
		await().untilAsserted(() -> assertThat(web.actuatorJobs()).containsExactly(worker.report()));
		assertThat(new KvJobsEndpoint(web.jobs()).jobs(null).jobs()).containsExactly(
				new KvJobsEndpoint.JobDescriptor("shop", JOB, false, "worker", this.now, "succeeded", this.now));
		assertThat(worker.actuatorJobs()).containsExactly(worker.report());
	}

	@Test
	@Tag("integration")
	void actuatorListsItsOwnJobsWhileTheStoreDoesNotRespond() {
		try (TcpProxy proxy = new TcpProxy(this.server.server().port())) {
			Instance worker = start("worker", Daily.class, "kv.client.endpoints=127.0.0.1:" + proxy.port(),
					"kv.client.request-timeout=1h", "kv.leader.time-to-live=1h");
			worker.awaitRuns("worker");
			Instance other = new Instance("other");
			other.context.registerBean("reports", Daily.class, step("other"));
			other.context.refresh();
			await().untilAsserted(() -> assertThat(worker.actuatorJobs()).extracting(JobReport::name)
				.containsExactly(JOB, "reports.run"));
			proxy.hold();
			List<JobReport> duringOutage = worker.actuatorJobs();
			proxy.release();
			assertThat(duringOutage).containsExactly(worker.report());
			worker.context.close();
		}
	}

	@Test
	void requestedTurnOfAFrequentJobOverlapsWithNoOther() {
		Instance worker = start("worker", Frequent.class);
		await().until(() -> worker.runner().claim() != null);
		this.work.mayEnd = new CountDownLatch(1);
		CompletableFuture<Void> running = worker.beginTurn();
		CompletableFuture<KvJobOutcome> outcome = worker.jobs().run(JOB);
		await().until(() -> worker.runner().job().isWaiting());
		advance("5s", worker);
		assertThat(this.work.runs).hasSize(1);
		this.work.mayEnd.countDown();
		running.join();
		assertThat(worker.outcomeOf(outcome)).isEqualTo(KvJobOutcome.SUCCEEDED);
		assertThat(this.work.runs).hasSize(2);
	}

	@Test
	void interruptedTurnIsUnfinished() {
		Instance worker = start("worker", Hourly.class, "kv.leader.hand-over-timeout=1ms").awaitLead();
		Instance spare = start("spare", Hourly.class);
		this.work.mayEnd = new CountDownLatch(1);
		CompletableFuture<KvJobOutcome> outcome = spare.jobs().run(JOB);
		CompletableFuture<Void> running = worker.beginTurn();
		worker.context.close();
		running.join();
		assertThat(outcome.join()).isEqualTo(KvJobOutcome.UNFINISHED);
	}

	@Test
	void jobThatNoInstanceHasIsRefused() {
		Instance worker = start("worker", Hourly.class).awaitLead().awaitList();
		KvJobs jobs = web();
		assertThatIllegalArgumentException().isThrownBy(() -> jobs.run("jobs.walk"))
			.withMessageContainingAll("No running instance has scheduled the job 'jobs.walk'", "['jobs.run']");
		assertThatIllegalArgumentException().isThrownBy(() -> jobs.ofRole("other").pause(JOB));
		CompletableFuture<KvJobOutcome> outcome = jobs.run(JOB);
		worker.context.close();
		assertThat(outcome).failsWithin(Duration.ofSeconds(30))
			.withThrowableThat()
			.withMessageContaining("no running instance has the job any more");
		assertThatIllegalArgumentException().isThrownBy(() -> jobs.run(JOB));
		assertThat(jobs.list()).isEmpty();
	}

	@Test
	void recordAloneDoesNotKeepARequestWaiting() {
		start("worker", Hourly.class).awaitLead().context.close();
		KvJobs jobs = start("web", Unscheduled.class).jobs();
		await().until(() -> jobs.list().isEmpty());
		assertThatIllegalArgumentException().isThrownBy(() -> jobs.run(JOB));
	}

	@Test
	void requestFailsWhenTheLastCandidateTurnsOutToLackTheJob() {
		start("worker", Hourly.class).awaitLead().context.close();
		try (KvElection starting = KvElection.join(this.client, "shop", "starting", (_) -> {
		})) {
			await().until(() -> starting.leadership() != null);
			CompletableFuture<KvJobOutcome> outcome = web().run(JOB);
			long lease = this.client.getAll("leaders/shop/").getFirst().lease();
			this.client.put("leaders/%jobs/shop/%lists/" + Long.toHexString(lease), "");
			assertThat(outcome).failsWithin(Duration.ofSeconds(30))
				.withThrowableThat()
				.withMessageContaining("no running instance has the job");
		}
	}

	@Test
	void jobOfAnotherRoleIsNamedWithItsRole() {
		Instance worker = start("worker", Hourly.class).awaitLead().awaitList();
		KvJobs jobs = web("spring.application.name=admin");
		assertThat(jobs.list()).isEmpty();
		assertThat(worker.outcomeOf(jobs.ofRole("shop").run(JOB))).isEqualTo(KvJobOutcome.SUCCEEDED);
	}

	@ParameterizedTest
	@ValueSource(classes = { Hourly.class, Daily.class, Reactive.class })
	void pauseSurvivesRestartsAndIsNotCaughtUp(Class<?> jobs, CapturedOutput output) {
		Instance blue = start("blue", jobs).awaitLead().awaitList();
		blue.jobs().pause(JOB);
		await().until(() -> !stored().startsWith("outcome=running"));
		this.work.runs.clear();
		blue.context.close();
		Instance green = start("green", jobs).awaitLead();
		advance("25h", green);
		green.awaitLead();
		assertThat(output).contains("falls into a pause");
		assertThat(green.gauge("kv.job.paused")).isOne();
		assertThat(green.gauge("kv.job.overdue")).isZero();
		green.jobs().resume(JOB);
		green.context.close();
		Instance red = start("red", jobs).awaitLead();
		assertThat(this.work.runs).isEmpty();
		assertThat(red.gauge("kv.job.paused")).isZero();
		await().until(() -> {
			advance("1h", red);
			return !this.work.runs.isEmpty();
		});
	}

	@Test
	void pausedTurnThatNoRunnerHasSeenIsNotCaughtUp() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		Instance green = start("green", Hourly.class);
		blue.jobs().pause(JOB);
		await().until(() -> green.report().paused());
		advance("1h", green);
		blue.jobs().resume(JOB);
		await().until(() -> !green.report().paused());
		blue.context.close();
		green.awaitLead();
		assertThat(this.work.runs).isEmpty();
		advance("1h", green);
		green.awaitRuns("green");
	}

	@Test
	void pausedFrequentJobOnlyRunsOnRequest() {
		Instance worker = start("worker", Frequent.class);
		worker.jobs().pause(JOB);
		await().until(() -> worker.report().paused());
		advance("10s", worker);
		assertThat(this.work.runs).isEmpty();
		assertThat(worker.outcomeOf(worker.jobs().run(JOB))).isEqualTo(KvJobOutcome.SUCCEEDED);
		worker.jobs().resume(JOB);
		await().until(() -> !worker.report().paused());
		advance("10s", worker);
		assertThat(this.work.runs).hasSize(3);
	}

	@Test
	void pauseFailsWhileACandidateHasNoList() {
		start("worker", Hourly.class).awaitLead().awaitList();
		KvElection old = KvElection.join(this.client, "shop", "old", (_) -> {
		});
		await().until(() -> old.candidates().size() == 2);
		KvJobs jobs = web("kv.client.request-timeout=2s");
		await().ignoreExceptions().until(() -> !jobs.list().isEmpty());
		assertThatIllegalStateException().isThrownBy(() -> jobs.pause(JOB)).withMessageContaining("'old'");
		old.close();
		await().until(() -> this.client.getAll("leaders/shop/").size() == 1);
		jobs.pause(JOB);
		assertThat(jobs.list().getFirst().paused()).isTrue();
	}

	@Test
	void endpointNeedsAccess() {
		String exposed = "management.endpoints.web.exposure.include=*";
		assertThat(start("blue", Daily.class, exposed).context.getBeansOfType(KvJobsEndpoint.class)).isEmpty();
		Instance green = start("green", Daily.class, exposed, "management.endpoint.kvjobs.access=UNRESTRICTED");
		KvJobsEndpoint endpoint = green.context.getBean(KvJobsEndpoint.class);
		endpoint.control(JOB, "pause", null);
		assertThat(green.jobs().list().getFirst().paused()).isTrue();
		endpoint.control(JOB, "resume", "shop");
		assertThat(green.jobs().list().getFirst().paused()).isFalse();
		endpoint.control(JOB, "run", null);
		assertThat(stored()).isEqualTo("run");
		assertThatExceptionOfType(InvalidEndpointRequestException.class)
			.isThrownBy(() -> endpoint.control(JOB, "stop", null));
		assertThatExceptionOfType(InvalidEndpointRequestException.class)
			.isThrownBy(() -> endpoint.control("jobs.walk", "run", null));
	}

}
