package dev.kvserver.spring.boot.internal.lock;

import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.lock.KvLockRegistry;
import dev.kvserver.spring.boot.lock.KvLocked;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.persistence.Entity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Which transactions a lost lock fails, and which locked listeners start. */
@Timeout(120)
class LossAndListenerTests {

	private static final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(
			InMemoryServer.class, KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class,
			Application.class, TransactionScopeTests.Manager.class);

	private final KvLocks locks = context.getBean(KvLocks.class);

	private final TransactionTemplate transactions = new TransactionTemplate(
			context.getBean(PlatformTransactionManager.class));

	@AfterAll
	static void stop() {
		context.close();
	}

	private void commit() {
		this.transactions.execute((status) -> "done");
	}

	private void assertRolledBack() {
		assertThatExceptionOfType(KvLockLostException.class).isThrownBy(this::commit).withMessageContaining("'a'");
	}

	@Test
	void lockOfAThreadFailsItsTransactionsUntilItIsUnlocked() {
		Lock lock = this.locks.lock("a");
		assertThat(lock.tryLock()).isTrue();
		commit();
		this.locks.releaseAll();
		assertRolledBack();
		assertRolledBack();
		CompletableFuture.runAsync(this::commit).join();
		assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
		commit();
	}

	@Test
	void pollerThatTakesItsLostLockAgainLosesOneTransaction() throws InterruptedException {
		for (int i = 0; i < 2; i++) {
			assertThat(this.locks.tryAcquire("a")).isNotNull();
			this.locks.releaseAll();
		}
		try (KvOwnership again = this.locks.acquire("a")) {
			assertRolledBack();
			commit();
			assertThat(again.isHeld()).isTrue();
		}
	}

	@Test
	void ownershipThatAnyThreadHasClosedFailsNoTransaction() throws InterruptedException {
		KvOwnership lost = this.locks.acquire("a");
		this.locks.releaseAll();
		CompletableFuture.runAsync(lost::close).join();
		this.locks.acquire("b").close();
		assertThatNoException().isThrownBy(this::commit);
	}

	@Test
	void ownershipThatHasFailedItsOwnTransactionFailsNoOther() {
		assertThatExceptionOfType(KvLockLostException.class)
			.isThrownBy(() -> this.transactions.executeWithoutResult((status) -> {
				assertThat(this.locks.allowingEarlierReads().tryAcquire("a")).isNotNull();
				this.locks.releaseAll();
			}));
		commit();
	}

	@Test
	void readOnlyTransactionCommitsAndLeavesTheLossToTheNext() throws InterruptedException {
		KvOwnership lost = this.locks.readWriteLock("a").acquireWrite();
		try (lost) {
			this.locks.releaseAll();
			this.transactions.setReadOnly(true);
			commit();
			this.transactions.setReadOnly(false);
			assertRolledBack();
		}
	}

	@Test
	void registryAndPermitsAndFuturesFailNoTransaction() throws InterruptedException {
		assertThat(new KvLockRegistry(this.locks).obtain("registry").tryLock()).isTrue();
		List<KvOwnership> others = List.of(this.locks.semaphore("b", 2).acquire(), this.locks.acquireAsync("c").join());
		this.locks.releaseAll();
		assertThat(others).noneMatch(KvOwnership::isHeld);
		commit();
	}

	@Test
	void managerOfAChildContextKnowsTheLocksOfItsParent() throws InterruptedException {
		try (AnnotationConfigApplicationContext child = new AnnotationConfigApplicationContext();
				KvOwnership lost = this.locks.acquire("a")) {
			child.setParent(context);
			child.register(KvCoordinationAutoConfiguration.class, TransactionScopeTests.Manager.class);
			child.refresh();
			this.transactions.setTransactionManager(child.getBean(PlatformTransactionManager.class));
			this.locks.releaseAll();
			assertThat(lost.isHeld()).isFalse();
			assertRolledBack();
		}
	}

	@ParameterizedTest
	@CsvSource({ "Plain, REQUIRES_NEW", "AfterRollback, @Async", "WithEntity, an event with its id",
			"OnlyAsync, Add @EnableAsync" })
	void listenerThatWouldBeRefusedFailsTheStart(String bean, String remedy) throws ClassNotFoundException {
		Class<?> type = Class.forName(getClass().getName() + "$" + bean);
		assertThatThrownBy(() -> context.getBeanFactory().createBean(type)).rootCause()
			.hasMessageContainingAll(bean + ".paid(", remedy);
	}

	@Test
	void listenerThatCanGetItsLockStarts() {
		assertThatNoException().isThrownBy(() -> context.getBeanFactory().createBean(Accepted.class));
	}

	@ParameterizedTest
	@ValueSource(classes = { OwnTransaction.class, OwnTransactionOrNone.class, Plain.class })
	void listenerOnTheThreadOfItsTransactionFailsTheStartWithoutJpa(Class<?> listener) {
		withoutJpa(Asynchronous.class, listener).run((started) -> assertThat(started).getFailure()
			.rootCause()
			.hasMessageContainingAll(".paid(", "Make the listener @Async", "tenant")
			.hasMessageNotContaining("REQUIRES_NEW"));
	}

	@Test
	void asyncMustTakeEffectWithoutJpa() {
		withoutJpa(OnAnotherThread.class)
			.run((started) -> assertThat(started).getFailure().rootCause().hasMessageContaining("Add @EnableAsync"));
		withoutJpa(OnAnotherThread.class, Asynchronous.class).run(LossAndListenerTests::assertHeardOnAnotherThread);
	}

	@Test
	void asyncListenerNeedsNoTransactionOfItsOwn() {
		withJpa(OnlyAsync.class, Asynchronous.class).run(LossAndListenerTests::assertHeardOnAnotherThread);
	}

	private static void assertHeardOnAnotherThread(ApplicationContext started) throws Exception {
		CompletableFuture<Thread> listener = new CompletableFuture<>();
		new TransactionTemplate(started.getBean(PlatformTransactionManager.class))
			.executeWithoutResult((status) -> started.publishEvent(new Paid(listener)));
		assertThat(listener.get()).isNotSameAs(Thread.currentThread());
	}

	private static ApplicationContextRunner withoutJpa(Class<?>... beans) {
		return withJpa(beans).withClassLoader(new FilteredClassLoader("org.springframework.orm"));
	}

	private static ApplicationContextRunner withJpa(Class<?>... beans) {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
					KvCoordinationAutoConfiguration.class))
			.withUserConfiguration(Application.class, TransactionScopeTests.Manager.class)
			.withUserConfiguration(beans);
	}

	@Test
	void refusalIsCounted() {
		new ApplicationContextRunner().withBean(SimpleMeterRegistry.class)
			.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
					KvCoordinationAutoConfiguration.class, KvClientMetricsAutoConfiguration.class,
					MetricsAutoConfiguration.class))
			.run((metered) -> {
				FunctionCounter refused = metered.getBean(MeterRegistry.class).get("kv.lock.refused").functionCounter();
				assertThat(refused.count()).isZero();
				assertThatExceptionOfType(IllegalTransactionStateException.class).isThrownBy(() -> this.transactions
					.executeWithoutResult((status) -> metered.getBean(KvLocks.class).tryAcquire("a")));
				assertThat(refused.count()).isOne();
			});
	}

	@EnableTransactionManagement
	static class Application {

	}

	@Entity
	static class Payment {

	}

	public static class Plain {

		@KvLocked("'invoices'")
		@TransactionalEventListener
		public void paid(String payment) {
		}

	}

	@EnableAsync
	static class Asynchronous {

	}

	public record Paid(CompletableFuture<Thread> listener) {
	}

	public static class OwnTransaction {

		@KvLocked("'invoices'")
		@TransactionalEventListener
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void paid(String payment) {
		}

	}

	public static class OwnTransactionOrNone {

		@KvLocked("'invoices'")
		@TransactionalEventListener(fallbackExecution = true)
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void paid(String payment) {
		}

	}

	public static class OnlyAsync {

		@Async
		@KvLocked("'invoices'")
		@TransactionalEventListener
		public void paid(Paid event) {
			event.listener().complete(Thread.currentThread());
		}

	}

	public static class OnAnotherThread {

		@Async
		@KvLocked("'invoices'")
		@TransactionalEventListener
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void paid(Paid event) {
			event.listener().complete(Thread.currentThread());
		}

	}

	static class AfterRollback {

		@KvLocked("'invoices'")
		@TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		void paid(String payment) {
		}

	}

	static class WithEntity {

		@KvLocked("'invoices'")
		@TransactionalEventListener
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		void paid(Payment payment) {
		}

	}

	static class Accepted {

		@KvLocked("'invoices'")
		@TransactionalEventListener
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		void inItsOwnTransaction(String payment) {
		}

		@KvLocked(value = "'invoices'", allowEarlierReads = true)
		@TransactionalEventListener
		void declared(Payment payment) {
		}

		@KvLocked("'invoices'")
		@TransactionalEventListener(fallbackExecution = true)
		void perhapsWithoutATransaction(String payment) {
		}

		@KvLocked("'invoices'")
		@TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
		void withinTheLockOfItsPublisher(String payment) {
		}

	}

}
