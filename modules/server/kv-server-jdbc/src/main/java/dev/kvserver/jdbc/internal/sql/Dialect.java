package dev.kvserver.jdbc.internal.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;

/** What differs between the databases. In all SQL, {@code kv_} stands for the prefix. */
abstract sealed class Dialect permits MySqlDialect, PostgresDialect {

	private final String name;

	private final String primary;

	private final String server;

	Dialect(String name, String primary, String server) {
		this.name = name;
		this.primary = primary;
		this.server = server;
	}

	static Dialect of(String product) throws SQLException {
		return switch (product) {
			case "PostgreSQL" -> new PostgresDialect();
			case "MySQL", "MariaDB" -> new MySqlDialect();
			default -> throw new SQLException("It is " + product + ", but must be PostgreSQL, MySQL or MariaDB");
		};
	}

	/** Whether a table or a procedure is missing, in either database. */
	static boolean isMissingTable(SQLException failure) {
		return Set.of("42P01", "42883", "42S02").contains(String.valueOf(failure.getSQLState()));
	}

	/** Whether PostgreSQL has ended a statement, or its wait for a lock, at a timeout. */
	static boolean isCancelled(SQLException failure) {
		return Set.of("57014", "55P03").contains(String.valueOf(failure.getSQLState()));
	}

	/** Whether a column is missing, in either database. */
	static boolean isMissingColumn(SQLException failure) {
		return Set.of("42703", "42S22").contains(String.valueOf(failure.getSQLState()));
	}

	/**
	 * Returns the SQL condition that checks the durability settings that a session cannot
	 * change.
	 */
	abstract String durability();

	/** Returns the SQL that precedes a statement, with settings for its transaction. */
	String settings() {
		return "";
	}

	PreparedStatement prepare(Connection connection, String sql) throws SQLException {
		return connection.prepareStatement(sql);
	}

	/** Fails if the database says that a commit has not reached its standby. */
	void requireConfirmed(Statement statement) throws SQLException {
	}

	/** Returns the condition for {@link SharedLog#waitsForStandby()}. */
	abstract String waitsForStandby();

	/** Returns an expression for the time, whatever the zone of the session. */
	abstract String now();

	/** Returns an expression for the milliseconds since the time in a column. */
	abstract String millisSince(String column);

	/** Whether the driver's query timeout applies before a statement is cancelled. */
	abstract boolean usesQueryTimeout();

	/** Whether the isolation level READ UNCOMMITTED really shows uncommitted rows. */
	abstract boolean hasDirtyReads();

	/** Whether {@link #append()} and the query after it can be sent as one statement. */
	abstract boolean appendsWithQuery();

	/**
	 * Fails for settings with which a row of the given size would never be written, or
	 * would not reach the replicas.
	 */
	abstract void checkSettings(DatabaseConnection connection, long maxRowBytes) throws SQLException;

	/**
	 * Returns the SQL that appends a row and commits, without waiting for the client in
	 * between. Its parameters are the id, the size, the payload and the expected
	 * {@link #server()}.
	 */
	abstract String append();

	/**
	 * Returns an expression for the payload of the log row {@code l}. The expression
	 * costs nothing unless it is evaluated.
	 */
	String lazyPayload() {
		return "payload";
	}

	/** Returns a condition that shows that the tables are being restored. */
	String restoring() {
		return "FALSE";
	}

	/**
	 * Returns the query for the id and the token. It fails if the schema is incomplete.
	 */
	String selectStore() {
		return "SELECT cluster_id, token FROM kv_store";
	}

	/** Returns the name of the resource that creates the tables. */
	String script() {
		return "dev/kvserver/jdbc/schema-" + this.name + ".sql";
	}

	/** Returns the condition that the database is not a standby. */
	String primary() {
		return this.primary;
	}

	/** Returns an expression for a number that changes with a failover. */
	String server() {
		return this.server;
	}

}
