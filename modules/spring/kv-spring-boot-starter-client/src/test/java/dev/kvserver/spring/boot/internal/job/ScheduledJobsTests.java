package dev.kvserver.spring.boot.internal.job;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.internal.actuator.CoordinationMeters;
import dev.kvserver.spring.boot.internal.actuator.KvClientEndpoint;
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
import dev.kvserver.spring.boot.internal.job.SampleJobs.Step;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Twice;
import dev.kvserver.spring.boot.internal.leader.LeaderRole;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.testing.KeyLayoutPage;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.util.Assert;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Scheduled methods in several instances, whose schedulers follow the test's clock. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
class ScheduledJobsTests {

	private static final String KEY = "leaders/%jobs/shop/jobs.run";

	private final RemoteServer server = new RemoteServer(null);

	private final KvClient client = KvClient.builder(GrpcKvStore.builder(List.of(this.server.endpoint())).build())
		.build();

	private final List<Instance> instances = new ArrayList<>();

	private final Work work = new Work();

	private volatile Instant now = Instant.parse("2027-01-01T00:10:00Z");

	@AfterEach
	void stop() {
		this.work.mayEnd.countDown();
		this.instances.forEach((instance) -> instance.context.close());
		this.client.close();
		this.server.close();
	}

	@Test
	void cronTurnDuringAHandOverRunsOnceInTheNextLeader() throws IOException {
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
		KeyLayoutPage.assertDescribes("Jobs", this.client.getAll("leaders/%").stream().map(KvEntry::keyText).toList());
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

	/** A stale record is left from before a rollback. */
	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void turnOfALeaderWithoutRecordsIsNotRepeated(boolean staleRecord, CapturedOutput output) {
		if (staleRecord) {
			start("blue", Hourly.class).awaitLead().context.close();
		}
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
		for (String name : List.of("first", "second", "third", "fourth")) {
			Instance leader = start(name, Daily.class, "delay=24h").awaitLead();
			advance("12h", leader);
			leader.context.close();
		}
		assertThat(this.work.runs).containsExactly("second", "fourth");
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
		CompletableFuture<Void> running = CompletableFuture.runAsync(() -> await().until(() -> {
			blue.scheduler.runDue();
			Thread.interrupted();
			return !this.work.runs.isEmpty();
		}));
		await().until(() -> !this.work.runs.isEmpty());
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
				.isEqualTo(new JobReport("shop", "jobs.run", this.now, "unfinished", "blue", null, this.now));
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
	void writeNeedsTheLeadershipAndTheRevisionThatWasRead() {
		JobKey key = new JobKey(this.client, "leaders/", "shop", "jobs.run", (_) -> {
		});
		Duration day = Duration.ofDays(1);
		KvElection election = KvElection.join(this.client, "shop", "blue", (_) -> {
		});
		await().until(() -> election.leadership() != null);
		KvOwnership leadership = requireNonNull(election.leadership());
		long revision = key.write(leadership, 0, "first", day).join();
		assertThat(key.write(leadership, 0, "stale", day)).failsWithin(Duration.ofSeconds(30));
		election.close();
		assertThat(key.write(leadership, revision, "fenced", day)).failsWithin(Duration.ofSeconds(30));
		assertThat(stored()).isEqualTo("first");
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
		await().until(() -> blue.context.getBean(KvLeadership.class).leadership("shop") != null);
		advance("10s", blue);
		assertThat(this.work.runs).hasSize(2);
		assertThat(this.client.getAll("leaders/%")).isEmpty();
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

	private String stored() {
		KvEntry entry = this.client.get(KEY);
		return (entry != null) ? entry.text() : "";
	}

	/** An instance that is not named is too busy to notice the time. */
	private void advance(String duration, Instance... noticing) {
		this.now = this.now.plus(DurationStyle.detectAndParse(duration));
		for (Instance instance : noticing) {
			instance.scheduler.runDue();
		}
	}

	private Instance start(String name, Class<?> jobs, String... properties) {
		Instance instance = new Instance(name, properties);
		Step step = new Step() {

			@Override
			public void run() {
				ScheduledJobsTests.this.work.run(name);
			}

			@Override
			public Mono<Void> runLater() {
				ScheduledJobsTests.this.work.runs.add(name);
				return (ScheduledJobsTests.this.work.mayEnd.getCount() == 0) ? Mono.empty() : Mono.never();
			}

		};
		instance.context.registerBean("jobs", jobs, step);
		instance.context.refresh();
		await().until(() -> instance.context.getBean(KvLeadership.class).candidates("shop").contains(name));
		return instance;
	}

	private final class Instance {

		private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

		private final ManualScheduler scheduler = new ManualScheduler(() -> ScheduledJobsTests.this.now);

		Instance(String name, String... properties) {
			TestPropertyValues
				.of("kv.server.mode=external", "kv.client.endpoints=" + ScheduledJobsTests.this.server.endpoint(),
						"kv.client.request-timeout=30s", "spring.application.name=shop", "kv.leader.identity=" + name)
				.and(properties)
				.applyTo(this.context);
			this.context.register(Application.class);
			this.context.registerBean(MeterRegistry.class, (Supplier<MeterRegistry>) SimpleMeterRegistry::new);
			this.context.registerBean(SchedulingConfigurer.class,
					() -> (registrar) -> registrar.setScheduler(this.scheduler));
			ScheduledJobsTests.this.instances.add(this);
		}

		/** Waits until this instance has taken the job over, and runs what is due. */
		Instance awaitLead() {
			LeaderRole role = this.context.getBean(LeadershipLifecycle.class).role("shop");
			await("the leadership").until(() -> role.leadership() != null);
			await("the record").until(() -> stored().contains(" leader=" + role.leaderToken() + " "));
			this.scheduler.runDue();
			role.jobs().forEach((job) -> ((JobRunner) job).run());
			return this;
		}

		void awaitRuns(String... expected) {
			await("the turns").until(() -> {
				this.scheduler.runDue();
				return ScheduledJobsTests.this.work.runs.size() >= expected.length
						&& stored().startsWith("outcome=succeeded");
			});
			assertThat(ScheduledJobsTests.this.work.runs).containsExactly(expected);
		}

		JobReport report() {
			return requireNonNull(new KvClientEndpoint(this.context).kv().coordination()).jobs().getFirst();
		}

		double gauge(String name) {
			MeterRegistry registry = new SimpleMeterRegistry();
			this.context.getBean(CoordinationMeters.class).bindTo(registry);
			return registry.get(name).tags("role", "shop", "name", "jobs.run").gauge().value();
		}

	}

	/** What the jobs of all instances do. */
	private static final class Work {

		private final List<String> runs = new CopyOnWriteArrayList<>();

		private volatile CountDownLatch mayEnd = new CountDownLatch(0);

		private volatile Runnable action = () -> {
		};

		void run(String instance) {
			this.runs.add(instance);
			this.action.run();
			try {
				if (this.mayEnd.getCount() > 0) {
					this.mayEnd.await();
				}
			}
			catch (InterruptedException ex) {
				throw new IllegalStateException(ex);
			}
		}

	}

	@EnableAsync
	@EnableResilientMethods
	@EnableScheduling
	@ImportAutoConfiguration({ KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class,
			KvClientMetricsAutoConfiguration.class })
	static class Application {

	}

}
