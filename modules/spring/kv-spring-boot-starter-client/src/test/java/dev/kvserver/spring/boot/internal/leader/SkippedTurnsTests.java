package dev.kvserver.spring.boot.internal.leader;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Jobs whose turn comes while another instance is the leader. */
@Timeout(120)
class SkippedTurnsTests {

	private final RemoteServer server = new RemoteServer(null);

	private final ApplicationContextRunner instance = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
		.withBean(Jobs.class)
		.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + this.server.endpoint(),
				"kv.client.request-timeout=30s", "spring.application.name=shop");

	@AfterEach
	void stop() {
		this.server.close();
	}

	/** The scheduler has one thread, which runs the due tasks in order. */
	private static List<String> runsSoFar(ApplicationContext context) throws Exception {
		context.getBean(ThreadPoolTaskScheduler.class).submit(() -> {
		}).get(30, TimeUnit.SECONDS);
		return context.getBean(Jobs.class).runs();
	}

	private static void awaitFourRuns(ApplicationContext context) throws Exception {
		await("the jobs").until(() -> context.getBean(Jobs.class).runs().size() >= 4);
		assertThat(runsSoFar(context)).containsExactlyInAnyOrder("rate", "delay", "reactive", "once");
	}

	private static void awaitCandidates(ApplicationContext context) {
		await("two candidates").until(() -> context.getBean(KvLeadership.class).candidates("shop").size() == 2);
	}

	@Test
	void onlyInstanceRunsEachJobOnce() {
		this.instance.run(SkippedTurnsTests::awaitFourRuns);
	}

	@Test
	void newLeaderRunsTheJobsThatItHasSkippedOnce() {
		this.instance.run((old) -> {
			awaitFourRuns(old);
			this.instance.run((next) -> {
				awaitCandidates(old);
				assertThat(runsSoFar(next)).isEmpty();
				next.getBean(Jobs.class).nightly();
				old.getBean(KvLeadership.class).stepDown("shop").get(30, TimeUnit.SECONDS);
				awaitFourRuns(next);
				awaitCandidates(next);
				// The first instance has skipped nothing.
				next.getBean(KvLeadership.class).stepDown("shop").get(30, TimeUnit.SECONDS);
				await("the leadership").until(() -> old.getBean(KvLeadership.class).leadership("shop") != null);
				old.getBean(KvLeadership.class).stepDown("shop").get(30, TimeUnit.SECONDS);
				awaitFourRuns(old);
				awaitFourRuns(next);
			});
		});
	}

	@Test
	void methodWithTwoSchedulesRunsOnceInEachBean() {
		this.instance.run((old) -> {
			awaitFourRuns(old);
			this.instance.withBean("first", TwoSchedules.class).withBean("second", TwoSchedules.class).run((next) -> {
				awaitCandidates(old);
				assertThat(runsSoFar(next)).isEmpty();
				old.getBean(KvLeadership.class).stepDown("shop").get(30, TimeUnit.SECONDS);
				Collection<TwoSchedules> beans = next.getBeansOfType(TwoSchedules.class).values();
				await("both beans").until(() -> beans.stream().allMatch((bean) -> bean.runs() > 0));
				awaitFourRuns(next);
				assertThat(beans).extracting(TwoSchedules::runs).containsExactly(1, 1);
			});
		});
	}

	@Test
	void reactiveMethodGetsTheContextOfItsSubscriber() {
		this.instance.run((context) -> {
			awaitFourRuns(context);
			Mono<String> tenant = context.getBean(Jobs.class).tenant();
			assertThat(tenant.contextWrite((values) -> values.put("tenant", "north")).block()).isEqualTo("north");
		});
	}

	static class TwoSchedules {

		private final AtomicInteger runs = new AtomicInteger();

		int runs() {
			return this.runs.get();
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "24h")
		@Scheduled(fixedDelayString = "7h")
		@Scheduled(cron = "0 0 0 29 2 *")
		void run() {
			this.runs.incrementAndGet();
		}

	}

	@EnableScheduling
	static class Jobs {

		private final List<String> runs = new CopyOnWriteArrayList<>();

		List<String> runs() {
			return this.runs;
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "24h")
		void rate() {
			this.runs.add("rate");
		}

		@KvLeaderOnly
		@Scheduled(fixedDelayString = "24h")
		void delay() {
			this.runs.add("delay");
		}

		@KvLeaderOnly
		@Scheduled(fixedDelayString = "24h")
		Mono<Void> reactive() {
			return Mono.fromRunnable(() -> this.runs.add("reactive"));
		}

		@KvLeaderOnly
		@Scheduled(initialDelay = 0)
		void once() {
			this.runs.add("once");
		}

		@KvLeaderOnly
		@Scheduled(fixedRateString = "24h", initialDelayString = "1h")
		void notDueYet() {
			this.runs.add("not due yet");
		}

		@KvLeaderOnly
		@Scheduled(cron = "0 0 0 29 2 *")
		void nightly() {
			this.runs.add("cron");
		}

		@KvLeaderOnly
		Mono<String> tenant() {
			return Mono.deferContextual((values) -> Mono.justOrEmpty(values.<String>getOrEmpty("tenant")));
		}

	}

}
