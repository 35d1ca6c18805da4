package dev.kvserver.spring.boot.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.util.TrackingLockProviderWrapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvShedLockAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.leader.KvLeadershipGrantedEvent;
import dev.kvserver.spring.boot.lock.KvLockProvider;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Leaders and jobs that end in an unusual way. */
class FailingHoldersTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final RemoteServer server = new RemoteServer(null);

	private final KvClient other = KvClient.builder(this.server.server().store()).build();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvShedLockAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + this.server.endpoint(),
				"kv.client.request-timeout=30s");

	/** Completed when the application has failed as the leader. */
	private final CompletableFuture<Void> failed = new CompletableFuture<>();

	@AfterEach
	void stop() {
		this.other.close();
		this.server.close();
	}

	@Test
	void leaderWhoseListenerFailsHandsOver() {
		this.runner.withBean(Listener.class, Listener::new).run((context) -> {
			context.getBean(KvLeadership.class).leadership("files");
			assertThat(this.failed).succeedsWithin(TIMEOUT);
			CompletableFuture<KvOwnership> granted = new CompletableFuture<>();
			KvElection election = KvElection.join(this.other, "files", "other", granted::complete);
			assertThat(granted).succeedsWithin(TIMEOUT);
			await().until(() -> election.candidates().size() == 2);
		});
	}

	/** The executor is created first, so Spring would destroy it after the client. */
	@Test
	void jobThatTheShutdownInterruptsReleasesItsLock() {
		assertThatInterruptedJobReleasesItsLock(
				this.runner.withBean(ThreadPoolTaskExecutor.class, FailingHoldersTests::executor));
	}

	@Test
	void jobReleasesItsLockIfTheApplicationWrapsTheProvider() {
		assertThatInterruptedJobReleasesItsLock(this.runner.withUserConfiguration(WrappedProvider.class));
	}

	private void assertThatInterruptedJobReleasesItsLock(ApplicationContextRunner application) {
		application.run((context) -> {
			assertThat(context).hasSingleBean(LockProvider.class);
			LockingTaskExecutor jobs = new DefaultLockingTaskExecutor(context.getBean(LockProvider.class));
			CountDownLatch started = new CountDownLatch(1);
			Runnable job = () -> {
				started.countDown();
				try {
					new CountDownLatch(1).await();
				}
				catch (InterruptedException ex) {
					Thread.currentThread().interrupt();
				}
			};
			context.getBean(ThreadPoolTaskExecutor.class)
				.execute(() -> jobs.executeWithLock(job,
						new LockConfiguration(ClockProvider.now(), "job", Duration.ofHours(12), Duration.ofHours(1))));
			assertThat(started.await(30, TimeUnit.SECONDS)).isTrue();
		});
		assertThat(this.other.getAll("locks/job/")).singleElement()
			.satisfies((key) -> assertThat(Instant.parse(key.text().replaceFirst(" holder=.*", "")))
				.isBefore(ClockProvider.now().plus(Duration.ofHours(2))));
	}

	/** Interrupts its jobs when it is destroyed, without waiting for them before. */
	private static ThreadPoolTaskExecutor executor() {
		ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
		executor.setAcceptTasksAfterContextClose(true);
		return executor;
	}

	@Configuration(proxyBeanMethods = false)
	static class WrappedProvider {

		@Bean
		ThreadPoolTaskExecutor jobs() {
			return executor();
		}

		@Bean
		LockProvider lockProvider(KvClient client) {
			return new TrackingLockProviderWrapper(new KvLockProvider(client));
		}

	}

	/** Fails to start the work of the leader. */
	final class Listener {

		@EventListener(KvLeadershipGrantedEvent.class)
		void granted() {
			FailingHoldersTests.this.failed.complete(null);
			throw new NoClassDefFoundError("on purpose");
		}

	}

}
