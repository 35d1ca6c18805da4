package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.concurrency.KvReadWriteLock;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.lock.KvLockRegistry;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The {@code KvLocks} bean in a transaction that has no database. */
@Timeout(120)
class TransactionScopeTests {

	private final Manager manager = new Manager();

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class))
		.withPropertyValues("kv.client.request-timeout=30s");

	private TransactionStatus begin() {
		return this.manager.getTransaction(null);
	}

	private void inTransaction(ThrowingConsumer<KvLocks> work, ThrowingConsumer<KvLocks> afterwards) {
		beanInTransaction((locks) -> work.accept(locks.allowingEarlierReads()), afterwards);
	}

	private void beanInTransaction(ThrowingConsumer<KvLocks> work, ThrowingConsumer<KvLocks> afterwards) {
		this.runner.run((context) -> {
			KvLocks locks = context.getBean(KvLocks.class);
			TransactionStatus transaction = begin();
			try {
				work.accept(locks);
			}
			finally {
				this.manager.commit(transaction);
			}
			afterwards.accept(locks);
		});
	}

	private static void assertAllReleased(KvLocks locks) {
		assertThat(locks.held()).isEmpty();
	}

	@Test
	void allKindsOfNewLocksAreRefused() {
		beanInTransaction((locks) -> {
			for (ThrowingCallable call : List.<ThrowingCallable>of(() -> locks.acquire("a"),
					() -> locks.tryAcquire("a"), () -> locks.tryAcquire("a", Duration.ofMinutes(1)),
					locks.lock("a")::lock, locks.lock("a")::lockInterruptibly, locks.lock("a")::tryLock,
					locks.readWriteLock("a")::acquireRead, locks.readWriteLock("a")::acquireWrite,
					locks.semaphore("a", 1)::acquire)) {
				assertThatExceptionOfType(IllegalTransactionStateException.class).isThrownBy(call)
					.withMessageContainingAll("'a'", "in a transaction", "allowingEarlierReads()");
			}
			assertAllReleased(locks);
		}, TransactionScopeTests::assertAllReleased);
	}

	@Test
	void viewSharesItsLocksWithTheBean() {
		beanInTransaction((locks) -> {
			KvLocks view = locks.allowingEarlierReads();
			assertThat(view.lock("a")).isEqualTo(locks.lock("a"));
			view.acquire("a").close();
			locks.acquire("a").close();
			assertThat(locks.held()).extracting(KvOwnership::name).containsExactly("a");
		}, TransactionScopeTests::assertAllReleased);
	}

	@Test
	void refusedWriteLockLeavesTheReadLockToTheTransaction() {
		beanInTransaction((locks) -> {
			locks.allowingEarlierReads().readWriteLock("a").acquireRead().close();
			assertThatExceptionOfType(IllegalTransactionStateException.class)
				.isThrownBy(locks.readWriteLock("a")::acquireWrite);
			assertThat(locks.held()).hasSize(1);
		}, TransactionScopeTests::assertAllReleased);
	}

	@Test
	void allKindsOfLocksAreKeptAndCanBeTakenAgain() {
		inTransaction((locks) -> {
			KvOwnership first = locks.acquire("a");
			first.close();
			assertThat(first.isHeld()).isFalse();
			try (KvOwnership second = requireNonNull(locks.tryAcquire("a"))) {
				assertThat(second.token()).isEqualTo(first.token());
			}
			for (String name : List.of("a", "b", "b")) {
				Lock lock = locks.lock(name);
				assertThat(lock.tryLock()).isTrue();
				lock.unlock();
			}
			locks.semaphore("c", 1).acquire().close();
			locks.readWriteLock("d").acquireRead().close();
			locks.readWriteLock("d").acquireRead().close();
			assertThat(locks.held()).extracting(KvOwnership::name).containsExactlyInAnyOrder("a", "b", "c", "d");
		}, TransactionScopeTests::assertAllReleased);
	}

	@Test
	void lockThatIsStillOpenOutlastsTheTransaction() {
		AtomicReference<KvOwnership> open = new AtomicReference<>();
		inTransaction((locks) -> open.set(locks.acquire("a")), (locks) -> {
			KvOwnership lock = requireNonNull(open.get());
			assertThat(lock.isHeld()).isTrue();
			CompletableFuture.runAsync(lock::close).join();
			assertAllReleased(locks);
		});
	}

	@Test
	void writeLockCanFollowAReadLockAndTheReverse() {
		inTransaction((locks) -> {
			KvReadWriteLock lock = locks.readWriteLock("a");
			lock.acquireRead().close();
			lock.acquireWrite().close();
			lock.acquireRead().close();
			assertThat(locks.queue("a")).hasSize(1);
		}, TransactionScopeTests::assertAllReleased);
	}

	@Test
	void registryAndPermitsAndFuturesKeepTheirOwnContracts() {
		beanInTransaction((locks) -> {
			Lock lock = new KvLockRegistry(locks).obtain("a");
			assertThat(lock.tryLock()).isTrue();
			lock.unlock();
			locks.semaphore("b", 2).acquire().close();
			locks.acquireAsync("c").join().close();
			assertAllReleased(locks);
		}, TransactionScopeTests::assertAllReleased);
	}

	@Test
	void waitIsLimited() {
		beanInTransaction((bean) -> {
			new TransactionScope(bean, Duration.ofMillis(10), new LockContext()).apply();
			KvLocks locks = bean.allowingEarlierReads();
			KvOwnership taken = locks.acquireAsync("a").join();
			for (ThrowingCallable call : List.<ThrowingCallable>of(() -> locks.acquire("a"), locks.lock("a")::lock,
					locks.lock("a")::lockInterruptibly, locks.readWriteLock("a")::acquireWrite)) {
				assertThatExceptionOfType(KvLockTimeoutException.class).isThrownBy(call)
					.withMessageContaining("within 10ms");
			}
			taken.close();
		}, TransactionScopeTests::assertAllReleased);
	}

	@Test
	void lossPreventsTheCommit() {
		this.runner.run((context) -> {
			KvLocks locks = context.getBean(KvLocks.class).allowingEarlierReads();
			TransactionStatus transaction = begin();
			locks.acquire("a").close();
			locks.releaseAll();
			assertThatExceptionOfType(KvLockLostException.class).isThrownBy(() -> this.manager.commit(transaction));
			locks.acquire("a").close();
		});
	}

	static class Manager extends AbstractPlatformTransactionManager {

		private static final long serialVersionUID = 1L;

		@Override
		protected Object doGetTransaction() {
			return this;
		}

		@Override
		protected void doBegin(Object transaction, TransactionDefinition definition) {
		}

		@Override
		protected void doCommit(DefaultTransactionStatus status) {
		}

		@Override
		protected void doRollback(DefaultTransactionStatus status) {
		}

	}

}
