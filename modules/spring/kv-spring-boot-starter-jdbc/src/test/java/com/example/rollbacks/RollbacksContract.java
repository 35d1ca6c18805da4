package com.example.rollbacks;

import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.client.KvClient;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.cache.KvCacheAutoConfiguration;
import dev.kvserver.spring.cache.KvCacheManager;
import dev.kvserver.spring.cache.KvCacheProperties;
import dev.kvserver.testing.DatabaseServer;
import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Named.named;

/**
 * A transaction raises a price from 100 to 150, and catches an error. The cache may only
 * have the new price if the row has it.
 */
@TestInstance(Lifecycle.PER_CLASS)
abstract class RollbacksContract {

	private static final int DUPLICATE_KEY = 1062;

	private static final int DEADLOCK = 1213;

	private static final String RAISE = "update price set cents = 150 where id = 1";

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private DatabaseServer server;

	private String database;

	abstract DatabaseServer createServer();

	@BeforeAll
	void start() {
		this.server = createServer();
		this.database = this.server.createDatabase();
		executeElsewhere("create table price (id int primary key, cents int)");
		executeElsewhere("insert into price values (1, 100), (2, 100), (3, 100), (4, 100), (5, 100), (6, 100)");
		TestPropertyValues
			.of("kv.server.mode=standalone", "kv.server.listen.enabled=false", "kv.client.request-timeout=60s",
					"kv.cache.max-staleness=60s")
			.applyTo(this.context);
		this.context.registerBean(HikariDataSource.class, () -> {
			HikariDataSource pool = new HikariDataSource();
			pool.setJdbcUrl(this.server.url(this.database));
			pool.setUsername(DatabaseServer.USER);
			pool.setPassword(DatabaseServer.PASSWORD);
			pool.setMaximumPoolSize(2);
			return pool;
		});
		this.context.register(Application.class);
		this.context.refresh();
		assertThat(this.context.getBeanFactory().containsSingleton("jdbc")).as("the lazy manager exists").isFalse();
	}

	@AfterAll
	void stop() {
		this.context.close();
		this.server.close();
	}

	@BeforeEach
	void reset() {
		jdbc().update("update price set cents = 100");
		cache("caches").clear();
	}

	List<Named<TransactionTemplate>> managers() {
		return List.of(named("JDBC", template("jdbc")), named("JPA", template("jpa")));
	}

	private TransactionTemplate template(String manager) {
		return new TransactionTemplate(this.context.getBean(manager, PlatformTransactionManager.class));
	}

	@ParameterizedTest
	@MethodSource("managers")
	void nothingOutlastsADeadlock(TransactionTemplate transactions) {
		assertNothingOutlasts(transactions, this::loseADeadlock);
	}

	void assertNothingOutlasts(TransactionTemplate transactions, Runnable error) {
		Runnable errorAndMore = () -> {
			error.run();
			jdbc().update("update price set cents = cents + 1 where id = 6");
		};
		for (Runnable ending : List.of(error, errorAndMore)) {
			assertThat(changes(transactions, ending)).allSatisfy((change) -> {
				reset();
				change.getPayload().run();
				assertThat(row()).isEqualTo(100);
				assertThat(cache("caches").get(1)).as(change.getName()).isNull();
			});
		}
	}

	@ParameterizedTest
	@MethodSource("managers")
	void everythingOutlastsAnErrorThatOnlyFailsItsStatement(TransactionTemplate transactions) {
		Runnable error = () -> catchError(DUPLICATE_KEY, "insert into price values (2, 0)");
		assertThat(changes(transactions, error)).allSatisfy((change) -> {
			reset();
			change.getPayload().run();
			assertThat(cache("caches").get(1, Integer.class)).as(change.getName()).isEqualTo(row()).isEqualTo(150);
		});
	}

	private List<Named<Runnable>> changes(TransactionTemplate transactions, Runnable ending) {
		Runnable raise = () -> jdbc().update(RAISE);
		Runnable put = () -> cache("caches").put(1, 150);
		Runnable load = () -> cache("caches").get(1, this::row);
		Runnable putAfterCommit = () -> TransactionSynchronizationManager
			.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					put.run();
				}

			});
		Prices prices = this.context.getBean(Prices.class);
		return List.of(named("a put", () -> run(transactions, raise, put, ending)),
				named("a put after the error", () -> run(transactions, raise, ending, put)),
				named("a load", () -> run(transactions, raise, load, ending)),
				named("a put in a callback", () -> run(transactions, raise, putAfterCommit, ending)),
				named("a put around the transaction", () -> prices.raise(1, () -> run(transactions, raise, ending))));
	}

	@ParameterizedTest
	@MethodSource("managers")
	void objectThatWasChangedInPlaceIsDropped(TransactionTemplate transactions) {
		int[] cached = { 100 };
		cache("caches").put(1, cached);
		run(transactions, () -> requireNonNull(cache("caches").get(1, int[].class))[0] = 150,
				() -> jdbc().update(RAISE), this::loseADeadlock);
		assertThat(cache("caches").get(1)).isNull();
	}

	@ParameterizedTest
	@MethodSource("managers")
	void errorOfAnEarlierTransactionDropsNoPut(TransactionTemplate transactions) {
		run(transactions, () -> jdbc().update(RAISE), this::loseADeadlock);
		run(transactions, () -> cache("caches").put(1, 100));
		assertThat(cache("caches").get(1, Integer.class)).isEqualTo(100);
	}

	@ParameterizedTest
	@MethodSource("managers")
	void innerTransactionIsJudgedByItself(TransactionTemplate transactions) {
		TransactionTemplate inner = new TransactionTemplate(requireNonNull(transactions.getTransactionManager()));
		inner.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
		run(transactions, () -> cache("caches").put("outer", 1),
				() -> run(inner, () -> jdbc().update(RAISE), () -> cache("caches").put(1, 150), this::loseADeadlock));
		assertThat(cache("caches").get(1)).isNull();
		assertThat(cache("caches").get("outer")).isNotNull();
	}

	@ParameterizedTest
	@MethodSource("managers")
	void cacheManagersShareTheSavepoint(TransactionTemplate transactions) {
		List<Cache> both = List.of(cache("caches"), cache("otherCaches"));
		Runnable put = () -> both.forEach((cache) -> cache.put(1, 150));
		run(transactions, () -> jdbc().update(RAISE), put, this::loseADeadlock);
		assertThat(both).allMatch((cache) -> cache.get(1) == null);
		run(transactions, () -> jdbc().update(RAISE), put);
		assertThat(both).allMatch((cache) -> cache.get(1) != null);
	}

	@ParameterizedTest
	@MethodSource("managers")
	void putAfterDdlIsDropped(TransactionTemplate transactions) {
		run(transactions, () -> jdbc().execute("alter table price comment 'prices'"),
				() -> cache("caches").put(1, 100));
		assertThat(cache("caches").get(1)).isNull();
	}

	/**
	 * The thread's transaction has the first row. It loses, since it has written less.
	 */
	private void loseADeadlock() {
		CompletableFuture<?> written = new CompletableFuture<>();
		CompletableFuture<?> winner = CompletableFuture.runAsync(() -> {
			try (var connection = this.server.connect(this.database); var statement = connection.createStatement()) {
				connection.setAutoCommit(false);
				statement.execute("update price set cents = 0 where id >= 2");
				written.complete(null);
				statement.execute("update price set cents = 0 where id = 1");
				connection.rollback();
			}
			catch (SQLException ex) {
				throw new IllegalStateException(ex);
			}
		}, (task) -> new Thread(task).start());
		CompletableFuture.anyOf(written, winner).join();
		catchError(DEADLOCK, "update price set cents = 0 where id = 2");
		winner.join();
	}

	void catchError(int code, String sql) {
		assertThatExceptionOfType(DataAccessException.class).isThrownBy(() -> jdbc().update(sql))
			.matches((ex) -> ex.getCause() instanceof SQLException cause && cause.getErrorCode() == code);
	}

	void executeElsewhere(String sql) {
		this.server.execute(this.database, sql);
	}

	JdbcTemplate jdbc() {
		return new JdbcTemplate(this.context.getBean(DataSource.class));
	}

	private int row() {
		return requireNonNull(jdbc().queryForObject("select cents from price where id = 1", Integer.class));
	}

	private Cache cache(String manager) {
		return this.context.getBean(manager, KvCacheManager.class).getCache("prices");
	}

	private static void run(TransactionTemplate transactions, Runnable... steps) {
		transactions.executeWithoutResult((status) -> List.of(steps).forEach(Runnable::run));
	}

	@ImportAutoConfiguration({ KvServerAutoConfiguration.class, KvClientAutoConfiguration.class,
			KvCoordinationAutoConfiguration.class, KvCacheAutoConfiguration.class })
	@EnableCaching
	@Import(Prices.class)
	static class Application {

		@Bean
		@Primary
		KvCacheManager caches(KvClient client, KvCacheProperties properties) {
			return new KvCacheManager(client, properties);
		}

		@Bean
		KvCacheManager otherCaches(KvClient client, KvCacheProperties common) {
			KvCacheProperties properties = new KvCacheProperties();
			properties.setPrefix("other/");
			properties.setMaxStaleness(common.getMaxStaleness());
			return new KvCacheManager(client, properties);
		}

		@Bean
		@Lazy
		JdbcTransactionManager jdbc(DataSource source) {
			return new JdbcTransactionManager(source);
		}

		@Bean
		JpaTransactionManager jpa(EntityManagerFactory factory) {
			return new JpaTransactionManager(factory);
		}

		@Bean
		LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(source);
			factory.setManagedTypes(PersistenceManagedTypes.of(List.of(), List.of()));
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			return factory;
		}

	}

	static class Prices {

		@CachePut(cacheNames = "prices", key = "#id")
		public int raise(int id, Runnable work) {
			work.run();
			return 150;
		}

	}

}
