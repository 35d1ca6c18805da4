package dev.kvserver.jdbc.internal.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Map;

import com.google.common.collect.MapMaker;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/** The code that depends on PostgreSQL's driver, which is optional. Thread-safe. */
final class PostgresDriver {

	/** Whether each open connection has a session of the database to itself. */
	private static final Map<PGConnection, Boolean> DIRECT = new MapMaker().weakKeys().makeMap();

	private PostgresDriver() {
	}

	/**
	 * Planning takes three quarters of the time of a query, so the driver may keep plans,
	 * except behind a pool such as PgBouncer.
	 */
	static PreparedStatement prepare(Connection connection, String sql) throws SQLException {
		boolean direct = isDirect(connection);
		PreparedStatement statement = (connection.unwrap(PGConnection.class).getPrepareThreshold() < 0)
				? prepareWithoutForcedBinary(connection, sql) : connection.prepareStatement(sql);
		if (!direct) {
			statement.unwrap(PGStatement.class).setPrepareThreshold(0);
		}
		return statement;
	}

	/**
	 * With {@code prepareThreshold=-1}, the driver confuses the results of several
	 * statements in one text. A statement copies that mode from its connection, and
	 * cannot leave it afterwards.
	 */
	private static PreparedStatement prepareWithoutForcedBinary(Connection connection, String sql) throws SQLException {
		PgConnection driver = connection.unwrap(PgConnection.class);
		int threshold = driver.getPrepareThreshold();
		boolean forced = driver.getForceBinary();
		driver.setPrepareThreshold(1);
		driver.setForceBinary(false);
		try {
			return connection.prepareStatement(sql);
		}
		finally {
			driver.setPrepareThreshold(threshold);
			driver.setForceBinary(forced);
		}
	}

	/**
	 * Whether the connection bypasses any pooler. A pooler gives the driver a fake
	 * process id, which differs from the real backend's id.
	 */
	private static boolean isDirect(Connection connection) throws SQLException {
		PGConnection driver = connection.unwrap(PGConnection.class);
		Boolean direct = DIRECT.get(driver);
		if (direct == null) {
			try (Statement statement = connection.createStatement();
					ResultSet process = statement.executeQuery("SELECT pg_backend_pid()")) {
				direct = process.next() && process.getInt(1) == driver.getBackendPID();
			}
			DIRECT.put(driver, direct);
		}
		return direct;
	}

	/**
	 * A commit whose wait for the standby is cancelled succeeds with a warning. That
	 * warning has no SQL state of its own, and its text is localized, so it is recognized
	 * by the name of the routine that raised it.
	 */
	static void requireConfirmed(Statement statement) throws SQLException {
		for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
			ServerErrorMessage message = (warning instanceof PSQLWarning sent) ? sent.getServerErrorMessage() : null;
			if (message != null && "SyncRepWaitForLSN".equals(message.getRoutine())) {
				throw new SQLException(
						"The synchronous standby has not confirmed a commit, so a failover could lose it", warning);
			}
		}
	}

}
