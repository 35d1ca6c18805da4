package com.example.locked;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;
import dev.kvserver.testing.Postgres;
import jakarta.persistence.EntityManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Three instances, each with a pool of two connections, whose data and whose KV store are
 * in the same PostgreSQL.
 */
@Timeout(300)
class LockedTransactionsTests {

	private static final int INCREMENTS = 400;

	private static final Postgres postgres = Postgres.create();

	private static final String database = postgres.createDatabase();

	private static final List<Instance> instances = new ArrayList<>();

	private static final ExecutorService threads = Executors.newFixedThreadPool(12);

	private final Instance first = instances.get(0);

	private final String item = UUID.randomUUID().toString();

	@BeforeAll
	static void start() {
		postgres.execute(database, "CREATE TABLE stock (item text PRIMARY KEY, reserved int NOT NULL)",
				// A commit takes some time, as it does with a real disk or a standby.
				"CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS "
						+ "'BEGIN PERFORM pg_sleep(0.005); RETURN NULL; END'",
				"CREATE CONSTRAINT TRIGGER slow_commit AFTER UPDATE ON stock INITIALLY DEFERRED "
						+ "FOR EACH ROW EXECUTE FUNCTION slow()");
		instances.add(Instance.start(Warehouse.class));
		instances.add(Instance.start(Warehouse.class));
		instances.add(Instance.start(Warehouse.class, TransactionsFirst.class));
	}

	@AfterAll
	static void stop() {
		threads.shutdownNow();
		instances.forEach((instance) -> instance.context().close());
		postgres.close();
	}

	@BeforeEach
	void insertRow() {
		postgres.execute(database, "INSERT INTO stock VALUES ('" + this.item + "', 0)");
	}

	private long reserved() {
		return postgres.number(database, "SELECT reserved FROM stock WHERE item = '" + this.item + "'");
	}

	private List<KvClaim> queue() {
		return this.first.locks().queue("stock/" + this.item);
	}

	@ParameterizedTest
	@ValueSource(strings = { "jdbc", "jpa", "caller" })
	void noIncrementIsLost(String way) throws Exception {
		incrementInAllInstances((instance) -> {
			switch (way) {
				case "jdbc" -> instance.warehouse().reserveWithJdbc(this.item);
				case "jpa" -> instance.warehouse().reserveWithJpa(this.item, instance.bean(EntityManager.class));
				default -> instance.transaction(() -> instance.warehouse().reserveForCaller(this.item));
			}
		});
		assertThat(reserved()).isEqualTo(INCREMENTS);
	}

	@Test
	void lockInsideTheTransactionLosesNoIncrement() throws Exception {
		incrementInAllInstances((instance) -> instance.warehouse().reserveWithTheLockInside(this.item));
		assertThat(reserved()).isEqualTo(INCREMENTS);
	}

	private static void incrementInAllInstances(Increment increment) throws Exception {
		List<Callable<Boolean>> calls = new ArrayList<>();
		for (int i = 0; i < INCREMENTS; i++) {
			Instance instance = instances.get(i % instances.size());
			calls.add(() -> {
				increment.run(instance);
				return true;
			});
		}
		for (Future<Boolean> call : threads.invokeAll(calls)) {
			call.get();
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 2 })
	void waitingCallHoldsNoConnection(int index) throws Exception {
		Instance instance = instances.get(index);
		KvOwnership taken = instances.get(1).locks().acquire("stock/" + this.item);
		Future<?> call = threads.submit(() -> instance.warehouse().reserveWithJdbc(this.item));
		await().until(() -> queue().size() == 2);
		assertThat(instance.bean(HikariDataSource.class).getHikariPoolMXBean().getActiveConnections()).isZero();
		taken.close();
		call.get();
	}

	@Test
	void rollbackReleasesTheLock() {
		Runnable failing = () -> this.first.warehouse().reserveAnd(this.item, () -> {
			throw new IllegalStateException();
		});
		assertThatIllegalStateException().isThrownBy(failing::run);
		assertThat(queue()).isEmpty();
		assertThatIllegalStateException().isThrownBy(() -> this.first.transaction(failing));
		assertThat(queue()).isEmpty();
		assertThat(reserved()).isZero();
	}

	@Test
	void lockIsKeptUntilTheTransactionOfTheCallerEnds() {
		this.first.transaction(() -> {
			this.first.warehouse().reserveSeparately(this.item);
			assertThat(queue()).isEmpty();
			this.first.warehouse().reserveForCaller(this.item);
			List<KvClaim> holder = queue();
			this.first.warehouse().reserveWithJdbc(this.item);
			assertThat(queue()).hasSize(1).isEqualTo(holder);
		});
		assertThat(queue()).isEmpty();
		assertThat(reserved()).isEqualTo(3);
	}

	@Test
	void callsAfterACommitReleaseTheirLock() {
		this.first.transaction(
				() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

					@Override
					public void afterCommit() {
						reserve();
					}

					@Override
					public void afterCompletion(int status) {
						reserve();
					}

					private void reserve() {
						LockedTransactionsTests.this.first.warehouse()
							.reserveSeparately(LockedTransactionsTests.this.item);
					}

				}));
		assertThat(queue()).isEmpty();
		assertThat(reserved()).isEqualTo(2);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void lossRollsTheTransactionOfTheMethodBack(boolean interruptible) {
		assertThatExceptionOfType(KvLockLostException.class)
			.isThrownBy(() -> this.first.warehouse().reserveAndLoseTheLock(this.item, interruptible));
		assertThat(reserved()).isZero();
	}

	@Test
	void lossAfterTheMethodRollsTheTransactionOfTheCallerBack() {
		assertThatExceptionOfType(KvLockLostException.class).isThrownBy(() -> this.first.transaction(() -> {
			this.first.warehouse().reserveForCaller(this.item);
			this.first.locks().releaseAll();
		}));
		assertThat(reserved()).isZero();
		this.first.warehouse().reserveWithJdbc(this.item);
	}

	@Test
	void lockComesBeforeTheTransactionWhateverItsOrder() {
		for (Instance instance : instances) {
			assertThatExceptionOfType(IllegalTransactionStateException.class)
				.isThrownBy(() -> instance.transaction(() -> instance.warehouse().reserveWithJdbc(this.item)));
		}
		assertThat(reserved()).isZero();
	}

	@Test
	void methodSecurityRunsBeforeTheLock() throws InterruptedException {
		try (KvOwnership taken = this.first.locks().acquire("stock/secret")) {
			assertThatExceptionOfType(AccessDeniedException.class)
				.isThrownBy(() -> this.first.warehouse().guarded("secret", taken::name));
		}
	}

	@Test
	void cacheIsReadUnderTheLock() throws InterruptedException {
		this.first.warehouse().guarded(this.item, () -> "cached");
		try (KvOwnership taken = this.first.locks().acquire("stock/" + this.item)) {
			assertThatExceptionOfType(KvLockTimeoutException.class)
				.isThrownBy(() -> this.first.warehouse().guarded(this.item, taken::name));
		}
	}

	@Test
	void methodOfARepositoryIsLocked() throws InterruptedException {
		Warehouse.Stocks stocks = this.first.bean(Warehouse.Stocks.class);
		assertThat(stocks.findByItem(this.item)).isPresent();
		try (KvOwnership taken = this.first.locks().acquire("stock/" + this.item)) {
			assertThatExceptionOfType(KvLockTimeoutException.class).isThrownBy(() -> stocks.findByItem(this.item))
				.withMessageContaining(taken.name());
		}
	}

	/** The order that Spring Security recommends for {@code @PostAuthorize}. */
	@EnableTransactionManagement(order = 0, proxyTargetClass = true)
	static class TransactionsFirst {

	}

	private interface Increment {

		void run(Instance instance) throws InterruptedException;

	}

	private record Instance(ConfigurableApplicationContext context) {

		static Instance start(Class<?>... sources) {
			return new Instance(new SpringApplicationBuilder(sources).web(WebApplicationType.NONE)
				.run(Stream
					.of("kv.server.store.type=jdbc", "kv.server.listen.enabled=false", "kv.client.request-timeout=30s",
							"spring.datasource.url=" + postgres.url(database),
							"spring.datasource.username=" + Postgres.USER,
							"spring.datasource.password=" + Postgres.PASSWORD,
							"spring.datasource.hikari.maximum-pool-size=2")
					.map("--"::concat)
					.toArray(String[]::new)));
		}

		<T> T bean(Class<T> type) {
			return this.context.getBean(type);
		}

		Warehouse warehouse() {
			return bean(Warehouse.class);
		}

		KvLocks locks() {
			return bean(KvLocks.class);
		}

		void transaction(Runnable work) {
			bean(TransactionTemplate.class).executeWithoutResult((status) -> work.run());
		}

	}

}
