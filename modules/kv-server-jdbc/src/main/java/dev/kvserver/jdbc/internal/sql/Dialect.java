package dev.kvserver.jdbc.internal.sql;

import java.util.List;
import java.util.Map;

import dev.kvserver.jdbc.JdbcDatabase;

/** What differs between the databases. In all SQL, {@code kv_} stands for the prefix. */
enum Dialect {

	/**
	 * PostgreSQL. Nothing is kept in a session, not even a prepared statement, so a pool
	 * such as PgBouncer may run each transaction on another connection.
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
		List<String> sessionSettings() {
			return List.of("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED",
					"SET SESSION innodb_lock_wait_timeout = 4, time_zone = '+00:00'");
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

	/** Returns the statements for each new connection. */
	List<String> sessionSettings() {
		return List.of();
	}

	/**
	 * Returns the SQL that appends a row and commits, without waiting for the client in
	 * between. Its parameters are the id, the size, the payload and the expected
	 * {@link #server()}.
	 */
	abstract String append();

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
