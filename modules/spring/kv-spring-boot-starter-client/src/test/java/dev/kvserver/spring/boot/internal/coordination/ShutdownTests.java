package dev.kvserver.spring.boot.internal.coordination;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.connection.KvClientCustomizer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Locks and claims of jobs for which an application waits when it is closed. */
@Timeout(120)
class ShutdownTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final RemoteServer server = new RemoteServer(null);

	private final KvClient other = KvClient.builder(this.server.server().store()).build();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + this.server.endpoint(),
				"kv.client.request-timeout=30s");

	@AfterEach
	void stop() {
		this.other.close();
		this.server.close();
	}

	/** The executor is created first, so Spring would destroy it after the locks. */
	@Test
	void jobKeepsItsLockUntilItsExecutorHasWaitedForIt() {
		CompletableFuture<Void> awaited = new CompletableFuture<>();
		AtomicBoolean heldToTheEnd = new AtomicBoolean();
		this.runner.withBean(ThreadPoolTaskExecutor.class, () -> new WaitingExecutor(awaited)).run((context) -> {
			KvOwnership lock = context.getBean(KvLocks.class).acquire("import");
			context.getBean(ThreadPoolTaskExecutor.class).execute(() -> {
				awaited.join();
				heldToTheEnd.set(lock.isHeld());
			});
		});
		assertThat(heldToTheEnd).isTrue();
		assertThat(this.other.getAll("locks/")).isEmpty();
	}

	@Test
	void waitersAreCancelledBeforeABeanWaitsForThem() throws InterruptedException {
		KvOwnership taken = new KvLocks(this.other).acquire("import");
		this.runner.withBean(Workers.class).run((context) -> {
			Workers workers = context.getBean(Workers.class);
			Future<?> acquiring = workers.threads.submit(() -> workers.locks.acquire("import"));
			await("the waiter").until(() -> this.other.getAll("locks/import/").size() == 2);

			context.getSourceApplicationContext().close();

			assertThat(workers.endedWithItsLock).isTrue();
			assertThat(acquiring).failsWithin(TIMEOUT)
				.withThrowableThat()
				.withCauseInstanceOf(CancellationException.class);
		});
		assertThat(taken.isHeld()).isTrue();
	}

	@Test
	void holderIsNotifiedAlthoughTheExecutorOfTheClientHasEnded() {
		ExecutorService pool = Executors.newCachedThreadPool();
		AtomicBoolean notified = new AtomicBoolean();
		this.runner.withBean("pool", ExecutorService.class, () -> pool, (bean) -> bean.setDestroyMethodName("shutdown"))
			.withBean(KvClientCustomizer.class, () -> (client) -> client.executor(pool))
			.run((context) -> context.getBean(KvLocks.class).acquire("import").onLost(() -> notified.set(true)));
		assertThat(notified).isTrue();
		assertThat(this.other.getAll("locks/")).isEmpty();
	}

	/** Waits for its jobs when it is destroyed, as with {@code await-termination}. */
	@SuppressWarnings("serial")
	static final class WaitingExecutor extends ThreadPoolTaskExecutor {

		private final CompletableFuture<Void> awaited;

		WaitingExecutor(CompletableFuture<Void> awaited) {
			this.awaited = awaited;
			setWaitForTasksToCompleteOnShutdown(true);
			setAwaitTerminationMillis(TIMEOUT.toMillis());
		}

		@Override
		public void destroy() {
			this.awaited.complete(null);
			super.destroy();
		}

	}

	/** Has its own threads, and waits for them when it is destroyed. */
	static final class Workers implements DisposableBean {

		private final ExecutorService threads = Executors.newCachedThreadPool();

		private final KvLocks locks;

		private final KvOwnership held;

		private boolean endedWithItsLock;

		Workers(KvLocks locks) throws InterruptedException {
			this.locks = locks;
			this.held = locks.acquire("export");
		}

		@Override
		public void destroy() throws InterruptedException {
			this.threads.shutdown();
			this.endedWithItsLock = this.threads.awaitTermination(30, TimeUnit.SECONDS) && this.held.isHeld();
		}

	}

}
