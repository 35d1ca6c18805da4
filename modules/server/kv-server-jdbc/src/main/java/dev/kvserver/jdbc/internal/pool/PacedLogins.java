package dev.kvserver.jdbc.internal.pool;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

import javax.sql.DataSource;

import com.google.common.primitives.Longs;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.DaemonThreads;

/**
 * Opens connections for a pool, and retries until a login succeeds. HikariCP opens all
 * connections on one thread, which a hanging login would block forever. JDBC's login
 * timeout does not help, since it applies to the whole JVM, and drivers can ignore it.
 * <p>
 * So each attempt has its own thread. A slow attempt continues in parallel with the next
 * one, and the first connection wins. One thread at a time may ask for a connection.
 */
final class PacedLogins implements DataSource {

	private static final long MIN_PAUSE_MILLIS = 100;

	/**
	 * The pause is short, since after an outage leases are extended until the slowest
	 * instance can have reconnected. HikariCP would pause for five seconds.
	 */
	private static final long MAX_PAUSE_MILLIS = 1_000;

	private static final long MIN_PATIENCE_MILLIS = 5_000;

	private static final long MAX_PATIENCE_MILLIS = 10_000;

	private final Callable<Connection> login;

	private volatile CompletableFuture<Connection> wanted = new CompletableFuture<>();

	private volatile @Nullable SQLException failure;

	private volatile boolean closed;

	PacedLogins(Callable<Connection> login) {
		this.login = login;
	}

	/** Returns why the last login has failed, {@code null} if it has not. */
	@Nullable SQLException failure() {
		return this.failure;
	}

	@Override
	public Connection getConnection() throws SQLException {
		CompletableFuture<Connection> first = new CompletableFuture<>();
		this.wanted = first;
		long pauseMillis = 0;
		long patienceMillis = MIN_PATIENCE_MILLIS;
		while (!first.isDone() && !this.closed) {
			CompletableFuture<SQLException> failed = attempt(first);
			await(CompletableFuture.anyOf(first, failed), patienceMillis);
			if (failed.isDone()) {
				this.failure = failed.join();
				pauseMillis = Longs.constrainToRange(2 * pauseMillis, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
				await(first, pauseMillis);
			}
			else {
				patienceMillis = Math.min(2 * patienceMillis, MAX_PATIENCE_MILLIS);
			}
		}
		if (first.cancel(false)) {
			throw new SQLException("The pool is closed");
		}
		this.failure = null;
		return first.join();
	}

	/** Starts a login, and returns a future that only completes if it fails. */
	private CompletableFuture<SQLException> attempt(CompletableFuture<Connection> first) {
		CompletableFuture<SQLException> failed = new CompletableFuture<>();
		DaemonThreads.create("kv-database-login", () -> {
			try {
				Connection connection = this.login.call();
				if (!first.complete(connection)) {
					connection.close();
				}
			}
			catch (Exception ex) {
				failed.complete((ex instanceof SQLException cause) ? cause : new SQLException(ex));
			}
		}).start();
		return failed;
	}

	private static void await(CompletableFuture<?> event, long millis) {
		event.handle((result, failure) -> true).completeOnTimeout(false, millis, TimeUnit.MILLISECONDS).join();
	}

	/** Ends the attempts. Any thread. */
	void close() {
		this.closed = true;
		this.wanted.cancel(false);
	}

	@Override
	public Connection getConnection(String username, String password) throws SQLException {
		throw new SQLFeatureNotSupportedException();
	}

	/** A pool that closes waits this many seconds for its thread. */
	@Override
	public int getLoginTimeout() {
		return 1;
	}

	@Override
	public void setLoginTimeout(int seconds) {
		// Ignored, since passing it on would change the application's login timeout.
	}

	@Override
	public @Nullable PrintWriter getLogWriter() {
		return null;
	}

	@Override
	public void setLogWriter(PrintWriter writer) throws SQLException {
		throw new SQLFeatureNotSupportedException();
	}

	@Override
	public Logger getParentLogger() throws SQLFeatureNotSupportedException {
		throw new SQLFeatureNotSupportedException();
	}

	@Override
	public <T> T unwrap(Class<T> type) throws SQLException {
		throw new SQLFeatureNotSupportedException();
	}

	@Override
	public boolean isWrapperFor(Class<?> type) {
		return false;
	}

}
