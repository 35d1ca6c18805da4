package com.example.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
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

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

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
			assertThat(this.app.bean(HikariDataSource.class).getHikariPoolMXBean().getActiveConnections()).isZero();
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
			await().until(() -> read.getCount() == 0
					&& this.app.bean(HikariDataSource.class).getHikariPoolMXBean().getActiveConnections() == 0);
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
