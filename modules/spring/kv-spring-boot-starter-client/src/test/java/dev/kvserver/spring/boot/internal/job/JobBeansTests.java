package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

import dev.kvserver.spring.boot.internal.job.SampleJobs.Daily;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Hourly;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Repeatable;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Unscheduled;
import dev.kvserver.spring.boot.job.KvJob;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.Scope;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.scheduling.config.TaskManagementConfigUtils;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/** A job is its bean and its method, whatever Spring makes of the bean. */
class JobBeansTests extends JobInstances {

	private static final String TARGET = "scopedTarget.jobs";

	private static final String FORMER_KEY = "leaders/%jobs/shop/" + TARGET + ".run";

	/** The beans are declared by their interface, which hides the job at first. */
	@Test
	void beansWithOneInterfaceKeepTheirOwnSchedules() {
		Instance blue = new Instance("blue");
		blue.context.registerBean("jobs", Runnable.class, () -> proxy(new DailyTask(step("daily"))));
		blue.context.registerBean("plain", Runnable.class, () -> proxy(new PlainTask(step("plain"))));
		blue.context.refresh();
		blue.awaitLead();
		advance("20s", blue);
		advance("20s", blue);
		assertThat(this.work.runs).containsExactlyInAnyOrder("daily", "plain", "plain", "plain");
		assertThat(blue.jobs().list()).extracting(KvJob::name).containsExactly("jobs.run");
		assertThat(blue.context.getBean(ScheduledTaskHolder.class).getScheduledTasks()).hasSize(2);
	}

	private static Runnable proxy(Runnable target) {
		return (Runnable) new ProxyFactory(target).getProxy();
	}

	@Test
	void refreshDuringATurnNeitherRepeatsNorLosesIt() {
		this.work.mayEnd = new CountDownLatch(1);
		Instance blue = startScoped("blue", Repeatable.class);
		CompletableFuture<Void> running = blue.beginTurn();
		Instance green = startScoped("green", Repeatable.class);
		refresh(blue);
		blue.context.getBean(TARGET);
		blue.runner().newAttempt().run();
		green.runner().newAttempt().run();
		this.work.mayEnd.countDown();
		running.join();
		blue.awaitRuns("blue");
		assertThat(blue.report().name()).isEqualTo("jobs.run");
		assertThat(blue.report().lastUnfinished()).isNull();
		advance("24h", green, blue);
		blue.awaitRuns("blue", "blue");
	}

	/** Spring only schedules a refreshed bean again when somebody uses it. */
	@Test
	void jobMovesOnAfterTheTurnIfItsBeanStaysDestroyed() {
		this.work.mayEnd = new CountDownLatch(1);
		Instance blue = startScoped("blue", Repeatable.class);
		CompletableFuture<Void> running = blue.beginTurn();
		Instance green = startScoped("green", Repeatable.class);
		refresh(blue);
		assertThat(green.jobs().list().getFirst().runner()).isEqualTo("blue");
		this.work.mayEnd.countDown();
		running.join();
		green.awaitLead().awaitRuns("blue");
		advance("24h", blue, green);
		green.awaitRuns("blue", "green");
	}

	@Test
	void recordOfAScopedBeanCarriesOverAndIsKeptForARollback() {
		this.client.put(FORMER_KEY, "outcome=succeeded turn=2027-01-01T00:00:00Z ended=2027-01-01T00:00:01Z"
				+ " kept-since=2026-12-01T00:00:00Z leader=7 instance=old");
		Instance blue = startScoped("blue", Daily.class).awaitLead();
		assertThat(blue.report().turn()).isEqualTo(Instant.parse("2027-01-01T00:00:00Z"));
		assertThat(this.work.runs).isEmpty();
		advance("24h", blue);
		blue.awaitRuns("blue");
		assertThat(requireNonNull(this.client.get(FORMER_KEY)).text()).isEqualTo(stored());
		this.client.put(FORMER_KEY, "run");
		blue.awaitRuns("blue", "blue");
	}

	private static void refresh(Instance instance) {
		requireNonNull(instance.context.getBeanFactory().getRegisteredScope("refresh")).remove(TARGET);
	}

	private Instance startScoped(String name, Class<?> jobs) {
		Instance instance = new Instance(name);
		instance.context.getBeanFactory().registerScope("refresh", new OneBeanScope());
		instance.context.registerBean(TARGET, jobs, step(name));
		instance.context.getBeanDefinition(TARGET).setScope("refresh");
		instance.context.refresh();
		instance.context.getBean(TARGET);
		await().until(() -> instance.leadership().candidates("shop").contains(name));
		return instance;
	}

	@Test
	void processorOfTheApplicationIsOnlyRefusedIfThereAreJobs() {
		Instance plain = withOwnProcessor(Unscheduled.class);
		plain.context.refresh();
		assertThat(plain.context.getBean(ScheduledTaskHolder.class)).isInstanceOf(OwnProcessor.class);
		assertThatException().isThrownBy(withOwnProcessor(Hourly.class).context::refresh)
			.withMessageContainingAll("'jobs.run'", "use @EnableScheduling", "SchedulingConfigurer");
	}

	/** Registers the object as {@code @MockitoBean} does. */
	@Test
	void processorThatATestHasOverriddenStays() {
		Instance blue = new Instance("blue");
		OwnProcessor mock = new OwnProcessor();
		blue.context.addBeanFactoryPostProcessor((beans) -> beans
			.registerSingleton(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME, mock));
		blue.context.refresh();
		assertThat(blue.context.getBean(ScheduledTaskHolder.class)).isSameAs(mock);
	}

	@Test
	void applicationStartsWithAMockedScheduler() {
		try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
			TestPropertyValues.of("kv.server.mode=external", "kv.client.endpoints=" + this.server.endpoint())
				.applyTo(context);
			TaskScheduler scheduler = mock();
			context.register(Application.class, Scheduling.class);
			context.registerBean(TaskScheduler.class, () -> scheduler);
			for (Class<?> type : List.of(PlainTask.class, Hourly.class, SampleJobs.Twice.class,
					SampleJobs.AtStart.class, SampleJobs.Frequent.class)) {
				context.registerBean(type.getSimpleName(), type, step("blue"));
			}
			context.refresh();
			verify(scheduler).scheduleAtFixedRate(any(), eq(Duration.ofSeconds(20)));
			assertThat(context.getBean(JobRegistry.class).jobs()).isEmpty();
		}
	}

	@Test
	void renamedJobKeepsItsRecordUnderTheFormerName() {
		Instance blue = start("blue", Daily.class).awaitLead();
		blue.awaitRuns("blue");
		Instance green = start("green", Renamed.class, "former=jobs.run");
		assertThat(green.jobs().list()).extracting(KvJob::name).containsExactly("jobs.run");
		blue.context.close();
		green.awaitLead().awaitRuns("blue");
		advance("24h", green);
		green.awaitRuns("blue", "green");
	}

	@Test
	void equalNamesInARoleFailTheStart() {
		assertThatException().isThrownBy(withRenamedJob("former=jobs.run").context::refresh)
			.withMessageContainingAll("jobs.run() and renamed.send()", "@KvLeaderOnly(name");
		assertThatException().isThrownBy(withRenamedJob("former=scopedTarget.jobs.run").context::refresh)
			.withMessageContaining("Remove that prefix");
		Instance otherRole = withRenamedJob("former=jobs.run", "role=billing");
		otherRole.context.refresh();
		assertThat(otherRole.jobs().list()).extracting(KvJob::role).containsExactly("billing", "shop");
	}

	private Instance withRenamedJob(String... properties) {
		Instance instance = new Instance("blue", properties);
		instance.context.registerBean("jobs", Daily.class, step("blue"));
		instance.context.registerBean("renamed", Renamed.class, step("blue"));
		return instance;
	}

	private Instance withOwnProcessor(Class<?> jobs) {
		Instance instance = new Instance("blue", "scheduling=false");
		instance.context.registerBean(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME,
				OwnProcessor.class);
		instance.context.registerBean("jobs", jobs, step("blue"));
		return instance;
	}

	static class OwnProcessor extends ScheduledAnnotationBeanPostProcessor {

	}

	static class Renamed extends SampleJobs.Jobs {

		Renamed(SampleJobs.Step step) {
			super(step);
		}

		@KvLeaderOnly(value = "${role:}", name = "${former}")
		@Scheduled(fixedRateString = "24h")
		void send() {
			this.step.run();
		}

	}

	static class DailyTask implements Runnable {

		private final Runnable step;

		DailyTask(Runnable step) {
			this.step = step;
		}

		@Override
		@KvLeaderOnly
		@Scheduled(fixedRateString = "24h")
		public void run() {
			this.step.run();
		}

	}

	static class PlainTask implements Runnable {

		private final Runnable step;

		PlainTask(Runnable step) {
			this.step = step;
		}

		@Override
		@Scheduled(fixedRateString = "20s")
		public void run() {
			this.step.run();
		}

	}

	/** Keeps one bean until it is destroyed, as Spring Cloud's refresh scope does. */
	private static final class OneBeanScope implements Scope {

		private CompletableFuture<Object> bean = new CompletableFuture<>();

		private Runnable destruction = () -> {
		};

		@Override
		public Object get(String name, ObjectFactory<?> factory) {
			if (!this.bean.isDone()) {
				this.bean.complete(factory.getObject());
			}
			return this.bean.join();
		}

		@Override
		public Object remove(String name) {
			Object removed = this.bean.join();
			this.bean = new CompletableFuture<>();
			this.destruction.run();
			return removed;
		}

		@Override
		public void registerDestructionCallback(String name, Runnable callback) {
			this.destruction = callback;
		}

	}

}
