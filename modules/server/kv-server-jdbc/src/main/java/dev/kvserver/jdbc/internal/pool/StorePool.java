package dev.kvserver.jdbc.internal.pool;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariCredentialsProvider;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.util.Credentials;
import com.zaxxer.hikari.util.DriverDataSource;
import com.zaxxer.hikari.util.PropertyElf;
import com.zaxxer.hikari.util.UtilityElf;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Checks;
import dev.kvserver.server.internal.shared.failure.JvmShutdown;

/**
 * The pool of one server. It has two connections, so the log keeps working while one of
 * them is being replaced or writes a snapshot. It starts with its first use. Thread-safe.
 */
public final class StorePool extends HikariDataSource implements DedicatedPool {

	private static final String NAME = "kv-server";

	/** HikariCP only reports a failed login after this time, which is its minimum. */
	private static final long WAIT_MILLIS = 250;

	private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

	private static final long VALIDATION_MILLIS = 3_000;

	/**
	 * The cancel timeout is short, since a statement does not return while the request to
	 * cancel it hangs.
	 */
	private static final Map<String, String> POSTGRESQL = Map.of("ApplicationName", NAME, "targetServerType", "primary",
			"hostRecheckSeconds", "0", "cancelSignalTimeout", "1", "tcpKeepAlive", "true");

	/**
	 * On a failover, the AWS wrapper logs in during a statement, and neither the
	 * statement's timeout nor an abort reaches the new socket. The wrapper expects these
	 * timeouts in milliseconds.
	 */
	private static final Map<String, String> AWS_WRAPPER = Map.of("connectTimeout", "10000", "socketTimeout", "10000");

	private final @Nullable String url;

	private final PacedLogins logins;

	/** False during the start. A running store needs connections to shut down, too. */
	private volatile boolean connected;

	/**
	 * Creates a pool without connecting.
	 * @param template says how to connect, how to prepare a connection, and how long to
	 * keep it. It can be a running pool, and is asked for its credentials at each login
	 * @throws IllegalArgumentException if no driver accepts its URL
	 */
	public StorePool(HikariConfig template) {
		boolean byUrl = template.getDataSource() == null && template.getDataSourceClassName() == null;
		this.url = byUrl ? template.getJdbcUrl() : null;
		DataSource source = (this.url != null) ? driver(template, this.url) : dataSource(template);
		this.logins = new PacedLogins(() -> logIn(source, template));
		setDataSource(this.logins);
		setConnectionInitSql(template.getConnectionInitSql());
		setConnectionTestQuery(template.getConnectionTestQuery());
		setCatalog(template.getCatalog());
		setSchema(template.getSchema());
		setMaxLifetime(template.getMaxLifetime());
		setKeepaliveTime(template.getKeepaliveTime());
		setExceptionOverride(template.getExceptionOverride());
		setPoolName(NAME);
		setMaximumPoolSize(2);
		setInitializationFailTimeout(-1);
		setConnectionTimeout(WAIT_MILLIS);
		setValidationTimeout(VALIDATION_MILLIS);
	}

	private static DataSource driver(HikariConfig template, String url) {
		String address = JdbcUrls.address(url);
		Properties properties = new Properties();
		properties.putAll(template.getDataSourceProperties());
		if (address.contains(":postgresql:")) {
			properties.putAll(POSTGRESQL);
		}
		if (address.contains(":aws-wrapper:")) {
			AWS_WRAPPER.forEach(properties::putIfAbsent);
		}
		try {
			// HikariCP logs the URL if it has to look for the driver.
			String driver = (template.getDriverClassName() != null) ? template.getDriverClassName()
					: DriverManager.getDriver(address).getClass().getName();
			return new DriverDataSource(url, driver, properties, null, null);
		}
		catch (SQLException | RuntimeException ex) {
			// The cause is omitted, since its message contains the URL's parameters.
			throw new IllegalArgumentException("url: " + address
					+ " (expected: one that a driver on the class path accepts; correct it, or add the driver)");
		}
	}

	private static DataSource dataSource(HikariConfig template) {
		if (template.getDataSource() != null) {
			return template.getDataSource();
		}
		Checks.require(template.getDataSourceClassName() != null, "url", "none", "a JDBC URL or a data source");
		DataSource source = UtilityElf.createInstance(template.getDataSourceClassName(), DataSource.class);
		PropertyElf.setTargetFromProperties(source, template.getDataSourceProperties());
		return source;
	}

	/**
	 * Logs in, and removes the URL's parameters from error messages, since they can
	 * contain a password.
	 */
	private Connection logIn(DataSource source, HikariConfig template) throws SQLException {
		HikariCredentialsProvider provider = template.getCredentialsProvider();
		Credentials login = (provider != null) ? provider.getCredentials() : template.getCredentials();
		try {
			return (login.getUsername() != null || this.url != null)
					? source.getConnection(login.getUsername(), login.getPassword()) : source.getConnection();
		}
		catch (SQLException ex) {
			String message = String.valueOf(ex.getMessage());
			throw (this.url != null && message.contains(this.url))
					? new SQLException(message.replace(this.url, JdbcUrls.address(this.url)), ex.getSQLState()) : ex;
		}
		catch (IllegalArgumentException ex) {
			throw new SQLException("The driver cannot read the parameters of the URL");
		}
	}

	@Override
	public @Nullable String url() {
		return this.url;
	}

	@Override
	public Connection getConnection() throws SQLException {
		return getConnection(() -> false);
	}

	/**
	 * Waits for a slow login, but fails without waiting for a retry if the last login has
	 * failed and the pool is empty.
	 */
	@Override
	public Connection getConnection(BooleanSupplier abandoned) throws SQLException {
		long beginNanos = System.nanoTime();
		while (true) {
			try {
				Connection connection = super.getConnection();
				this.connected = true;
				return connection;
			}
			catch (SQLTransientConnectionException ex) {
				SQLException failure = this.logins.failure();
				if (failure != null && getHikariPoolMXBean().getTotalConnections() == 0) {
					throw new SQLException(failure.getMessage(), failure.getSQLState(), failure.getErrorCode(),
							failure);
				}
				if (!this.connected) {
					JvmShutdown.checkStart();
				}
				if (abandoned.getAsBoolean() || System.nanoTime() - beginNanos > MAX_WAIT_NANOS) {
					throw new SQLTimeoutException("The database has not completed a login in time. " + TIMEOUT_ADVICE
							+ ((ex.getCause() != null)
									? ". The last failure of a connection was: " + ex.getCause().getMessage() : ""));
				}
			}
		}
	}

	@Override
	public void renew() {
		getHikariPoolMXBean().softEvictConnections();
	}

	@Override
	public void close() {
		this.logins.close();
		super.close();
	}

}
