package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Asynchronous;
import dev.kvserver.spring.boot.internal.job.SampleJobs.AtStart;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Berlin;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Daily;
import dev.kvserver.spring.boot.internal.job.SampleJobs.DailyDelay;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Frequent;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Reactive;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Repeatable;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Retried;
import dev.kvserver.spring.boot.internal.job.SampleJobs.RetriedAsynchronously;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Twice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.util.Assert;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Scheduled methods in several instances that have the same jobs. */
class ScheduledJobsTests extends JobInstances {

	@Test
	void cronTurnDuringAHandOverRunsOnceInTheNextLeader() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		Instance green = start("green", Hourly.class);
		Instance red = start("red", Hourly.class);
		advance("1h", blue, green, red);
		advance("1h", green, red);
		advance("1h", green, red);
		blue.context.close();
		green.awaitRuns("blue", "green");
		green.context.close();
		red.awaitLead();
		assertThat(this.work.runs).containsExactly("blue", "green");
		assertThat(red.report().turn()).isEqualTo(this.now.truncatedTo(ChronoUnit.HOURS));
	}

	@Test
	void firstCronTurnOfAJobIsCaughtUp() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		Instance green = start("green", Hourly.class);
		advance("1h", green);
		blue.context.close();
		green.awaitRuns("green");
	}

	@Test
	void cronTurnWithoutARunningInstanceStaysSkipped() {
		start("blue", Hourly.class).awaitLead().context.close();
		advance("3h");
		Instance green = start("green", Hourly.class).awaitLead();
		assertThat(this.work.runs).isEmpty();
		advance("1h", green);
		assertThat(this.work.runs).containsExactly("green");
	}

	@Test
	void turnOfAnInstanceWithASlowClockIsNotRepeated() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		Instance green = start("green", Hourly.class);
		advance("50m", blue);
		advance("-3s");
		blue.context.close();
		green.awaitLead();
		advance("3s", green);
		assertThat(this.work.runs).containsExactly("blue");
	}

	@Test
	void recordFromAWrongClockDoesNotStopAJob() {
		Instance blue = start("blue", Daily.class).awaitLead();
		advance("400d", blue);
		blue.context.close();
		advance("-399d");
		start("green", Daily.class).awaitRuns("blue", "blue", "green");
	}

	@Test
	void turnBeforeTheFirstRecordIsNotRepeated(CapturedOutput output) {
		KvElection old = KvElection.join(this.client, "shop", "blue", (_) -> {
		});
		await().until(() -> old.leadership() != null);
		Instance green = start("green", Hourly.class);
		Instance red = start("red", Hourly.class);
		advance("1h", green, red);
		old.close();
		green.awaitLead().context.close();
		red.awaitLead();
		assertThat(this.work.runs).isEmpty();
		assertThat(output).contains("'jobs.run' does not catch up");
		advance("1h", red);
		assertThat(this.work.runs).containsExactly("red");
	}

	@Test
	void summerTimeFollowsSpring() {
		this.now = Instant.parse("2027-10-30T23:50:00Z");
		Instance blue = start("blue", Berlin.class).awaitLead();
		Instance green = start("green", Berlin.class);
		advance("1h", blue, green);
		assertThat(blue.report().turn()).isEqualTo("2027-10-31T00:30:00Z");
		advance("1h", green);
		blue.context.close();
		green.awaitRuns("blue", "green");
		assertThat(green.report().turn()).isEqualTo("2027-10-31T01:30:00Z");
	}

	@ParameterizedTest
	@ValueSource(classes = { Daily.class, DailyDelay.class, Reactive.class, Asynchronous.class, Twice.class })
	void periodCountsFromTheRecordedTurn(Class<?> jobs) {
		Instance leader = start("first", jobs);
		leader.awaitRuns("first");
		for (String name : List.of("second", "third")) {
			advance("8h", leader);
			Instance next = start(name, jobs);
			leader.context.close();
			leader = next.awaitLead();
		}
		advance("479m", leader);
		assertThat(this.work.runs).containsExactly("first");
		advance("1m", leader);
		leader.awaitRuns("first", "third");
	}

	@Test
	void delayCountsFromTheEndOfTheTurn() {
		this.work.action = () -> this.now = this.now.plus(Duration.ofHours(2));
		Instance blue = start("blue", DailyDelay.class).awaitLead();
		advance("23h", blue);
		assertThat(this.work.runs).hasSize(1);
		advance("1h", blue);
		blue.awaitRuns("blue", "blue");
	}

	@Test
	void changedScheduleCountsFromTheRecordedTurn() {
		start("blue", Daily.class).awaitLead().context.close();
		Instance green = start("green", Daily.class, "rate=2h").awaitLead();
		advance("119m", green);
		assertThat(this.work.runs).containsExactly("blue");
		advance("1m", green);
		green.awaitRuns("blue", "green");
	}

	@Test
	void shortInitialDelayHoldsInEachInstance() {
		Instance blue = start("blue", Daily.class, "delay=5m").awaitLead();
		advance("4m", blue);
		assertThat(this.work.runs).isEmpty();
		advance("1m", blue);
		blue.awaitRuns("blue");
		blue.context.close();
		advance("2d");
		Instance green = start("green", Daily.class, "delay=5m").awaitLead();
		advance("4m", green);
		assertThat(this.work.runs).containsExactly("blue");
		advance("1m", green);
		green.awaitRuns("blue", "green");
	}

	@Test
	void longInitialDelayOutlastsDeployments() {
		leadForHalfTheDelay("first").context.close();
		Instance second = leadForHalfTheDelay("second");
		second.awaitRuns("second");
		second.context.close();
		leadForHalfTheDelay("third").context.close();
		leadForHalfTheDelay("fourth").awaitRuns("second", "fourth");
	}

	private Instance leadForHalfTheDelay(String name) {
		Instance leader = start(name, Daily.class, "delay=24h").awaitLead();
		advance("12h", leader);
		return leader;
	}

	@ParameterizedTest
	@ValueSource(classes = { Retried.class, RetriedAsynchronously.class })
	void retryRunsAndIsRecorded(Class<?> jobs) {
		this.work.action = () -> Assert.state(this.work.runs.size() > 1, "no paper");
		start("blue", jobs).awaitRuns("blue", "blue");
	}

	@Test
	void singleTurnRunsAfterEachStart() {
		Instance blue = start("blue", AtStart.class).awaitLead();
		advance("1m", blue);
		Instance green = start("green", AtStart.class);
		green.scheduler.runDue();
		assertThat(this.work.runs).containsExactly("blue");
		blue.context.close();
		green.awaitRuns("blue", "green");
	}

	@ParameterizedTest
	@ValueSource(classes = { Daily.class, Reactive.class, Asynchronous.class, Repeatable.class })
	void unfinishedTurnIsReportedByTheNextLeader(Class<?> jobs, CapturedOutput output) {
		this.work.mayEnd = new CountDownLatch(1);
		Instance blue = start("blue", jobs, "kv.leader.hand-over-timeout=1ms");
		CompletableFuture<Void> running = blue.beginTurn();
		Instance green = start("green", jobs);
		await().until(() -> green.report().outcome().equals("running"));
		assertThat(green.gauge("kv.job.last.unfinished")).isZero();
		blue.context.close();
		running.join();
		this.work.mayEnd.countDown();
		green.awaitLead();
		await().until(() -> output.getAll().contains("'jobs.run' did not finish its turn of"));
		assertThat(green.gauge("kv.job.last.unfinished")).isEqualTo((double) this.now.getEpochSecond());
		if (jobs == Repeatable.class) {
			green.awaitRuns("blue", "green");
			assertThat(green.gauge("kv.job.last.success")).isEqualTo((double) this.now.getEpochSecond());
		}
		else {
			assertThat(this.work.runs).containsExactly("blue");
			assertThat(green.report())
				.isEqualTo(new JobReport("shop", "jobs.run", false, this.now, "unfinished", "blue", null, this.now));
		}
	}

	@Test
	void turnThatThrowsHasEnded() {
		this.work.action = () -> {
			throw new IllegalStateException("no paper");
		};
		Instance blue = start("blue", Repeatable.class).awaitLead();
		assertThat(blue.scheduler.failures()).singleElement().asString().contains("no paper");
		blue.context.close();
		assertThat(start("green", Repeatable.class).awaitLead().report().outcome()).isEqualTo("failed");
		assertThat(this.work.runs).containsExactly("blue");
	}

	@Test
	void operatorRunsAJobAgain() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		this.client.put(KEY, "run\n");
		blue.awaitRuns("blue");
		advance("1h", blue);
		blue.awaitRuns("blue", "blue");
	}

	@Test
	void restoredOrDeletedRecordRepeatsNoTurn() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		Instance green = start("green", Hourly.class);
		String earlier = stored();
		advance("1h", blue, green);
		await().until(() -> green.report().outcome().equals("succeeded"));
		blue.context.close();
		green.awaitLead();
		String current = stored();
		this.client.put(KEY, earlier);
		await().until(() -> stored().equals(current));
		this.client.delete(KEY);
		await().until(() -> stored().equals(current));
		green.scheduler.runDue();
		assertThat(this.work.runs).containsExactly("blue");
	}

	@Test
	void writeNeedsTheClaimAndTheKeysThatWereRead() {
		JobFolder folder = new JobFolder(this.client, "leaders/", "shop");
		Duration day = Duration.ofDays(1);
		KvElection election = KvElection.join(this.client, "shop", "blue", (_) -> {
		});
		await().until(() -> election.leadership() != null);
		KvOwnership leadership = requireNonNull(election.leadership());
		JobKeys empty = folder.read("jobs.run", false);
		JobRecord first = JobRecord.NONE.keptBy(1, this.now);
		JobRecord begun = first.begin(this.now, "blue");
		JobKeys written = folder.write("jobs.run", leadership, empty, first, day).join();
		assertThat(folder.write("jobs.run", leadership, empty, begun, day)).failsWithin(Duration.ofSeconds(30));
		folder.setPaused("jobs.run", true);
		assertThat(folder.write("jobs.run", leadership, written, begun, day)).failsWithin(Duration.ofSeconds(30));
		folder.setPaused("jobs.run", false);
		election.close();
		assertThat(folder.write("jobs.run", leadership, written, begun, day)).failsWithin(Duration.ofSeconds(30));
		assertThat(stored()).isEqualTo(first.format());
	}

	@Test
	void recordExpiresAMonthAfterItsPeriod() {
		start("blue", Daily.class).awaitLead().context.close();
		long lease = requireNonNull(this.client.get(KEY)).lease();
		long seconds = this.client.store().leaseTimeToLive(lease).join().getTTL();
		assertThat(Duration.ofSeconds(seconds)).isBetween(Duration.ofDays(31), Duration.ofDays(34));
	}

	@Test
	void callByTheApplicationRunsWithoutARecord() {
		Instance blue = start("blue", Daily.class).awaitLead();
		JobReport before = blue.report();
		advance("1m");
		blue.context.getBean(Daily.class).run();
		assertThat(this.work.runs).containsExactly("blue", "blue");
		assertThat(blue.report()).isEqualTo(before);
	}

	@Test
	void frequentJobCostsNoWrite() {
		Instance blue = start("blue", Frequent.class);
		await().until(() -> blue.runner().claim() != null);
		advance("10s", blue);
		assertThat(this.work.runs).hasSize(2);
		assertThat(stored()).isEmpty();
	}

	@Test
	void beansOfOneClassAreJobsOfTheirOwn() {
		Instance blue = new Instance("blue");
		blue.context.registerBean("north", Daily.class, () -> new Daily(() -> this.work.run("north")));
		blue.context.registerBean("south", Daily.class, () -> new Daily(() -> this.work.run("south")));
		blue.context.refresh();
		await().until(() -> {
			blue.scheduler.runDue();
			return this.work.runs.size() >= 2;
		});
		this.client.put("leaders/%jobs/shop/south.run", "run");
		await().until(() -> {
			blue.scheduler.runDue();
			return this.work.runs.size() >= 3;
		});
		assertThat(this.work.runs).containsExactlyInAnyOrder("north", "south", "south");
	}

	@Test
	void lazyBeanIsAJob() {
		Instance blue = new Instance("blue");
		blue.context.registerBean("jobs", Daily.class, () -> new Daily(() -> this.work.run("blue")),
				(definition) -> definition.setLazyInit(true));
		blue.context.refresh();
		blue.context.getBean(Daily.class);
		blue.awaitRuns("blue");
	}

	@Test
	void reactiveMethodGetsTheContextOfItsSubscriber() {
		Mono<String> tenant = start("blue", Reactive.class).awaitLead().context.getBean(Reactive.class).tenant();
		assertThat(tenant.contextWrite((values) -> values.put("tenant", "north")).block()).isEqualTo("north");
	}

}
