package com.example.locks;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import javax.sql.DataSource;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.data.jpa.autoconfigure.DataJpaRepositoriesAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.jdbc.lock.LockRepository;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Spring Integration's locks and leaders. The control is its registry for JDBC. */
@SpringBootTest(webEnvironment = WebEnvironment.NONE, properties = { "kv.server.listen.enabled=false",
		"spring.sql.init.schema-locations=classpath:org/springframework/integration/jdbc/schema-h2.sql" })
class LockRegistryControlTests {

	private static final Duration LONG = Duration.ofMinutes(1);

	@Autowired
	private RenewableLockRegistry<DistributedLock> registry;

	private boolean isFreeForOthers(String key) {
		return CompletableFuture.supplyAsync(() -> {
			Lock lock = this.registry.obtain(key);
			boolean free = lock.tryLock();
			if (free) {
				lock.unlock();
			}
			return free;
		}, (task) -> new Thread(task).start()).join();
	}

	@Test
	void keyWhoseTextDiffersBetweenInstancesIsRefused() {
		assertThatIllegalArgumentException().isThrownBy(() -> this.registry.obtain(new Object()));
	}

	@Test
	void keyHasOneLockObject(@Autowired ExpirableLockRegistry<DistributedLock> expirable) {
		Lock lock = this.registry.obtain("a/b");
		lock.lock();
		try {
			expirable.expireUnusedOlderThan(0);
			assertThat(this.registry.obtain("a/b")).isSameAs(lock).isNotEqualTo(this.registry.obtain("a"));
			assertThat(isFreeForOthers("a/b")).isFalse();
			assertThat(isFreeForOthers("a")).isTrue();
			assertThat(isFreeForOthers("")).isTrue();
		}
		finally {
			lock.unlock();
		}
	}

	@Test
	@SuppressWarnings("LockNotBeforeTry") // no other test uses the key
	void onlyTheHolderRenewsAndUnlocks() throws InterruptedException {
		DistributedLock lock = this.registry.obtain("renewed");
		lock.lock(LONG);
		assertThat(lock.tryLock(Duration.ZERO, LONG)).isTrue();
		this.registry.renewLock("renewed", LONG);
		this.registry.renewLock("renewed");
		lock.unlock();
		assertThat(isFreeForOthers("renewed")).isFalse();
		lock.unlock();
		assertThat(isFreeForOthers("renewed")).isTrue();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
		assertThatExceptionOfType(IllegalMonitorStateException.class)
			.isThrownBy(() -> this.registry.renewLock("renewed"));
	}

	@Test
	void interruptedHolderDoesNotLockAgainButUnlocks() throws InterruptedException {
		Lock lock = this.registry.obtain("interrupted");
		lock.lockInterruptibly();
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(lock::lockInterruptibly);
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS));
		lock.unlock();
		assertThat(isFreeForOthers("interrupted")).isTrue();
	}

	@Test
	void initiatorOfTheApplicationRunsTheOnlyElection(@Autowired LockRegistryLeaderInitiator initiator,
			@Autowired Application application) throws InterruptedException {
		initiator.start();
		assertThat(application.sources.poll(30, TimeUnit.SECONDS)).isSameAs(initiator);
		assertThat(isFreeForOthers("files")).isFalse();
		initiator.stop();
		assertThat(application.sources.poll(30, TimeUnit.SECONDS)).isSameAs(initiator);
		assertThat(application.sources).isEmpty();
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration(
			exclude = { HibernateJpaAutoConfiguration.class, DataJpaRepositoriesAutoConfiguration.class })
	static class Application {

		private final BlockingQueue<Object> sources = new LinkedBlockingQueue<>();

		@EventListener
		void leadershipChanged(AbstractLeaderEvent event) {
			this.sources.add(event.getSource());
		}

		@Bean
		@Profile("reference")
		DefaultLockRepository lockRepository(DataSource database) {
			return new DefaultLockRepository(database);
		}

		@Bean
		@Profile("reference")
		JdbcLockRegistry lockRegistry(LockRepository repository) {
			return new JdbcLockRegistry(repository);
		}

		@Bean
		Candidate candidate() {
			return new DefaultCandidate("reader", "files");
		}

		@Bean
		LockRegistryLeaderInitiator initiator(LockRegistry<?> registry, Candidate candidate) {
			LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry, candidate);
			initiator.setAutoStartup(false);
			return initiator;
		}

	}

}
