package dev.kvserver.spring.boot.internal.job;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientEndpointAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.internal.actuator.JobMeters;
import dev.kvserver.spring.boot.internal.actuator.KvClientEndpoint;
import dev.kvserver.spring.boot.internal.job.SampleJobs.Step;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import dev.kvserver.spring.boot.job.KvJobs;
import dev.kvserver.spring.boot.leader.KvLeadership;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.SchedulingConfigurer;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Instances of an application, whose schedulers follow the test's clock. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
abstract class JobInstances {

	static final String KEY = "leaders/%jobs/shop/jobs.run";

	final RemoteServer server = new RemoteServer(null);

	final KvClient client = KvClient.builder(GrpcKvStore.builder(List.of(this.server.endpoint())).build()).build();

	private final List<Instance> instances = new ArrayList<>();

	final Work work = new Work();

	volatile Instant now = Instant.parse("2027-01-01T00:10:00Z");

	@AfterEach
	void stop() {
		this.work.mayEnd.countDown();
		this.instances.forEach((instance) -> instance.context.close());
		this.client.close();
		this.server.close();
	}

	String stored() {
		KvEntry entry = this.client.get(KEY);
		return (entry != null) ? entry.text() : "";
	}

	/** An instance that is not named is too busy to notice the time. */
	void advance(String duration, Instance... noticing) {
		this.now = this.now.plus(DurationStyle.detectAndParse(duration));
		for (Instance instance : noticing) {
			instance.scheduler.runDue();
		}
	}

	Instance start(String name, Class<?> jobs, String... properties) {
		Instance instance = new Instance(name, properties);
		instance.context.registerBean("jobs", jobs, step(name));
		instance.context.refresh();
		await().until(() -> instance.leadership().candidates("shop").contains(name));
		return instance;
	}

	Step step(String name) {
		return new Step() {

			@Override
			public void run() {
				JobInstances.this.work.run(name);
			}

			@Override
			public Mono<Void> runLater() {
				JobInstances.this.work.runs.add(name);
				return (JobInstances.this.work.mayEnd.getCount() == 0) ? Mono.empty() : Mono.never();
			}

		};
	}

	final class Instance {

		final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

		final ManualScheduler scheduler = new ManualScheduler(() -> JobInstances.this.now);

		Instance(String name, String... properties) {
			TestPropertyValues
				.of("kv.server.mode=external", "kv.client.endpoints=" + JobInstances.this.server.endpoint(),
						"kv.client.request-timeout=30s", "spring.application.name=shop", "kv.leader.identity=" + name)
				.and(properties)
				.applyTo(this.context);
			this.context.register(Application.class);
			if (!List.of(properties).contains("scheduling=false")) {
				this.context.register(Scheduling.class);
			}
			this.context.registerBean(MeterRegistry.class, (Supplier<MeterRegistry>) SimpleMeterRegistry::new);
			this.context.registerBean(SchedulingConfigurer.class,
					() -> (registrar) -> registrar.setScheduler(this.scheduler));
			JobInstances.this.instances.add(this);
		}

		/** Waits until this instance has taken the job over, and runs what is due. */
		Instance awaitLead() {
			await("the record").until(() -> {
				KvOwnership claim = runner().claim();
				return claim != null && stored().contains(" leader=" + claim.token() + " ");
			});
			this.scheduler.runDue();
			runner().newAttempt().run();
			return this;
		}

		Instance awaitList() {
			await("the list").until(() -> !JobInstances.this.client.getAll("leaders/%jobs/shop/%lists/").isEmpty());
			return this;
		}

		/**
		 * Waits until a turn has begun on another thread, and returns the end of that.
		 */
		CompletableFuture<Void> beginTurn() {
			List<String> runs = JobInstances.this.work.runs;
			CompletableFuture<Void> running = CompletableFuture.runAsync(() -> await().until(() -> {
				this.scheduler.runDue();
				Thread.interrupted();
				return !runs.isEmpty();
			}), Thread::startVirtualThread);
			await("a turn").until(() -> !runs.isEmpty());
			return running;
		}

		KvJobOutcome outcomeOf(CompletableFuture<KvJobOutcome> turn) {
			await("the requested turn").until(() -> {
				this.scheduler.runDue();
				return turn.isDone();
			});
			return turn.join();
		}

		JobRunner runner() {
			return (JobRunner) this.context.getBean(JobRegistry.class).jobs().getFirst();
		}

		KvJobs jobs() {
			return this.context.getBean(KvJobs.class);
		}

		KvLeadership leadership() {
			return this.context.getBean(KvLeadership.class);
		}

		void awaitRuns(String... expected) {
			await("the turns").until(() -> {
				this.scheduler.runDue();
				return JobInstances.this.work.runs.size() >= expected.length
						&& stored().startsWith("outcome=succeeded");
			});
			assertThat(JobInstances.this.work.runs).containsExactly(expected);
		}

		JobReport report() {
			return runner().report();
		}

		List<JobReport> actuatorJobs() {
			return requireNonNull(new KvClientEndpoint(this.context).kv().coordination()).jobs();
		}

		double gauge(String name) {
			return meter(name).gauge().value();
		}

		long superseded() {
			return (long) meter("kv.job.superseded").functionCounter().count();
		}

		private RequiredSearch meter(String name) {
			MeterRegistry registry = new SimpleMeterRegistry();
			this.context.getBean(JobMeters.class).bindTo(registry);
			return registry.get(name).tags("role", "shop", "name", "jobs.run");
		}

	}

	/** What the jobs of all instances do. */
	static final class Work {

		final List<String> runs = new CopyOnWriteArrayList<>();

		volatile CountDownLatch mayEnd = new CountDownLatch(0);

		volatile Runnable action = () -> {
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

	@EnableScheduling
	static class Scheduling {

	}

	@EnableAsync
	@EnableResilientMethods
	@ImportAutoConfiguration({ KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class,
			KvClientMetricsAutoConfiguration.class, KvClientEndpointAutoConfiguration.class })
	static class Application {

	}

}
