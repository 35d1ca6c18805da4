package dev.kvserver.spring.boot.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.function.BooleanSupplier;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import org.jspecify.annotations.Nullable;

import dev.kvserver.jdbc.internal.pool.DedicatedPool;
import dev.kvserver.jdbc.internal.pool.StorePool;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.internal.options.MemoryFallback;
import dev.kvserver.spring.boot.server.properties.JdbcStoreProperties;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.util.StringUtils;

/**
 * The store's connection pool, which follows another data source by copying its
 * connection settings. It never borrows connections from that data source: if they were
 * all held by threads that wait for the store, the application would deadlock. If the
 * pool behind the followed data source is replaced, as in the refresh scope, the store's
 * pool is replaced too. Thread-safe.
 */
final class FollowingPool extends AbstractDataSource implements DedicatedPool {

	/**
	 * If this system property is set, HikariCP calls the username and password getters,
	 * which a subclass can override.
	 */
	private static final String LEGACY_LOGIN = "com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride";

	private final DataSource followed;

	private final JdbcStoreProperties properties;

	/** The data source that the pool was copied from. Guarded by this. */
	private Origin origin;

	private volatile StorePool pool;

	/** Does not connect, so a pool that was never used need not be closed. */
	FollowingPool(DataSource followed, JdbcStoreProperties properties) {
		this.followed = followed;
		this.properties = properties;
		this.origin = Origin.of(followed);
		this.pool = create(this.origin.source(), properties);
	}

	private static StorePool create(DataSource source, JdbcStoreProperties properties) {
		HikariConfig template = new HikariConfig();
		if (source instanceof HikariDataSource other) {
			other.copyStateTo(template);
		}
		else {
			template.setDataSource(source);
		}
		template.setCredentialsProvider(() -> login(source, properties));
		try {
			return new StorePool(template);
		}
		catch (IllegalArgumentException ex) {
			throw unusable(ex);
		}
	}

	private static Credentials login(DataSource source, JdbcStoreProperties own) {
		Credentials login = (source instanceof HikariDataSource other) ? login(other) : Credentials.of(null, null);
		return Credentials.of(StringUtils.hasText(own.getUsername()) ? own.getUsername() : login.getUsername(),
				(own.getPassword() != null) ? own.getPassword() : login.getPassword());
	}

	private static Credentials login(HikariDataSource other) {
		HikariCredentialsProvider provider = other.getCredentialsProvider();
		if (provider != null) {
			return provider.getCredentials();
		}
		return Boolean.getBoolean(LEGACY_LOGIN) ? Credentials.of(other.getUsername(), other.getPassword())
				: other.getCredentials();
	}

	/**
	 * Creates an exception that Spring Boot reports without the property value, since the
	 * URL can contain a password.
	 */
	static InvalidPropertiesException unusable(IllegalArgumentException cause) {
		return new InvalidPropertiesException("The database cannot keep the KV store. " + cause.getMessage() + ".",
				"Correct that, or set 'url', 'username' and 'password' in 'kv.server.store.jdbc' to another "
						+ "database, or define a @KvDataSource bean. " + MemoryFallback.ON_PURPOSE);
	}

	@Override
	public Connection getConnection() throws SQLException {
		return current().getConnection();
	}

	@Override
	public Connection getConnection(BooleanSupplier abandoned) throws SQLException {
		return current().getConnection(abandoned);
	}

	@Override
	public Connection getConnection(String username, String password) throws SQLException {
		throw new SQLFeatureNotSupportedException();
	}

	private StorePool current() throws SQLException {
		try {
			// Origin.of can create a bean, so call it without the lock that close()
			// needs.
			return follow(Origin.of(this.followed));
		}
		catch (RuntimeException ex) {
			throw new SQLException("The application's DataSource is not available: " + ex.getMessage(), ex);
		}
	}

	private synchronized StorePool follow(Origin now) {
		StorePool before = this.pool;
		if (!now.equals(this.origin) && !before.isClosed()) {
			this.pool = create(now.source(), this.properties);
			this.origin = now;
			before.close();
		}
		return this.pool;
	}

	@Override
	public @Nullable String url() {
		return this.pool.url();
	}

	@Override
	public void evictConnection(Connection connection) {
		this.pool.evictConnection(connection);
	}

	@Override
	public void renew() {
		StorePool current = this.pool;
		if (current.isRunning()) {
			current.renew();
		}
	}

	synchronized void close() {
		this.pool.close();
	}

	/**
	 * Includes the catalog (the database in MySQL), since it can change while a pool is
	 * running.
	 */
	private record Origin(DataSource source, @Nullable String catalog) {

		static Origin of(DataSource bean) {
			DataSource source = DataSourceBeans.origin(bean);
			return new Origin(source, (source instanceof HikariDataSource pool) ? pool.getCatalog() : null);
		}

	}

}
