package dev.kvserver.jdbc.internal.sql;

import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.google.common.base.CharMatcher;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.jdbc.JdbcDatabase;
import dev.kvserver.jdbc.internal.pool.DedicatedPool;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.DatabaseAccessException;
import dev.kvserver.server.internal.support.metrics.Counter;

import static java.util.Objects.requireNonNull;

/**
 * Runs statements, each on a connection that it borrows from the data source. Nothing
 * stays in the session of that connection. A statement that takes too long is cancelled a
 * second before its connection is abandoned, since a database that waits for a lock or a
 * standby does not notice a closed socket. Used by one thread at a time; all methods
 * block, except for {@link #abort()}.
 */
public final class DatabaseConnection {

	/** A statement up to this size fits into the buffer of the socket. */
	private static final int BUFFERED_BYTES = 8 << 10;

	private final JdbcDatabase database;

	private final @Nullable DedicatedPool pool;

	private final int timeoutSeconds;

	private final Counter statements;

	private final RunningStatement running = new RunningStatement();

	private @Nullable Dialect dialect;

	/** Whether the connections of the data source show rows that are not committed. */
	private boolean dirtyReads;

	private volatile @Nullable Connection borrowed;

	private volatile boolean aborted;

	/**
	 * Creates an instance without connecting.
	 * @param database the database
	 * @param timeoutSeconds how long the database may be silent during a statement; at
	 * least 2
	 * @param statements counts the round trips
	 */
	public DatabaseConnection(JdbcDatabase database, int timeoutSeconds, Counter statements) {
		this.database = database;
		this.pool = (database.dataSource() instanceof DedicatedPool dedicated) ? dedicated : null;
		this.timeoutSeconds = timeoutSeconds;
		this.statements = statements;
	}

	public JdbcDatabase database() {
		return this.database;
	}

	Dialect dialect() throws SQLException {
		return (this.dialect != null) ? this.dialect : together(() -> requireNonNull(this.dialect));
	}

	/** Returns SQL with the configured prefix in place of {@code kv_}. */
	String withPrefix(String sql) {
		return sql.replace(JdbcDatabase.TABLE_PREFIX_DEFAULT, this.database.tablePrefix());
	}

	/** Returns the rows of a query. */
	<T> List<T> query(String sql, RowReader<T> reader, Object... parameters) throws SQLException {
		return queryAfter("", sql, reader, parameters);
	}

	/**
	 * Sends the statement {@code first}, which ends with a semicolon, and a query in one
	 * round trip.
	 */
	<T> List<T> queryAfter(String first, String sql, RowReader<T> reader, Object... parameters) throws SQLException {
		String before = first + dialect().settings();
		return borrow(true, () -> run(before, sql, parameters, (statement) -> {
			List<T> rows = new ArrayList<>();
			ResultSet result = statement.getResultSet();
			while (result.next()) {
				rows.add(reader.read(result));
			}
			return rows;
		}));
	}

	/** Runs a statement that writes, and returns the number of its rows. */
	int execute(String sql, Object... parameters) throws SQLException {
		return borrow(true, () -> {
			long beginNanos = System.nanoTime();
			int rows = run(dialect().settings(), sql, parameters, Statement::getUpdateCount);
			// MariaDB need not report that the timeout has ended its wait for a replica.
			if (System.nanoTime() - beginNanos >= TimeUnit.SECONDS.toNanos(this.timeoutSeconds - 1L)) {
				throw new SQLTimeoutException("The database has not confirmed a commit in time");
			}
			return rows;
		});
	}

	private <T> T run(String before, String sql, Object[] parameters, ResultReader<T> reader) throws SQLException {
		Connection connection = requireNonNull(this.borrowed);
		CompletableFuture<Boolean> done = new CompletableFuture<>();
		try (PreparedStatement statement = dialect().prepare(connection, withPrefix(before + sql))) {
			long cancelMillis = 1_000L * (this.timeoutSeconds - 1);
			if (dialect().usesQueryTimeout()) {
				statement.setQueryTimeout(this.timeoutSeconds - 1);
				cancelMillis += 250;
			}
			for (int i = 0; i < parameters.length; i++) {
				statement.setObject(i + 1, parameters[i]);
				if (parameters[i] instanceof byte[] bytes && bytes.length > BUFFERED_BYTES) {
					// JDBC's timeouts only cover reads, but sending can block as well.
					unlessDone(done, 1_000L * this.timeoutSeconds, () -> abort(connection));
				}
			}
			this.running.begin(statement, cancelMillis);
			requireNotAborted();
			this.statements.increment();
			executeConfirmed(statement);
			for (int skipped = CharMatcher.is(';').countIn(before); skipped > 0; skipped--) {
				statement.getMoreResults();
			}
			return reader.read(statement);
		}
		finally {
			this.running.end();
			done.complete(true);
		}
	}

	/**
	 * PostgreSQL signals a cancellation twice, to the process and to its group. If the
	 * first signal ends the wait for a standby, the second can fail the rest of the
	 * statement. The standby is then still the cause to report.
	 */
	private void executeConfirmed(PreparedStatement statement) throws SQLException {
		try {
			statement.execute();
		}
		catch (SQLException ex) {
			if (Dialect.isCancelled(ex)) {
				dialect().requireConfirmed(statement);
			}
			throw ex;
		}
		dialect().requireConfirmed(statement);
	}

	/** Runs an action on the JDK's timer thread unless a statement completes in time. */
	private static void unlessDone(CompletableFuture<Boolean> done, long millis, Runnable action) {
		Futures.onDone(done.copy().orTimeout(millis, TimeUnit.MILLISECONDS), (completed, timeout) -> {
			if (timeout != null) {
				action.run();
			}
		});
	}

	/** Returns the number in a result of one row and one column; 0 for NULL. */
	long number(String sql, Object... parameters) throws SQLException {
		return query(sql, (row) -> row.getLong(1), parameters).get(0);
	}

	boolean holds(String condition) throws SQLException {
		return number("SELECT CASE WHEN " + condition + " THEN 1 ELSE 0 END") == 1;
	}

	/** Fails if the connection leads to a standby, which returns stale data. */
	void requirePrimary() throws SQLException {
		together(() -> {
			if (!holds(dialect().primary())) {
				throw new SQLException("The database is a standby or read-only, but the URL must lead to the primary");
			}
			return true;
		});
	}

	/** Runs several statements on one connection. */
	<T> T together(Work<T> work) throws SQLException {
		return borrow(true, work);
	}

	/** Runs statements in one transaction, whose connection is discarded if they fail. */
	<T> T inTransaction(Work<T> work) throws SQLException {
		return borrow(false, () -> {
			execute("START TRANSACTION");
			T result = work.run();
			execute("COMMIT");
			return result;
		});
	}

	/**
	 * After a failure, a connection may be within a transaction, lead to a former
	 * primary, or belong to a user who was revoked. It is only kept after a missing table
	 * or a cancelled wait for a lock, since a new login may not be possible.
	 */
	private <T> T borrow(boolean autoCommit, Work<T> work) throws SQLException {
		if (this.borrowed != null) {
			return work.run();
		}
		Connection connection = connect();
		this.borrowed = connection;
		Settings original = null;
		boolean reusable = false;
		try {
			original = adjust(connection);
			T result = work.run();
			reusable = true;
			return result;
		}
		catch (SQLException ex) {
			reusable = autoCommit && (Dialect.isMissingTable(ex) || Dialect.isCancelled(ex));
			if (ex.getCause() instanceof SocketTimeoutException) {
				throw new SQLTimeoutException("The database has not answered in time. " + DedicatedPool.TIMEOUT_ADVICE,
						ex.getSQLState(), ex);
			}
			throw ex;
		}
		catch (StorageException ex) {
			throw ex;
		}
		catch (RuntimeException ex) {
			throw ofDriver(ex);
		}
		finally {
			this.borrowed = null;
			giveBack(connection, reusable ? original : null);
		}
	}

	private Connection connect() throws SQLException {
		requireNotAborted();
		try {
			return (this.pool != null) ? this.pool.getConnection(() -> this.aborted)
					: this.database.dataSource().getConnection();
		}
		catch (SQLException ex) {
			// A pool reports its own timeout, with the driver's failure as the cause.
			throw (ex.getCause() instanceof SQLException cause) ? cause : ex;
		}
		catch (RuntimeException ex) {
			throw ofDriver(ex);
		}
	}

	/** Wrapping drivers also report broken connections with unchecked exceptions. */
	private static SQLException ofDriver(RuntimeException failure) {
		return new SQLException("The driver has failed: " + Reasons.of(failure), failure);
	}

	private Settings adjust(Connection connection) throws SQLException {
		Settings original = new Settings(connection.getAutoCommit(), connection.getNetworkTimeout());
		connection.setNetworkTimeout(Runnable::run, 1_000 * this.timeoutSeconds);
		if (!original.autoCommit()) {
			connection.setAutoCommit(true);
		}
		if (this.dialect == null) {
			Dialect found = Dialect.of(connection.getMetaData().getDatabaseProductName());
			this.dirtyReads = found.hasDirtyReads()
					&& connection.getTransactionIsolation() == Connection.TRANSACTION_READ_UNCOMMITTED;
			this.dialect = found;
		}
		if (this.dirtyReads) {
			connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
		}
		return original;
	}

	/** Without settings to restore, the connection is discarded. */
	private void giveBack(Connection connection, @Nullable Settings original) {
		try {
			if (original == null && this.pool != null) {
				// If this connection is closed, the pool's other connection is probably
				// broken too, and may hang.
				if (connection.isClosed()) {
					this.pool.renew();
				}
				else {
					this.pool.evictConnection(connection);
					return;
				}
			}
			try (connection) {
				if (original != null) {
					restore(connection, original);
				}
				else {
					connection.abort(Runnable::run);
					// A pool only notices the abort when a call on the connection fails.
					connection.createStatement().close();
				}
			}
		}
		catch (SQLException | RuntimeException ex) {
			// The connection is broken, which does not change the result of its work.
		}
	}

	private void restore(Connection connection, Settings original) throws SQLException {
		if (this.dirtyReads) {
			connection.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
		}
		if (!original.autoCommit()) {
			connection.setAutoCommit(false);
		}
		connection.setNetworkTimeout(Runnable::run, original.networkTimeoutMillis());
	}

	/**
	 * Replaces the pooled connections, so that later statements do not reach the former
	 * primary.
	 */
	void serverChanged() {
		if (this.pool != null) {
			this.pool.renew();
		}
	}

	/** Returns the exception for a statement that has failed during startup. */
	public StorageException unusable(SQLException cause) {
		return new DatabaseAccessException(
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
		Runnable cancellation = this.running.cancellation();
		DaemonThreads.ASYNC.execute(() -> {
			cancellation.run();
			abort(this.borrowed);
		});
	}

	private static void abort(@Nullable Connection connection) {
		try {
			if (connection != null) {
				connection.abort(DaemonThreads.ASYNC);
			}
		}
		catch (SQLException | RuntimeException ex) {
			// The statement then ends with its timeout.
		}
	}

	/** The settings that a connection had when it was borrowed. */
	private record Settings(boolean autoCommit, int networkTimeoutMillis) {
	}

	/** Runs statements. */
	interface Work<T> {

		T run() throws SQLException;

	}

	/** Reads the current result of a statement. */
	private interface ResultReader<T> {

		T read(Statement statement) throws SQLException;

	}

	/** Reads the current row of a result. */
	interface RowReader<T> {

		T read(ResultSet row) throws SQLException;

	}

}
