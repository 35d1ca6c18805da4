package dev.kvserver.jdbc.internal.sql;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.common.base.CharMatcher;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.support.metrics.Counter;

import static java.util.Objects.requireNonNull;

/**
 * One connection, which is opened when it is needed, and again after each failure. It is
 * never one of the application's pool: threads in a transaction could hold all of those
 * while they wait for the store. Used by one thread at a time; all methods block, except
 * for {@link #abort()}.
 */
public final class DatabaseConnection implements AutoCloseable {

	/** A statement up to this size fits into the buffer of the socket. */
	private static final int BUFFERED_BYTES = 8 << 10;

	private final JdbcDatabase database;

	private final Dialect dialect;

	private final int timeoutSeconds;

	private final Counter statements;

	private volatile @Nullable Connection open;

	private volatile boolean aborted;

	/**
	 * Creates an instance without connecting.
	 * @param database the database
	 * @param timeoutSeconds how long the database may be silent during a statement
	 * @param statements counts the round trips
	 */
	public DatabaseConnection(JdbcDatabase database, int timeoutSeconds, Counter statements) {
		this.database = database;
		this.dialect = Dialect.of(database);
		this.timeoutSeconds = timeoutSeconds;
		this.statements = statements;
	}

	public JdbcDatabase database() {
		return this.database;
	}

	Dialect dialect() {
		return this.dialect;
	}

	/** Returns SQL with the configured prefix in place of {@code kv_}. */
	String withPrefix(String sql) {
		return sql.replace(JdbcDatabase.TABLE_PREFIX_DEFAULT, this.database.tablePrefix());
	}

	/** Returns the rows of the first statement in the SQL that has any result set. */
	<T> List<T> query(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
		CompletableFuture<Boolean> done = new CompletableFuture<>();
		try (PreparedStatement statement = prepare(sql, parameters)) {
			if (Stream.of(parameters)
				.anyMatch((each) -> each instanceof byte[] bytes && bytes.length > BUFFERED_BYTES)) {
				abortUnless(done, statement.getConnection());
			}
			boolean hasRows = statement.execute();
			// The update count does not mark the end, since a call has none.
			for (int rest = CharMatcher.is(';').countIn(sql); rest > 0 && !hasRows; rest--) {
				hasRows = statement.getMoreResults();
			}
			List<T> rows = new ArrayList<>();
			ResultSet result = hasRows ? statement.getResultSet() : null;
			while (result != null && result.next()) {
				rows.add(reader.read(result));
			}
			return rows;
		}
		catch (SQLException ex) {
			close();
			throw ex;
		}
		finally {
			done.complete(true);
		}
	}

	/** The timeouts of JDBC only cover reads, but sending can block as well. */
	private void abortUnless(CompletableFuture<Boolean> done, Connection connection) {
		Futures.onDone(done.orTimeout(this.timeoutSeconds, TimeUnit.SECONDS), (completed, timeout) -> {
			if (timeout != null) {
				abort(connection);
			}
		});
	}

	/** Returns the number in a result of one row and one column; 0 for NULL. */
	long number(String sql, Object... parameters) throws SQLException {
		return query(sql, (row) -> row.getLong(1), parameters).get(0);
	}

	void execute(String sql, Object... parameters) throws SQLException {
		query(sql, (row) -> row, parameters);
	}

	boolean holds(String condition) throws SQLException {
		return number("SELECT CASE WHEN " + condition + " THEN 1 ELSE 0 END") == 1;
	}

	/** Fails if the connection leads to a standby, which answers from the past. */
	void requirePrimary() throws SQLException {
		if (!holds(this.dialect.primary())) {
			close();
			throw new SQLException("The database is a standby or read-only, but the URL must lead to the primary");
		}
	}

	private PreparedStatement prepare(String sql, Object... parameters) throws SQLException {
		Connection connection = this.open;
		PreparedStatement statement = ((connection != null) ? connection : connect()).prepareStatement(withPrefix(sql));
		for (int i = 0; i < parameters.length; i++) {
			statement.setObject(i + 1, parameters[i]);
		}
		this.statements.increment();
		return statement;
	}

	private Connection connect() throws SQLException {
		requireNotAborted();
		Properties properties = new Properties();
		properties.putAll(this.database.properties());
		properties.putAll(this.dialect.properties(this.timeoutSeconds));
		if (this.database.username() != null) {
			properties.put("user", this.database.username());
		}
		if (this.database.password() != null) {
			properties.put("password", this.database.password());
		}
		Connection connection = connect(properties);
		this.open = connection;
		requireNotAborted();
		connection.setAutoCommit(true);
		// The URL can have another timeout, which is meant for the application's queries.
		connection.setNetworkTimeout(Runnable::run, 1_000 * this.timeoutSeconds);
		this.dialect.setUp(connection);
		requirePrimary();
		return connection;
	}

	/** The messages of drivers can contain the URL, and with it a password. */
	private Connection connect(Properties properties) throws SQLException {
		Driver driver;
		try {
			driver = DriverManager.getDriver(this.database.address());
		}
		catch (SQLException ex) {
			throw new SQLException("No driver on the class path accepts the URL. Correct it, or add the driver", ex);
		}
		try {
			return requireNonNull(driver.connect(this.database.url(), properties));
		}
		catch (SQLException ex) {
			String message = String.valueOf(ex.getMessage());
			throw message.contains(this.database.url())
					? new SQLException(message.replace(this.database.url(), this.database.address()), ex.getSQLState())
					: ex;
		}
		catch (IllegalArgumentException ex) {
			throw new SQLException("The driver cannot read the parameters of the URL");
		}
	}

	/** Returns the failure of a start whose statement has failed. */
	public StorageException unusable(SQLException cause) {
		return new StorageException(
				"The database %s cannot be used: %s".formatted(this.database.location(), cause.getMessage()), cause);
	}

	private void requireNotAborted() throws SQLException {
		if (this.aborted) {
			throw new SQLException("The server is being closed");
		}
	}

	/** Makes the current statement and all later ones fail. Any thread. */
	public void abort() {
		this.aborted = true;
		abort(this.open);
	}

	private static void abort(@Nullable Connection connection) {
		try {
			if (connection != null) {
				connection.abort(DaemonThreads.ASYNC);
			}
		}
		catch (SQLException ex) {
			// The statement then ends with its timeout.
		}
	}

	/** Closes the connection, if it is open. The next statement opens another one. */
	@Override
	public void close() {
		Connection connection = this.open;
		this.open = null;
		try {
			if (connection != null) {
				connection.close();
			}
		}
		catch (SQLException ex) {
			// It was broken already.
		}
	}

	/** Reads the current row of a result. */
	interface RowReader<T> {

		T read(ResultSet row) throws SQLException;

	}

}
