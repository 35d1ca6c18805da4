package dev.kvserver.spring.boot.internal.job;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import dev.kvserver.spring.boot.internal.job.SampleJobs.Daily;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Frequent;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.SimpleTriggerContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Each turn is observed, or else it is reported why it has not run. */
class OmittedTurnsTests extends JobInstances {

	@Test
	void turnsThatABusySchedulerSupersedesAreCountedAndLogged(CapturedOutput output) {
		Instance blue = start("blue", Hourly.class).awaitLead();
		Instance green = start("green", Hourly.class);
		advance("3h", green);
		assertThat(green.gauge("kv.job.overdue")).isEqualTo((double) Duration.ofMinutes(130).toSeconds());
		blue.awaitRuns("blue");
		assertThat(blue.superseded()).isEqualTo(2);
		assertThat(blue.gauge("kv.job.overdue")).isZero();
		assertThat(output).contains("'jobs.run' leaves out 2 of its turns", "spring.task.scheduling.pool.size");
	}

	@Test
	void turnsDuringALongTurnAreSuperseded() {
		Instance blue = start("blue", Hourly.class).awaitLead();
		this.work.action = () -> this.now = this.now.plus(Duration.ofMinutes((this.work.runs.size() == 1) ? 70 : 0));
		advance("50m", blue);
		assertThat(this.work.runs).hasSize(1);
		advance("50m", blue);
		blue.awaitRuns("blue", "blue");
		assertThat(blue.superseded()).isOne();
	}

	@Test
	void periodsOfARateAreSuperseded() {
		Instance blue = start("blue", Daily.class).awaitLead();
		advance("3d", blue);
		blue.awaitRuns("blue", "blue");
		assertThat(blue.superseded()).isEqualTo(2);
	}

	@Test
	void timesOfAFrequentJobAreSuperseded() {
		Instance blue = start("blue", Frequent.class);
		await().until(() -> blue.runner().claim() != null);
		advance("42s", blue);
		assertThat(blue.superseded()).isEqualTo(7);
	}

	@Test
	void turnsWhileTheApplicationWasDownAreLoggedButNotCounted(CapturedOutput output) {
		start("blue", Hourly.class).awaitLead().context.close();
		advance("3h");
		Instance green = start("green", Hourly.class).awaitLead();
		assertThat(green.gauge("kv.job.overdue")).isZero();
		advance("1h", green);
		assertThat(green.superseded()).isZero();
		assertThat(output).contains("has had no turn from 2027-01-01T01:00:00Z").doesNotContain("leaves out");
	}

	@ParameterizedTest
	@ValueSource(classes = { Hourly.class, Daily.class })
	void decoratorServesEachTenant(Class<?> jobs) {
		ThreadLocal<String> tenant = new ThreadLocal<>();
		Instance blue = new Instance("blue");
		blue.scheduler.decorate((task) -> () -> List.of("north", "south").forEach((each) -> {
			tenant.set(each);
			task.run();
		}));
		SampleJobs.Step step = () -> this.work.run(tenant.get());
		blue.context.registerBean("jobs", jobs, step);
		blue.context.refresh();
		await().until(() -> blue.runner().claim() != null && !stored().isEmpty());
		advance((jobs == Hourly.class) ? "1h" : "0h");
		blue.awaitRuns("north", "south");
		advance("25h");
		blue.awaitRuns("north", "south", "north", "south");
		assertThat(blue.scheduler.failures()).isEmpty();
	}

	/** This scheduler asks for the next time while the task still runs. */
	@Test
	void decoratorOnVirtualThreadsServesEachTenantWithoutTakingTheNextTurn() {
		ThreadLocal<String> tenant = new ThreadLocal<>();
		try (SimpleAsyncTaskScheduler scheduler = new SimpleAsyncTaskScheduler()) {
			scheduler.setVirtualThreads(true);
			scheduler.setClock(Clock.fixed(Instant.parse("2027-01-01T00:59:59.500Z"), ZoneOffset.UTC));
			scheduler.setTaskDecorator((task) -> () -> List.of("north", "south").forEach((each) -> {
				tenant.set(each);
				task.run();
			}));
			Instance blue = new Instance("blue");
			blue.context.registerBean("virtual", SchedulingConfigurer.class,
					() -> (registrar) -> registrar.setScheduler(scheduler));
			SampleJobs.Step step = () -> this.work.run(tenant.get());
			blue.context.registerBean("jobs", Hourly.class, step);
			blue.context.refresh();
			blue.awaitRuns("north", "south");
			assertThat(blue.report().turn()).isBefore("2027-01-01T01:00:01Z");
		}
	}

	/** Summer time ends there at 15:00 UTC, by half an hour. */
	@ParameterizedTest
	@ValueSource(strings = { "0 0 * * * *", "0 30 * * * *", "0 */15 * * * *", "0 45 1 * * *", "0 0 2 * * *" })
	void expressionThatDoesNotAdvanceIsPassed(String expression) {
		ZoneId zone = ZoneId.of("Australia/Lord_Howe");
		Instant start = Instant.parse("2027-04-02T12:00:00Z");
		Instant end = start.plus(Duration.ofDays(3));
		JobSchedule.Cron cron = new JobSchedule.Cron(new CronTrigger(expression, zone), zone, start);
		assertThat(cron.latest(start, end)).isBetween(end.minus(Duration.ofDays(1)), end);
		assertThat(cron.countSuperseded(start, end)).isLessThan(300);
		Instant last = Instant.parse("2027-04-03T14:00:00Z");
		SimpleTriggerContext context = new SimpleTriggerContext(last, last, last.plusMillis(5));
		assertThat(new CronTicks(cron, new RoleJobs("shop").runner("jobs.run")).nextExecution(context)).isAfter(last);
	}

	@Test
	void eachTurnHasTheObservationOfItsMethod() {
		List<String> observed = new CopyOnWriteArrayList<>();
		ObservationRegistry observations = ObservationRegistry.create();
		observations.observationConfig().observationHandler(new ObservationHandler<>() {

			@Override
			public boolean supportsContext(Observation.Context context) {
				return true;
			}

			@Override
			public void onStop(Observation.Context context) {
				observed.add(String.valueOf(context.getContextualName()));
			}

		});
		Instance blue = new Instance("blue");
		blue.context.registerBean("observed", SchedulingConfigurer.class,
				() -> (registrar) -> registrar.setObservationRegistry(observations));
		blue.context.registerBean("jobs", Daily.class, step("blue"));
		blue.context.refresh();
		blue.awaitRuns("blue");
		advance("1h");
		assertThat(blue.outcomeOf(blue.jobs().run("jobs.run"))).isEqualTo(KvJobOutcome.SUCCEEDED);
		advance("23h", blue);
		advance("1h");
		blue.awaitRuns("blue", "blue", "blue");
		assertThat(observed).containsExactly("task daily.run", "task daily.run", "task daily.run");
	}

}
