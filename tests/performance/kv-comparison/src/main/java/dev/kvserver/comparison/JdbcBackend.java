package dev.kvserver.comparison;

import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.testing.DatabaseServer;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.core.io.ClassPathResource;
import org.springframework.dao.support.DataAccessUtils;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.session.jdbc.JdbcIndexedSessionRepository;
import org.springframework.session.jdbc.PostgreSqlJdbcIndexedSessionRepositoryCustomizer;
import org.springframework.transaction.support.TransactionTemplate;

import static java.util.Objects.requireNonNull;

/**
 * PostgreSQL without KV Server: Spring Session JDBC, Spring Integration's locks,
 * ShedLock, and a row for each value. The pool has Spring Boot's default of ten
 * connections.
 */
@Configuration(proxyBeanMethods = false)
@Profile("jdbc")
class JdbcBackend implements Backend {

	private final JdbcTemplate jdbc;

	private final TransactionTemplate transactions;

	private final JdbcLockRegistry registry;

	JdbcBackend(@Value("${spring.datasource.url}") String url) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(url);
		pool.setUsername(DatabaseServer.USER);
		pool.setPassword(DatabaseServer.PASSWORD);
		this.jdbc = new JdbcTemplate(pool);
		JdbcTransactionManager manager = new JdbcTransactionManager(pool);
		this.transactions = new TransactionTemplate(manager);
		DefaultLockRepository locks = new DefaultLockRepository(pool);
		locks.setTransactionManager(manager);
		locks.afterPropertiesSet();
		locks.afterSingletonsInstantiated();
		this.registry = new JdbcLockRegistry(locks);
	}

	/** Runs in the driver, before the instances start. */
	static void createTables(String url) {
		DataSource database = new DriverManagerDataSource(url, DatabaseServer.USER, DatabaseServer.PASSWORD);
		new ResourceDatabasePopulator(new ClassPathResource("org/springframework/session/jdbc/schema-postgresql.sql"),
				new ClassPathResource("org/springframework/integration/jdbc/schema-postgresql.sql"))
			.execute(database);
		new JdbcTemplate(database).execute("""
				CREATE TABLE entry (name TEXT PRIMARY KEY, value TEXT NOT NULL, version BIGINT NOT NULL);
				CREATE TABLE counter (name TEXT PRIMARY KEY, value BIGINT NOT NULL);
				CREATE TABLE shedlock (name TEXT PRIMARY KEY, lock_until TIMESTAMP NOT NULL,
					locked_at TIMESTAMP NOT NULL, locked_by TEXT NOT NULL)""");
	}

	@Bean
	JdbcIndexedSessionRepository sessionRepository() {
		JdbcIndexedSessionRepository sessions = new JdbcIndexedSessionRepository(this.jdbc, this.transactions);
		new PostgreSqlJdbcIndexedSessionRepositoryCustomizer().customize(sessions);
		return sessions;
	}

	@Bean
	LockProvider lockProvider() {
		return new JdbcTemplateLockProvider(
				JdbcTemplateLockProvider.Configuration.builder().withJdbcTemplate(this.jdbc).usingDbTime().build());
	}

	@Bean
	CacheManager cacheManager() {
		SimpleCacheManager manager = new SimpleCacheManager();
		manager.setCaches(List.of(CachedMethods.caffeine(NEAR), CachedMethods.caffeine(CachedMethods.LOCAL)));
		return manager;
	}

	@Override
	public @Nullable String get(String key) {
		return DataAccessUtils.singleResult(
				this.jdbc.query("SELECT value FROM entry WHERE name = ?", (row, number) -> row.getString(1), key));
	}

	@Override
	public void put(String key, String value) {
		this.jdbc.update(
				"INSERT INTO entry VALUES (?, ?, 0) "
						+ "ON CONFLICT (name) DO UPDATE SET value = excluded.value, version = entry.version + 1",
				key, value);
	}

	/**
	 * Optimistic locking needs one round trip less than a transaction that locks the row.
	 */
	@Override
	public void update(String key, Update update) {
		Map.Entry<String, Long> read;
		do {
			read = this.jdbc.queryForObject("SELECT value, version FROM entry WHERE name = ?",
					(row, _) -> Map.entry(row.getString(1), row.getLong(2)), key);
		}
		while (this.jdbc.update("UPDATE entry SET value = ?, version = version + 1 WHERE name = ? AND version = ?",
				update.apply(read.getKey()), key, read.getValue()) == 0);
	}

	@Override
	public void increment(String counter) {
		this.jdbc.queryForObject(
				"INSERT INTO counter VALUES (?, 1) "
						+ "ON CONFLICT (name) DO UPDATE SET value = counter.value + 1 RETURNING value",
				Long.class, counter);
	}

	@Override
	public long count(String counter) {
		return requireNonNull(this.jdbc.queryForObject("SELECT COALESCE(MAX(value), 0) FROM counter WHERE name = ?",
				Long.class, counter));
	}

	@Override
	public Bucket bucket(String key, BucketConfiguration configuration) {
		throw new UnsupportedOperationException("Rate limits are not measured with PostgreSQL");
	}

	@Override
	public Lock obtain(String name) {
		return this.registry.obtain(name);
	}

	@Override
	public boolean isLeader() {
		return false;
	}

}
