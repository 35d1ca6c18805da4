package dev.kvserver.spring.boot.autoconfigure;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.lease.SessionPool;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.spring.boot.data.KvMetadataStore;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import dev.kvserver.spring.boot.properties.KvLeaderProperties;
import dev.kvserver.spring.boot.properties.KvLockProperties;
import dev.kvserver.spring.boot.properties.KvRegistrationProperties;
import dev.kvserver.testing.KeyLayoutPage;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Beans and objects that are created without Spring work together. */
class SameDefaultsTests {

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvIntegrationAutoConfiguration.class,
				KvShedLockAutoConfiguration.class))
		.withPropertyValues("kv.server.mode=standalone", "kv.client.request-timeout=1m");

	@Test
	void beansAndPlainObjectsShareTheKeysOfTheKeyLayoutPage() {
		this.runner.withBean(Job.class).run((context) -> {
			KvClient client = context.getBean(KvClient.class);
			KvLocks bean = context.getBean(KvLocks.class);
			KvLocks plain = new KvLocks(client);
			bean.acquire("lock");
			assertThat(plain.tryAcquire("lock")).isNull();
			bean.semaphore("permits", 2).acquire();
			plain.semaphore("permits", 2).acquire();
			assertThat(plain.semaphore("permits", 2).tryAcquire()).isNull();
			bean.readWriteLock("a").acquireRead();
			assertThat(plain.readWriteLock("a").tryAcquireWrite()).isNull();
			plain.readWriteLock("b").acquireWrite();
			assertThat(bean.readWriteLock("b").tryAcquireRead()).isNull();
			SimpleLock job = context.getBean(LockProvider.class)
				.lock(new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO))
				.orElseThrow();
			assertThat(plain.tryAcquire("job")).isNull();
			assertThat(plain.queue("job").get(0).identity()).isEqualTo(context.getBean(KvLeadership.class).identity());

			await().until(() -> context.getBean(KvLeadership.class).leadership("a/b") != null);
			KvElection election = KvElection.join(client, "a/b", "plain", (leadership) -> {
			});
			await().until(() -> election.candidates().contains("plain"));
			assertThat(election.candidates()).hasSize(2).endsWith("plain");

			context.getBean(KvCounters.class).counter("ids").idGenerator(10).next();
			assertThat(new KvCounters(client).counter("ids").idGenerator(10).next()).isEqualTo(11);
			await("a cell after two conflicts").until(() -> {
				client.put("counters/views", "0");
				context.getBean(KvCounters.class).counter("views").incrementAndGet();
				return !client.getAll("counters/views/cell-0").isEmpty();
			});

			context.getBean(KvMetadataStore.class).put("file", "read");
			KeyLayoutPage.assertDescribes("Coordination", client.getAll("").stream().map(KvEntry::keyText).toList());
			job.unlock();
		});
	}

	/** The properties repeat them, since Spring Boot's metadata only shows literals. */
	@Test
	void propertiesHaveTheDefaultsOfTheClient() {
		assertThat(List.of(new KvLockProperties().getTimeToLive(), new KvLeaderProperties().getTimeToLive(),
				new KvRegistrationProperties().getTimeToLive()))
			.containsOnly(SessionPool.DEFAULT_TIME_TO_LIVE);
		assertThat(new KvLeaderProperties().getHandOverTimeout()).isEqualTo(KvElection.DEFAULT_HAND_OVER_TIMEOUT);
		KvClientProperties client = new KvClientProperties();
		var retry = client.getRetry();
		var keepalive = client.getKeepalive();
		List<String> endpoints = List.of("localhost");
		assertThat(GrpcKvStore.builder(endpoints)
			.connectTimeout(client.getConnectTimeout())
			.requestTimeout(client.getRequestTimeout())
			.keepalive(keepalive.getTime(), keepalive.getTimeout(), keepalive.isWithoutCalls())
			.retry(retry.getMaxAttempts(), retry.getBackoff(), retry.getMaxBackoff())
			.loadBalancing(client.getLoadBalancing().name().toLowerCase(Locale.ROOT))).usingRecursiveComparison()
			.isEqualTo(GrpcKvStore.builder(endpoints));
	}

	static class Job {

		@KvLeaderOnly("a/b")
		void run() {
		}

	}

}
