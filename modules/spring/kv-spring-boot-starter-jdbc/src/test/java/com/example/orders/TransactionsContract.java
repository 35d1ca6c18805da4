package com.example.orders;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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

import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What holds for locks and caches in the transactions of any database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
abstract class TransactionsContract {

	Shop shop;

	Instance app;

	String tea;

	String coffee;

	abstract Shop open();

	/** Whether the database refuses a lock once a transaction has used it. */
	boolean hasSnapshots() {
		return false;
	}

	int rounds() {
		return 40;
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

	/** Reserves an item in the other instance, and waits for that. */
	void reserveElsewhere(String item) {
		Instance other = this.shop.second;
		CompletableFuture.runAsync(() -> other.locked().required(item, () -> other.reserveWithJpa(item))).join();
	}

	void reserve(String item) {
		this.app.locked().required(item, () -> this.app.reserveWithJpa(item));
	}

	boolean isLocked(String item) {
		return !this.app.locks().queue("stock/" + item).isEmpty();
	}

	void readCommitted(Runnable work) {
		TransactionTemplate transaction = this.app.transactions();
		transaction.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
		transaction.executeWithoutResult((status) -> work.run());
	}

	@Test
	void acknowledgedRequestsCountOnceAndCachesEqualTheDatabase() throws InterruptedException {
		new Invariant(this.shop, hasSnapshots()).check(Long.getLong("kv.seed", 1),
				Integer.getInteger("kv.rounds", rounds()));
	}

	@Test
	void entityOfTheViewIsReloadedForEachLock() {
		this.app.request(() -> {
			assertThat(this.app.stocks().findById(this.tea)).isPresent();
			reserveElsewhere(this.tea);
			reserve(this.tea);
			reserveElsewhere(this.tea);
			reserve(this.tea);
		});
		assertThat(this.shop.reserved(this.tea)).isEqualTo(4);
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
			try (Stream<Stock> all = this.app.entities()
				.createQuery("from Stock where item in (?1, ?2)", Stock.class)
				.setParameter(1, this.tea)
				.setParameter(2, this.coffee)
				.getResultStream()) {
				assertThat(all.peek((stock) -> this.app.locked().plain(stock.item, stock::countTickets)).toList())
					.hasSize(2);
			}
		});
	}

	@Test
	void conflictRollsBackEvenIfTheCallerCatchesIt() {
		assertThatExceptionOfType(UnexpectedRollbackException.class).isThrownBy(() -> readCommitted(() -> {
			this.app.stocks().findByItem(this.tea).annotate("lost");
			reserveElsewhere(this.tea);
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(() -> reserve(this.tea))
				.withMessageContainingAll(this.tea, "Change the entity within the lock");
			assertThat(isLocked(this.tea)).isFalse();
		}));
		assertThat(this.shop.reserved(this.tea)).isEqualTo(1);
	}

	@Test
	void separateTransactionReleasesItsLock() {
		this.app.transaction(() -> {
			this.app.stocks().findAll();
			this.app.locked().requiresNew(this.tea, () -> this.app.reserveWithJpa(this.tea));
			assertThat(isLocked(this.tea)).isFalse();
			this.app.locked().notSupported(this.tea, () -> this.app.reserveWithJdbc(this.tea));
			assertThat(isLocked(this.tea)).isFalse();
		});
		assertThat(this.shop.reserved(this.tea)).isEqualTo(2);
	}

	@Test
	void separateMethodThatChangesAnEntityOfItsCallerLeavesTheLockToIt() {
		readCommitted(() -> {
			Stock stock = this.app.stocks().findByItem(this.tea);
			reserveElsewhere(this.tea);
			this.app.locked().reserveSeparately(this.tea, stock);
			assertThat(isLocked(this.tea)).isTrue();
		});
		assertThat(isLocked(this.tea)).isFalse();
		assertThat(this.shop.reserved(this.tea)).isEqualTo(2);
	}

	@Test
	void lossInTheLastListenerBeforeTheCommitRollsBack() {
		Runnable reserveAndLose = () -> this.app.locked().required(this.tea, () -> {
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
				Execution.holding(() -> this.app.locks().acquire("stock/" + this.tea),
						() -> this.app.reserveWithJpa(this.tea));
				assertThat(isLocked(this.tea)).isTrue();
			}
			reserve(this.tea);
		});
		assertThat(isLocked(this.tea)).isFalse();
		assertThat(this.shop.reserved(this.tea)).isEqualTo(3);
	}

}
