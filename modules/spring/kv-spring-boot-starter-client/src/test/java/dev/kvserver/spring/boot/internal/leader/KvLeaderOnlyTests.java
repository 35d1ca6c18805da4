package dev.kvserver.spring.boot.internal.leader;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import dev.kvserver.spring.boot.leader.KvLeadershipRevokedEvent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Several instances of an application with the same server.
 */
@Timeout(120)
class KvLeaderOnlyTests {

	private final RemoteServer server = new RemoteServer(null);

	private final ApplicationContextRunner runner = new ApplicationContextRunner().withConfiguration(AutoConfigurations
		.of(InMemoryServer.class, KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class));

	@AfterEach
	void stop() {
		this.server.close();
	}

	private ApplicationContextRunner instance(String name) {
		return this.runner.withBean(Jobs.class)
			.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + this.server.endpoint(),
					"kv.client.request-timeout=30s", "kv.leader.identity=" + name, "spring.application.name=shop");
	}

	private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
		return requireNonNull(queue.poll(30, TimeUnit.SECONDS));
	}

	private static Jobs leading(ApplicationContext context) throws InterruptedException {
		Jobs jobs = context.getBean(Jobs.class);
		assertThat(next(jobs.events().granted()).role()).isEqualTo("shop");
		return jobs;
	}

	@Test
	void methodsOnlyRunInTheLeader() {
		instance("blue").run((blue) -> {
			Jobs leader = leading(blue);
			assertThat(leader.run()).isEqualTo("done");
			assertThat(leader.maybe()).hasValue("done");
			assertThat(leader.many().collectList().block()).containsExactly("done");
			instance("green").run((green) -> {
				Jobs follower = green.getBean(Jobs.class);
				assertThat(follower.run()).isNull();
				assertThat(follower.report()).isNull();
				assertThat(follower.composed()).isNull();
				assertThat(follower.maybe()).isEmpty();
				Flux<String> many = follower.many();
				assertThat(many.collectList().block()).isEmpty();
				KvLeadership leadership = blue.getBean(KvLeadership.class);
				assertThat(leadership.leader("other")).isNull();
				assertThat(leadership.roles()).containsExactly("shop");
				assertThat(leadership.identity()).isEqualTo("blue");
				await().until(() -> leadership.candidates("shop").equals(List.of("blue", "green")));
				leadership.stepDown("shop").get(30, TimeUnit.SECONDS);
				leading(green);
				assertThat(next(leader.events().revoked()).role()).isEqualTo("shop");
				assertThat(leader.run()).isNull();
				assertThat(follower.run()).isEqualTo("done");
				assertThat(many.collectList().block()).containsExactly("done");
			});
			leading(blue);
		});
	}

	@Test
	void methodThatReturnsAPublisherRunsForEachSubscriptionOfTheLeader() {
		instance("blue").run((blue) -> {
			Jobs leader = leading(blue);
			AtomicInteger calls = new AtomicInteger();
			Supplier<Mono<Integer>> counted = () -> Mono.just(calls.incrementAndGet());
			instance("green").run((green) -> green.getBean(Jobs.class).eager(counted).block());
			assertThat(calls).hasValue(0);
			Mono<Integer> work = leader.eager(counted);
			assertThat(work.repeat(1).collectList().block()).containsExactly(1, 2);
			Mono<Integer> failing = leader.eager(() -> Mono.just(Integer.valueOf("none")));
			assertThat(failing.toFuture()).failsWithin(Duration.ofSeconds(30))
				.withThrowableThat()
				.withCauseInstanceOf(NumberFormatException.class);
		});
	}

	@Test
	void publisherIsNotSubscribedIfTheLeadershipHasEndedDuringItsMethod() {
		instance("blue").withPropertyValues("kv.leader.hand-over-timeout=1ms").run((blue) -> {
			AtomicInteger subscriptions = new AtomicInteger();
			Jobs leader = leading(blue);
			Mono<Integer> work = leader.eager(() -> {
				blue.getBean(KvLeadership.class).stepDown("shop").join();
				await("the end of the leadership").until(() -> !leader.events().revoked().isEmpty());
				return Mono.defer(() -> Mono.just(subscriptions.incrementAndGet()));
			});
			assertThatExceptionOfType(CancellationException.class).isThrownBy(work::block);
			assertThat(subscriptions).hasValue(0);
		});
	}

	@Test
	void nextInstanceLeadsWhenTheWorkOfAClosedOneHasEnded() {
		instance("green").run((green) -> {
			instance("blue").run((blue) -> {
				Jobs jobs = leading(green);
				CompletableFuture<Void> working = CompletableFuture.runAsync(jobs::work);
				assertThat(jobs.started().await(30, TimeUnit.SECONDS)).isTrue();
				CompletableFuture<Void> closing = CompletableFuture
					.runAsync(green.getSourceApplicationContext()::close);
				LeadershipLifecycle leadership = green.getBean(LeadershipLifecycle.class);
				await().until(() -> !leadership.isRunning());
				assertThat(jobs.run()).isNull();
				assertThat(blue.getBean(Jobs.class).events().granted()).isEmpty();
				jobs.mayEnd().countDown();
				leading(blue);
				assertThat(working).succeedsWithin(Duration.ofSeconds(30));
				assertThat(closing).succeedsWithin(Duration.ofSeconds(30));
			});
		});
	}

	@Test
	void workCanBeCompletedWhileTheLeadershipIsHandedOver() {
		instance("blue").withBean(Outer.class).run((blue) -> {
			leading(blue);
			Outer outer = blue.getBean(Outer.class);
			CompletableFuture<String> working = CompletableFuture.supplyAsync(outer::work);
			assertThat(outer.started().await(30, TimeUnit.SECONDS)).isTrue();
			KvLeadership leadership = blue.getBean(KvLeadership.class);
			CompletableFuture<?> handedOver = leadership.stepDown("shop");
			await().until(() -> leadership.leadership("shop") == null);
			assertThat(blue.getBean(Jobs.class).run()).isNull();
			outer.mayEnd().countDown();
			assertThat(working).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("done");
			assertThat(handedOver).succeedsWithin(Duration.ofSeconds(30));
		});
	}

	@Test
	void workThatDoesNotEndIsInterrupted() {
		instance("blue").withPropertyValues("kv.leader.hand-over-timeout=10ms").run((blue) -> {
			Jobs jobs = leading(blue);
			CompletableFuture<Void> working = CompletableFuture.runAsync(jobs::work);
			assertThat(jobs.started().await(30, TimeUnit.SECONDS)).isTrue();
			blue.getSourceApplicationContext().stop();
			assertThat(working).failsWithin(Duration.ofSeconds(30));
			await().until(() -> this.server.server().status().keys() == 0);
		});
	}

	@Test
	void workOnAThreadOfItsOwnIsInterruptedThere() {
		instance("blue").withBean(Background.class)
			.withPropertyValues("kv.leader.hand-over-timeout=10ms")
			.run((blue) -> {
				leading(blue);
				Background background = blue.getBean(Background.class);
				CompletableFuture<Void> working = background.work();
				assertThat(background.started().await(30, TimeUnit.SECONDS)).isTrue();
				blue.getSourceApplicationContext().stop();
				assertThat(working).failsWithin(Duration.ofSeconds(30));
			});
	}

	@Test
	void subscriptionIsCancelledWhenTheLeadershipIsLost() {
		instance("blue").run((blue) -> {
			Jobs jobs = leading(blue);
			CompletableFuture<Void> cancelled = new CompletableFuture<>();
			CompletableFuture<Void> working = jobs.endless(() -> cancelled.complete(null)).then().toFuture();
			blue.getBean(KvClient.class).deleteAll("leaders/");
			assertThat(cancelled).succeedsWithin(Duration.ofSeconds(30));
			await().until(working::isCancelled);
		});
	}

	@Test
	void workMayCloseTheApplication() {
		instance("blue").run((blue) -> {
			leading(blue).close(blue.getSourceApplicationContext());
			assertThat(Thread.interrupted()).isFalse();
			assertThat(this.server.server().status().keys()).isZero();
		});
	}

	@Test
	void roleCanStartWithTheNameOfAnother() {
		instance("blue").run((blue) -> {
			Jobs jobs = leading(blue);
			KvLeadership leadership = blue.getBean(KvLeadership.class);
			leadership.leadership("shop/prices");
			assertThat(next(jobs.events().granted()).role()).isEqualTo("shop/prices");
			leadership.stepDown("shop").get(30, TimeUnit.SECONDS);
			leading(blue);
		});
	}

	@Test
	void clientCanBeCreatedWhileOtherThreadsUseTheLeadership() {
		instance("blue").run((blue) -> {
			AtomicReference<KvLeadership> created = new AtomicReference<>();
			Supplier<KvClient> client = () -> {
				CompletableFuture<Set<String>> roles = CompletableFuture
					.supplyAsync(() -> requireNonNull(created.get()).roles());
				assertThat(roles).succeedsWithin(Duration.ofSeconds(30));
				return blue.getBean(KvClient.class);
			};
			LeadershipLifecycle leadership = new LeadershipLifecycle(blue, client,
					new LeadershipLifecycle.Settings("other/", Duration.ofSeconds(10), "blue", Duration.ofSeconds(1)),
					new KvLeaderOnlyBeanPostProcessor(blue.getBeanFactory(), "shop"));
			created.set(leadership);
			leadership.leadership("a");
			leadership.start();
			leadership.leadership("b");
			await().until(() -> leadership.leadership("a") != null && leadership.leadership("b") != null);
			leadership.stop();
		});
	}

	@Test
	void pausedContextReleasesLocksAndLeadership() {
		instance("blue").run((blue) -> {
			leading(blue);
			KvOwnership lock = requireNonNull(blue.getBean(KvLocks.class).tryAcquire("import"));
			blue.getSourceApplicationContext().pause();
			assertThat(lock.isHeld()).isFalse();
			assertThat(blue.getBean(KvLeadership.class).leadership("shop")).isNull();
			blue.getSourceApplicationContext().restart();
			leading(blue);
			assertThat(blue.getBean(KvLocks.class).tryAcquire("import")).isNotNull();
		});
	}

	@ParameterizedTest
	@ValueSource(classes = { FinalJob.class, PrivateJob.class, PrimitiveJob.class })
	void methodThatCannotBeGuardedFailsTheStart(Class<?> type) {
		this.runner.withUserConfiguration(type)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("work()' of bean '")
				.hasMessageContaining("would run in every instance"));
	}

	@Test
	void scheduledMethodIsGuarded() {
		instance("blue").withBean(Schedule.class).run((blue) -> {
			assertThat(next(blue.getBean(Schedule.class).leading())).isTrue();
			assertThat(blue.getBean(KvLeadership.class).leadership("schedule")).isNotNull();
		});
	}

	@Test
	void timeToLiveOfLocksMustBePositive() {
		this.runner.withPropertyValues("kv.lock.time-to-live=0")
			.run((context) -> assertThat(context).getFailure()
				.hasRootCauseMessage(
						"Property kv.lock.time-to-live with " + "value 'PT0S' is invalid: It must be above 0."));
	}

	/** The events that listeners have received. */
	record Events(BlockingQueue<KvLeadershipGrantedEvent> granted, BlockingQueue<KvLeadershipRevokedEvent> revoked) {

	}

	interface Reports {

		@KvLeaderOnly
		@Nullable String report();

	}

	@Target(ElementType.METHOD)
	@Retention(RetentionPolicy.RUNTIME)
	@KvLeaderOnly
	@interface LeaderJob {

	}

	static class Jobs implements Reports {

		private final Events events = new Events(new LinkedBlockingQueue<>(), new LinkedBlockingQueue<>());

		private final CountDownLatch started = new CountDownLatch(1);

		private final CountDownLatch mayEnd = new CountDownLatch(1);

		Events events() {
			return this.events;
		}

		CountDownLatch started() {
			return this.started;
		}

		CountDownLatch mayEnd() {
			return this.mayEnd;
		}

		@EventListener
		void granted(KvLeadershipGrantedEvent event) {
			this.events.granted().add(event);
		}

		@EventListener
		void revoked(KvLeadershipRevokedEvent event) {
			this.events.revoked().add(event);
		}

		@KvLeaderOnly
		@Nullable String run() {
			return "done";
		}

		@Override
		public @Nullable String report() {
			return "done";
		}

		@LeaderJob
		@Nullable String composed() {
			return "done";
		}

		@KvLeaderOnly
		void close(ConfigurableApplicationContext application) {
			application.close();
		}

		@KvLeaderOnly
		Optional<String> maybe() {
			return Optional.of("done");
		}

		@KvLeaderOnly
		Flux<String> many() {
			return Flux.just("done");
		}

		@KvLeaderOnly
		Mono<Integer> eager(Supplier<Mono<Integer>> work) {
			return work.get();
		}

		@KvLeaderOnly
		Flux<String> endless(Runnable onCancel) {
			return Flux.<String>never().doOnCancel(onCancel);
		}

		@KvLeaderOnly
		void work() {
			this.started.countDown();
			try {
				this.mayEnd.await();
			}
			catch (InterruptedException ex) {
				throw new IllegalStateException(ex);
			}
		}

	}

	@EnableAsync
	static class Background {

		private final CountDownLatch started = new CountDownLatch(1);

		CountDownLatch started() {
			return this.started;
		}

		@Async
		@KvLeaderOnly
		CompletableFuture<Void> work() throws InterruptedException {
			this.started.countDown();
			new CountDownLatch(1).await();
			return CompletableFuture.completedFuture(null);
		}

	}

	@EnableScheduling
	static class Schedule {

		private final BlockingQueue<Boolean> leading = new LinkedBlockingQueue<>();

		private final KvLeadership leadership;

		Schedule(KvLeadership leadership) {
			this.leadership = leadership;
		}

		BlockingQueue<Boolean> leading() {
			return this.leading;
		}

		@KvLeaderOnly("schedule")
		@Scheduled(fixedDelay = 1)
		void run() {
			this.leading.add(this.leadership.leadership("schedule") != null);
		}

	}

	/** Calls another guarded method. */
	static class Outer {

		private final CountDownLatch started = new CountDownLatch(1);

		private final CountDownLatch mayEnd = new CountDownLatch(1);

		private final Jobs inner;

		Outer(Jobs inner) {
			this.inner = inner;
		}

		CountDownLatch started() {
			return this.started;
		}

		CountDownLatch mayEnd() {
			return this.mayEnd;
		}

		@KvLeaderOnly
		@Nullable String work() {
			this.started.countDown();
			try {
				this.mayEnd.await();
			}
			catch (InterruptedException ex) {
				throw new IllegalStateException(ex);
			}
			return this.inner.run();
		}

	}

	static class FinalJob {

		@KvLeaderOnly
		final void work() {
		}

	}

	static class PrivateJob {

		@KvLeaderOnly
		@SuppressWarnings("UnusedMethod") // found by its annotation
		private void work() {
		}

	}

	static class PrimitiveJob {

		@KvLeaderOnly
		int work() {
			return 1;
		}

	}

}
