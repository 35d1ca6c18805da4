package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;
import dev.kvserver.spring.boot.lock.KvLocked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

/** {@link KvLocked} on the fixture's clock, in an application without transactions. */
@SpringBootTest(classes = LockedMethodsTests.Application.class)
@AutoConfigureTestKv
@DirtiesContext
@Timeout(120)
class LockedMethodsTests {

	@Autowired
	private TestKv kv;

	@Autowired
	private Prices prices;

	@Test
	void worksWithoutSpringTransactions(@Autowired KvLocks locks) {
		assertThat(ClassUtils.isPresent("org.springframework.transaction.TransactionDefinition", null)).isFalse();
		this.prices.update(() -> assertThat(locks.queue("prices")).hasSize(1));
		assertThat(locks.queue("prices")).isEmpty();
	}

	@Test
	void lockIsLostIfTheClockPassesItsTimeToLive() {
		assertThatThrownBy(() -> this.prices.update(() -> this.kv.advance(Duration.ofSeconds(11))))
			.isInstanceOf(KvLockLostException.class);
		this.prices.update(() -> this.kv.advance(Duration.ofSeconds(3)));
	}

	@Test
	void waitEndsWhenTheClockAdvances(@Autowired KvLocks locks) throws InterruptedException {
		try (KvOwnership taken = locks.acquire("prices")) {
			CompletableFuture<Void> call = CompletableFuture.runAsync(() -> this.prices.update(taken::close));
			while (!call.isDone()) {
				this.kv.advance(Duration.ofSeconds(3));
			}
			assertThatThrownBy(call::join).hasCauseInstanceOf(KvLockTimeoutException.class);
		}
	}

	@Test
	void beanMethodCanReturnAMockOfTheLocks(@Autowired ApplicationContext context) {
		KvLocks locks = mock(KvLocks.class);
		assertThat(context.getAutowireCapableBeanFactory().initializeBean(locks, "mockedLocks")).isSameAs(locks);
	}

	static class Prices {

		@KvLocked(value = "'prices'", maxWait = "5m")
		void update(Runnable work) {
			work.run();
		}

	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Prices.class)
	static class Application {

	}

}
