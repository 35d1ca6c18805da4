package dev.kvserver.jdbc.internal.sql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;

import org.postgresql.PGConnection;

import dev.kvserver.jdbc.JdbcDatabase;

/** What differs between the databases. In all SQL, {@code kv_} stands for the prefix. */
enum Dialect {

	/**
	 * PostgreSQL. Nothing depends on a session, so a pool such as PgBouncer may run each
	 * transaction on another connection.
	 */
	POSTGRESQL("postgresql", "NOT pg_is_in_recovery()",
			"(EXTRACT(EPOCH FROM pg_postmaster_start_time()) * 1000)::BIGINT") {

		@Override
		Map<String, String> properties(int timeoutSeconds) {
			String timeout = Integer.toString(timeoutSeconds);
			return Map.of("ApplicationName", "kv-server", "prepareThreshold", "0", "targetServerType", "primary",
					"hostRecheckSeconds", "0", "connectTimeout", timeout, "socketTimeout", timeout);
		}

		@Override
		String durability() {
			return "current_setting('fsync') = 'on'";
		}

		/**
		 * Planning takes three quarters of the time of a query, so plans are kept unless
		 * there is a pool, which makes up the process id that it tells the driver. A plan
		 * from when the log was short must still use the index when it is long.
		 */
		@Override
		void setUp(Connection connection) throws SQLException {
			PGConnection driver = connection.unwrap(PGConnection.class);
			try (Statement statement = connection.createStatement(); ResultSet direct = statement.executeQuery("""
					SELECT set_config('plan_cache_mode', 'force_generic_plan', false),
						set_config('enable_seqscan', 'off', false), set_config('jit', 'off', false)
					WHERE pg_backend_pid() =""" + driver.getBackendPID())) {
				driver.setPrepareThreshold(direct.next() ? 2 : 0);
			}
		}

		/** The tool pg_restore adds the primary keys last. */
		@Override
		String restoring() {
			return "NOT EXISTS (SELECT FROM pg_index WHERE indrelid = 'kv_store'::REGCLASS)";
		}

		/** A dump of only the tables lacks the procedure. */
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
		Map<String, String> properties(int timeoutSeconds) {
			String timeout = Integer.toString(1_000 * timeoutSeconds);
			return Map.of("allowMultiQueries", "true", "connectTimeout", timeout, "socketTimeout", timeout);
		}

		@Override
		void setUp(Connection connection) throws SQLException {
			try (Statement statement = connection.createStatement()) {
				statement.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
				statement.execute("SET SESSION innodb_lock_wait_timeout = 4, time_zone = '+00:00'");
			}
		}

		@Override
		String durability() {
			return "@@innodb_flush_log_at_trx_commit IN (1, 3)";
		}

		/** The driver sends all statements in one message, which runs to its end. */
		@Override
		String append() {
			return "START TRANSACTION; SELECT id INTO @locked FROM kv_store FOR UPDATE; "
					+ "INSERT INTO kv_log (seq, id, previous_id, total_bytes, payload) "
					+ "SELECT seq + 1, ?, id, total_bytes + ?, ? FROM kv_log WHERE " + server()
					+ " = ? ORDER BY seq DESC LIMIT 1; COMMIT";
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

	static Dialect of(JdbcDatabase database) {
		return database.address().contains(":postgresql:") ? POSTGRESQL : MYSQL;
	}

	/** Returns the defaults for the driver. */
	abstract Map<String, String> properties(int timeoutSeconds);

	/** Returns the condition for durable commits that a session cannot set. */
	abstract String durability();

	/** Makes the settings of a new connection. */
	abstract void setUp(Connection connection) throws SQLException;

	/**
	 * Returns the SQL that appends a row and commits, without waiting for the client in
	 * between. Its parameters are the id, the size, the payload and the expected
	 * {@link #server()}.
	 */
	abstract String append();

	/** Returns a condition that shows that the tables are being restored. */
	String restoring() {
		return "FALSE";
	}

	/** Returns the query for the id and the token, which needs the whole schema. */
	String selectStore() {
		return "SELECT cluster_id, token FROM kv_store";
	}

	/** Returns the name of the resource that creates the tables. */
	String script() {
		return "dev/kvserver/jdbc/schema-" + this.name + ".sql";
	}

	/** Returns the condition that the database is no standby. */
	String primary() {
		return this.primary;
	}

	/** Returns an expression for a number that changes with a failover. */
	String server() {
		return this.server;
	}

}
