package com.example.orders;

import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.example.orders.Shop.Instance;
import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** What holds for locks and caches in the transactions of any database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
abstract class TransactionsContract {

	Shop shop;

	Instance app;

	String tea;

	String coffee;

	abstract Shop open();

	int rounds() {
		return 30;
	}

	int patterns() {
		return Integer.MAX_VALUE;
	}

	int orders() {
		return 200;
	}

	@BeforeAll
	void start() {
		this.shop = open();
		this.app = this.shop.first;
	}

	@AfterAll
	void stop() {
		this.shop.close();
	}

	@BeforeEach
	void addItems() {
		List<String> items = this.shop.addItems(2);
		this.tea = items.get(0);
		this.coffee = items.get(1);
	}

	void reserve(String item) {
		this.app.locked().required(item, () -> this.app.reserveWithJpa(item));
	}

	boolean isLocked(String item) {
		return !this.app.locks().queue("stock/" + item).isEmpty();
	}

	@Test
	void acknowledgedRequestsCountOnceAndCachesEqualTheDatabase() throws InterruptedException {
		new Invariant(this.shop).check(Long.getLong("kv.seed", 1), Integer.getInteger("kv.rounds", rounds()));
	}

	@Test
	void requestGivesTheResultOfItsControlOrIsRefused() {
		new Control(this.shop).check(Long.getLong("kv.seed", 1), patterns());
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void orderServiceThatLocksFirstKeepsAllUpdates(boolean view) throws Exception {
		List<Callable<Object>> requests = new ArrayList<>();
		for (int i = 0; i < orders(); i++) {
			Instance instance = (i % 2 == 0) ? this.shop.first : this.shop.second;
			List<String> items = (i % 3 == 0) ? List.of(this.tea, this.coffee) : List.of(this.coffee, this.tea);
			Runnable order = () -> {
				assertThat(instance.stocks().existsById(this.tea)).isTrue();
				assertThat(instance.stocks().reserved(this.coffee)).isLessThan(orders());
				instance.locked()
					.all(items, () -> items.forEach((item) -> instance.locked()
						.required(item, () -> instance.stocks().findByItem(item).reserved++)));
			};
			requests.add(Executors.callable(view ? () -> instance.request(order) : order));
		}
		try (ExecutorService threads = Executors.newFixedThreadPool(3 * Shop.POOL_SIZE)) {
			for (Future<Object> request : threads.invokeAll(requests)) {
				request.get();
			}
		}
		assertThat(List.of(this.shop.reserved(this.tea), this.shop.reserved(this.coffee))).containsOnly(orders());
	}

	@Test
	void callersInTransactionsAreRefusedWhileTheLockIsTakenAndLeaveThePoolFree() throws Exception {
		List<Future<?>> waiting = new ArrayList<>();
		List<Future<?>> refused = new ArrayList<>();
		KvOwnership taken = this.shop.second.locks().acquire("stock/" + this.tea);
		try (ExecutorService threads = Executors.newCachedThreadPool(); taken) {
			for (int i = 0; i < 15; i++) {
				waiting.add(threads.submit(() -> reserve(this.tea)));
				refused.add(threads.submit(() -> this.app.transaction(() -> reserve(this.tea))));
			}
			for (Future<?> call : refused) {
				assertThatThrownBy(call::get).cause().matches(Control::isRefusal);
			}
			assertThat(activeConnections()).isZero();
			assertThat(this.app.stocks().reserved(this.tea)).isZero();
		}
		for (Future<?> call : waiting) {
			call.get();
		}
		assertThat(this.shop.reserved(this.tea)).isEqualTo(15);
	}

	@Test
	void waitingRequestsHoldNoConnection() throws Exception {
		ExecutorService threads = Executors.newCachedThreadPool();
		List<Future<?>> requests = new ArrayList<>();
		CountDownLatch read = new CountDownLatch(3 * Shop.POOL_SIZE);
		KvOwnership taken = this.shop.second.locks().acquire("stock/" + this.tea);
		try (taken) {
			for (int i = 0; i < 3 * Shop.POOL_SIZE; i++) {
				requests.add(threads.submit(() -> this.app.request(() -> {
					this.app.stocks().existsById(this.tea);
					read.countDown();
					reserve(this.tea);
				})));
			}
			await().until(() -> read.getCount() == 0 && activeConnections() == 0);
		}
		finally {
			threads.shutdown();
		}
		for (Future<?> request : requests) {
			request.get();
		}
		assertThat(this.shop.reserved(this.tea)).isEqualTo(3 * Shop.POOL_SIZE);
	}

	@Test
	void openResultKeepsItsConnection() {
		this.app.request(() -> {
			try (Stream<String> all = this.app.entities()
				.createQuery("select item from Stock where item in (?1, ?2)", String.class)
				.setParameter(1, this.tea)
				.setParameter(2, this.coffee)
				.getResultStream()) {
				assertThat(all.peek((item) -> this.app.locked().plain(item, () -> assertThat(isLocked(item)).isTrue()))
					.toList()).hasSize(2);
			}
		});
	}

	@Test
	void separateTransactionReleasesItsLock() {
		this.app.transaction(() -> {
			this.app.stocks().findAll();
			this.app.locked().declaredNew(this.tea, () -> this.app.reserveWithJpa(this.tea));
			assertThat(isLocked(this.tea)).isFalse();
			this.app.locked().declaredNotSupported(this.tea, () -> this.app.reserveWithJdbc(this.tea));
			assertThat(isLocked(this.tea)).isFalse();
		});
		assertThat(this.shop.reserved(this.tea)).isEqualTo(2);
	}

	@Test
	void lossInTheLastListenerBeforeTheCommitRollsBack() {
		Runnable reserveAndLose = () -> this.app.locked().declared(this.tea, "", () -> {
			this.app.reserveWithJdbc(this.tea);
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void beforeCommit(boolean readOnly) {
					TransactionsContract.this.app.locks().releaseAll();
				}

			});
		});
		assertThatExceptionOfType(KvLockLostException.class).isThrownBy(reserveAndLose::run);
		assertThatExceptionOfType(KvLockLostException.class).isThrownBy(() -> this.app.transaction(reserveAndLose));
		assertThat(this.shop.reserved(this.tea)).isZero();
	}

	@ParameterizedTest
	@ValueSource(strings = { "annotation", "lock", "acquire", "request" })
	void formerHolderDoesNotOverwriteTheNext(String way) {
		List<Consumer<Runnable>> writers = List.of(this.app.locked()::unlocked, this.app::transaction,
				(work) -> this.app.transaction(() -> this.app.transaction(Propagation.REQUIRES_NEW, work)));
		int expected = 0;
		for (Consumer<Runnable> writer : writers) {
			for (boolean lostBeforeTheTransaction : List.of(true, false)) {
				Runnable holder = () -> {
					int read = this.app.stocks().reserved(this.tea);
					if (lostBeforeTheTransaction) {
						loseTheLockToAnotherWriter();
					}
					writer.accept(() -> {
						if (!lostBeforeTheTransaction) {
							loseTheLockToAnotherWriter();
						}
						this.app.stocks().findByItem(this.tea).reserved = read + 1;
					});
				};
				assertThatExceptionOfType(KvLockLostException.class).isThrownBy(() -> hold(way, holder));
				expected += 10;
				assertThat(this.shop.reserved(this.tea)).isEqualTo(expected);
			}
		}
		// The caller can record the failure.
		this.app.transaction(() -> this.app.reserveWithJpa(this.coffee));
		assertThat(this.shop.reserved(this.coffee)).isEqualTo(1);
	}

	private void hold(String way, Runnable work) {
		switch (way) {
			case "annotation" -> this.app.locked().plain(this.tea, work);
			case "request" -> this.app.lockedRequest(this.tea, work);
			case "acquire" -> Execution.holding(() -> this.app.locks().acquire("stock/" + this.tea), work);
			default -> {
				Lock lock = this.app.locks().lock("stock/" + this.tea);
				lock.lock();
				try {
					work.run();
				}
				finally {
					assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
				}
			}
		}
	}

	private void loseTheLockToAnotherWriter() {
		this.app.locks().releaseAll();
		// The holder ignores its interruption.
		Thread.interrupted();
		Instance next = this.shop.second;
		CompletableFuture
			.runAsync(() -> next.locked().required(this.tea, () -> next.stocks().findByItem(this.tea).reserved += 10))
			.join();
	}

	@Test
	void listenersAfterACommitWaitWithoutAConnection() throws Exception {
		List<Future<?>> payments = new ArrayList<>();
		CountDownLatch committed = new CountDownLatch(30);
		KvOwnership taken = this.shop.second.locks().acquire("stock/" + this.tea);
		try (ExecutorService threads = Executors.newCachedThreadPool(); taken) {
			for (int i = 0; i < 30; i++) {
				payments.add(threads.submit(() -> reserveAfter(this.app.transactions(), committed)));
			}
			await().until(() -> committed.getCount() == 0 && activeConnections() == 0);
		}
		for (Future<?> payment : payments) {
			payment.get();
		}
		assertThat(this.shop.reserved(this.tea)).isEqualTo(30);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void listenerKeepsAConnectionWhoseSettingsMustBeReset(boolean readOnly) throws Exception {
		TransactionTemplate transactions = this.app.transactions();
		transactions.setReadOnly(readOnly);
		transactions.setIsolationLevel(
				readOnly ? TransactionDefinition.ISOLATION_DEFAULT : TransactionDefinition.ISOLATION_SERIALIZABLE);
		KvOwnership taken = this.shop.second.locks().acquire("stock/" + this.tea);
		Future<?> payment = CompletableFuture.runAsync(() -> reserveAfter(transactions, new CountDownLatch(1)));
		try (taken) {
			await().until(() -> this.app.locks().queue(taken.name()).size() == 2);
			assertThat(activeConnections()).isEqualTo(1);
		}
		payment.get();
		assertThat(this.shop.reserved(this.tea)).isEqualTo(1);
	}

	private void reserveAfter(TransactionTemplate transactions, CountDownLatch committed) {
		this.app.afterTransaction(transactions, () -> this.app.stocks().findByItem(this.tea), () -> {
			committed.countDown();
			this.app.locked().requiresNew(this.tea, () -> this.app.reserveWithJpa(this.tea));
		});
	}

	private int activeConnections() {
		return this.app.bean(HikariDataSource.class).getHikariPoolMXBean().getActiveConnections();
	}

	@Test
	void lockOfTheBeanLastsUntilTheTransactionEnds() {
		this.app.transaction(() -> {
			for (int i = 0; i < 2; i++) {
				Execution.holding(() -> this.app.locks().allowingEarlierReads().acquire("stock/" + this.tea),
						() -> this.app.reserveWithJpa(this.tea));
				assertThat(isLocked(this.tea)).isTrue();
			}
			reserve(this.tea);
		});
		assertThat(isLocked(this.tea)).isFalse();
		assertThat(this.shop.reserved(this.tea)).isEqualTo(3);
	}

}
