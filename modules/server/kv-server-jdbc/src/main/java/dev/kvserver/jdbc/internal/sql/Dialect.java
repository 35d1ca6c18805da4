package dev.kvserver.jdbc.internal.sql;

import java.math.RoundingMode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;

import com.google.common.math.LongMath;

/** What differs between the databases. In all SQL, {@code kv_} stands for the prefix. */
enum Dialect {

	/**
	 * PostgreSQL. Nothing depends on a session, so a pool such as PgBouncer may run each
	 * transaction on another connection.
	 */
	POSTGRESQL("postgresql", "NOT pg_is_in_recovery()",
			"(EXTRACT(EPOCH FROM pg_postmaster_start_time()) * 1000)::BIGINT") {

		@Override
		String durability() {
			return "current_setting('fsync') = 'on'";
		}

		/**
		 * A cached plan that was made when the log was short must still use the index
		 * when the log is long. The message level is set because a role's settings can
		 * hide the warning that {@link #requireConfirmed} needs.
		 */
		@Override
		String settings() {
			return "SELECT set_config('plan_cache_mode', 'force_generic_plan', true), "
					+ "set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true), "
					+ "set_config('client_min_messages', 'warning', true); ";
		}

		@Override
		PreparedStatement prepare(Connection connection, String sql) throws SQLException {
			return PostgresDriver.prepare(connection, sql);
		}

		@Override
		void requireConfirmed(Statement statement) throws SQLException {
			PostgresDriver.requireConfirmed(statement);
		}

		@Override
		String waitsForStandby() {
			return "current_setting('synchronous_standby_names') <> ''";
		}

		@Override
		String now() {
			return "CURRENT_TIMESTAMP";
		}

		@Override
		String millisSince(String column) {
			return "(EXTRACT(EPOCH FROM %s - %s) * 1000)::BIGINT".formatted(now(), column);
		}

		/** The driver would also cancel the statement, but with a timer for each one. */
		@Override
		boolean usesQueryTimeout() {
			return false;
		}

		@Override
		boolean hasDirtyReads() {
			return false;
		}

		@Override
		boolean appendsWithQuery() {
			return true;
		}

		@Override
		void checkSettings(DatabaseConnection connection, long maxRowBytes) {
		}

		/** The tool pg_restore adds the primary keys last. */
		@Override
		String restoring() {
			return "NOT EXISTS (SELECT FROM pg_index WHERE indrelid = 'kv_store'::REGCLASS)";
		}

		/**
		 * Also checks that the procedure exists, since a dump of only the tables lacks
		 * it.
		 */
		@Override
		String selectStore() {
			return "SELECT cluster_id, token, 'kv_append'::REGPROC FROM kv_store";
		}

		@Override
		String append() {
			return "CALL kv_append(?, ?, ?, ?)";
		}

	},

	/** MySQL and MariaDB, each with the driver of either. */
	MYSQL("mysql", "@@read_only IN ('0', 'OFF') AND @@innodb_read_only = 0",
			"CRC32(CONCAT_WS(':', @@hostname, @@port, @@server_id))") {

		@Override
		String durability() {
			return "@@innodb_flush_log_at_trx_commit IN (1, 3)";
		}

		/**
		 * Only MariaDB executes the SQL comment. MySQL needs no check, since by default
		 * it hides a commit while it waits for a replica.
		 */
		@Override
		String waitsForStandby() {
			return "FALSE /*M! OR @@rpl_semi_sync_master_enabled */";
		}

		@Override
		String now() {
			return "UTC_TIMESTAMP()";
		}

		@Override
		String millisSince(String column) {
			return "TIMESTAMPDIFF(SECOND, %s, %s) * 1000".formatted(column, now());
		}

		/** MariaDB enforces that timeout itself, except in a wait for a replica. */
		@Override
		boolean usesQueryTimeout() {
			return true;
		}

		@Override
		boolean hasDirtyReads() {
			return true;
		}

		@Override
		boolean appendsWithQuery() {
			return false;
		}

		@Override
		void checkSettings(DatabaseConnection connection, long maxRowBytes) throws SQLException {
			// Drivers send a byte as up to two characters.
			long needed = 2 * maxRowBytes;
			long allowed = connection.number("SELECT @@max_allowed_packet");
			if (allowed < needed) {
				throw new SQLException("Its max_allowed_packet is %d bytes, which is too small for the largest write. "
					.formatted(allowed) + "Set it to at least " + LongMath.divide(needed, 1 << 20, RoundingMode.UP)
						+ "M");
			}
			if (connection.holds("@@log_bin AND @@binlog_format = 'STATEMENT'")) {
				throw new SQLException("Its binlog_format is STATEMENT, so replicas would miss writes. Set it to ROW");
			}
		}

		/** InnoDB fetches each column that a query names, before any condition. */
		@Override
		String lazyPayload() {
			return "(SELECT p.payload FROM kv_log p WHERE p.seq = l.seq)";
		}

		/**
		 * A locking read sees the newest row at every isolation level. Without the
		 * derived table, the insert would first copy the whole log.
		 */
		@Override
		String append() {
			return "INSERT INTO kv_log (seq, id, previous_id, total_bytes, payload) "
					+ "SELECT seq + 1, ?, id, total_bytes + ?, ? FROM (SELECT l.seq, l.id, l.total_bytes "
					+ "FROM kv_store s STRAIGHT_JOIN kv_log l WHERE s.id = 1 ORDER BY l.seq DESC LIMIT 1 FOR UPDATE) "
					+ "AS newest WHERE " + server() + " = ?";
		}

	};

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
			case "PostgreSQL" -> POSTGRESQL;
			case "MySQL", "MariaDB" -> MYSQL;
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
