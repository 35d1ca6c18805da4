package com.example.rows;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;
import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Named.named;

/**
 * A logout puts its token into a cache, which must have it exactly if the database has.
 * One application has all data sources, each with its transaction manager.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("sources")
class RevokedTokensTests {

	private static final List<AutoCloseable> opened = new ArrayList<>();

	private static final Map<String, Source> sources = new LinkedHashMap<>();

	private static final AtomicInteger connections = new AtomicInteger();

	private static final AtomicInteger checks = new AtomicInteger();

	private static ConfigurableApplicationContext application;

	private final Source source;

	private final String token = UUID.randomUUID().toString();

	private final Cache revoked = requireNonNull(application.getBean(CacheManager.class).getCache("revoked"));

	private final Tokens tokens = application.getBean(Tokens.class);

	RevokedTokensTests(Source source) {
		this.source = source;
	}

	@BeforeAll
	static void start() {
		addSources("PostgreSQL", open(Postgres.create()), true);
		addSources("MariaDB", open(MariaDb.create()), false);
		application = open(new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("kv.server.listen.enabled=false", "kv.server.mode=standalone")
			.initializers((context) -> sources
				.forEach((name, source) -> context.getBeanFactory().registerSingleton(name, source.transactions())))
			.run());
	}

	private static void addSources(String name, DatabaseServer server, boolean aborts) {
		String database = server.createDatabase();
		server.execute(database, "create table revoked (token varchar(40) primary key)");
		DataSource plain = pool(server.url(database), true);
		sources.put("JDBC on " + name, new Source(plain, new JdbcTransactionManager(plain), aborts, false));
		DataSource lazy = new LazyConnectionDataSourceProxy(plain);
		sources.put("JPA with lazy connections on " + name, new Source(lazy, jpa(lazy, false), aborts, true));
		DataSource manual = pool(server.url(database), false);
		sources.put("JPA without auto-commit on " + name, new Source(manual, jpa(manual, true), aborts, true));
	}

	private static DataSource pool(String url, boolean autoCommit) {
		HikariDataSource pool = open(new HikariDataSource());
		pool.setJdbcUrl(url);
		pool.setUsername(DatabaseServer.USER);
		pool.setPassword(DatabaseServer.PASSWORD);
		pool.setAutoCommit(autoCommit);
		pool.setMaximumPoolSize(2);
		return new CountingDataSource(pool);
	}

	private static PlatformTransactionManager jpa(DataSource source, boolean withoutAutoCommit) {
		LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
		factory.setDataSource(source);
		factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
		factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
		factory.setJpaPropertyMap(Map.of("hibernate.connection.provider_disables_autocommit", withoutAutoCommit));
		factory.afterPropertiesSet();
		return new JpaTransactionManager(open(requireNonNull(factory.getObject())));
	}

	private static <T extends AutoCloseable> T open(T resource) {
		opened.add(resource);
		return resource;
	}

	static List<Named<Source>> sources() {
		return sources.entrySet().stream().map((each) -> named(each.getKey(), each.getValue())).toList();
	}

	@AfterAll
	static void stop() throws Exception {
		for (AutoCloseable resource : opened.reversed()) {
			resource.close();
		}
	}

	@BeforeEach
	void resetCounts() {
		connections.set(0);
		checks.set(0);
	}

	@Test
	void committedPutCanBeRead() {
		for (Runnable logout : logouts(this::insert)) {
			resetCounts();
			logout.run();
			assertThat(checks).hasValue(this.source.hasSavepoints() ? 2 : 0);
			assertThat(this.revoked.get(this.token, Boolean.class)).isTrue();
			assertThat(deleteRow()).isTrue();
			this.revoked.clear();
		}
	}

	@Test
	void putIsReadAfterACaughtErrorOnlyIfItsRowIs() {
		for (Runnable logout : logouts(this::insertTwice)) {
			logout.run();
			assertThat(this.revoked.get(this.token) != null).isEqualTo(deleteRow()).isEqualTo(!this.source.aborts());
			this.revoked.clear();
		}
	}

	@Test
	void putIsNotReadAfterASilentRollbackButAfterItsRetry() {
		for (Runnable logout : logouts(this.source.aborts() ? this::insertTwice : this::insertAndLoseADeadlock)) {
			logout.run();
			// Without a savepoint, MariaDB's rollback goes unnoticed.
			assertThat(this.revoked.get(this.token) == null)
				.isEqualTo(this.source.aborts() || this.source.hasSavepoints());
			assertThat(deleteRow()).isFalse();
			inTransaction(() -> this.tokens.revoke(this.token, this::insert));
			assertThat(this.revoked.get(this.token, Boolean.class)).isTrue();
			assertThat(deleteRow()).isTrue();
			this.revoked.clear();
		}
	}

	private void insertTwice() {
		insert();
		assertThatExceptionOfType(DuplicateKeyException.class).isThrownBy(this::insert);
	}

	/** The database rolls back the transaction that has written less. */
	private void insertAndLoseADeadlock() {
		insert();
		CompletableFuture<?> written = new CompletableFuture<>();
		CompletableFuture<?> winner = CompletableFuture
			.runAsync(() -> new TransactionTemplate(this.source.transactions()).executeWithoutResult((status) -> {
				status.setRollbackOnly();
				for (int i = 0; i < 20; i++) {
					insert("other " + i);
				}
				written.complete(null);
				insert();
			}), (task) -> new Thread(task).start());
		CompletableFuture.anyOf(written, winner).join();
		assertThatExceptionOfType(PessimisticLockingFailureException.class).isThrownBy(() -> insert("other 0"));
		winner.join();
	}

	@Test
	void transactionWithNothingToPublishIsNotChecked() {
		this.revoked.put(this.token, true);
		inTransaction(() -> {
			insert();
			this.revoked.get(this.token, () -> false);
			this.revoked.evict(this.token);
		});
		TransactionTemplate readOnly = new TransactionTemplate(this.source.transactions());
		readOnly.setReadOnly(true);
		readOnly.executeWithoutResult((status) -> this.revoked.put(this.token, true));
		assertThat(checks).hasValue(this.source.hasSavepoints() ? 1 : 0);
		assertThat(this.revoked.get(this.token, Boolean.class)).isTrue();
	}

	@Test
	void putOpensNoConnection() {
		inTransaction(() -> this.revoked.put(this.token, true));
		assertThat(connections).hasValue(this.source.lazy() ? 0 : 1);
		assertThat(this.revoked.get(this.token, Boolean.class)).isTrue();
	}

	@Test
	void transactionOfAnotherDataSourceIsJudgedByItself() {
		Source other = requireNonNull(sources.get(this.source.aborts() ? "JDBC on MariaDB" : "JDBC on PostgreSQL"));
		inTransaction(() -> {
			this.revoked.put(this.token, true);
			insertTwice();
			new TransactionTemplate(other.transactions())
				.executeWithoutResult((status) -> this.revoked.put("other " + this.token, true));
		});
		assertThat(this.revoked.get("other " + this.token, Boolean.class)).isTrue();
		assertThat(this.revoked.get(this.token) != null).isEqualTo(deleteRow()).isEqualTo(!this.source.aborts());
	}

	/** The put is within the transaction, around it, or in its callback. */
	private List<Runnable> logouts(Runnable work) {
		return List.of(() -> inTransaction(() -> this.tokens.revoke(this.token, work)),
				() -> this.tokens.revoke(this.token, () -> inTransaction(work)), () -> inTransaction(() -> {
					work.run();
					TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

						@Override
						public void afterCommit() {
							RevokedTokensTests.this.revoked.put(RevokedTokensTests.this.token, true);
						}

					});
				}));
	}

	private void insert() {
		insert(this.token);
	}

	private void insert(String row) {
		new JdbcTemplate(this.source.dataSource()).update("insert into revoked values (?)", row);
	}

	private boolean deleteRow() {
		return new TransactionTemplate(this.source.transactions())
			.execute((status) -> new JdbcTemplate(this.source.dataSource())
				.update("delete from revoked where token = ?", this.token)) == 1;
	}

	private void inTransaction(Runnable work) {
		new TransactionTemplate(this.source.transactions()).executeWithoutResult((status) -> work.run());
	}

	/**
	 * A way to a database.
	 *
	 * @param aborts whether the database rolls back after an error that was caught
	 * @param lazy whether a transaction only takes a connection for a statement
	 */
	record Source(DataSource dataSource, PlatformTransactionManager transactions, boolean aborts, boolean lazy) {

		boolean hasSavepoints() {
			return !this.aborts && !this.lazy;
		}

	}

	private static final class CountingDataSource extends DelegatingDataSource {

		CountingDataSource(DataSource target) {
			super(target);
		}

		@Override
		public Connection getConnection() throws SQLException {
			connections.incrementAndGet();
			Connection target = super.getConnection();
			return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Connection.class },
					(proxy, method, arguments) -> {
						if (List.of("setSavepoint", "createStatement").contains(method.getName())) {
							checks.incrementAndGet();
						}
						try {
							return method.invoke(target, arguments);
						}
						catch (InvocationTargetException ex) {
							throw ex.getTargetException();
						}
					});
		}

	}

	@EnableAutoConfiguration(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
	@EnableCaching
	@Import(Tokens.class)
	static class Application {

	}

	static class Tokens {

		@CachePut(cacheNames = "revoked", key = "#token")
		public boolean revoke(String token, Runnable work) {
			work.run();
			return true;
		}

	}

}
