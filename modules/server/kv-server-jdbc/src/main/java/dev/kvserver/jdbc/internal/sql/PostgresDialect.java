package dev.kvserver.jdbc.internal.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * PostgreSQL. Nothing depends on a session, so a pool such as PgBouncer may run each
 * transaction on another connection.
 */
final class PostgresDialect extends Dialect {

	PostgresDialect() {
		super("postgresql", "NOT pg_is_in_recovery()",
				"(EXTRACT(EPOCH FROM pg_postmaster_start_time()) * 1000)::BIGINT");
	}

	@Override
	String durability() {
		return "current_setting('fsync') = 'on'";
	}

	/**
	 * A cached plan that was made when the log was short must still use the index when
	 * the log is long. The message level is set because a role's settings can hide the
	 * warning that {@link #requireConfirmed} needs.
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
	 * Also checks that the procedure exists, since a dump of only the tables lacks it.
	 */
	@Override
	String selectStore() {
		return "SELECT cluster_id, token, 'kv_append'::REGPROC FROM kv_store";
	}

	@Override
	String append() {
		return "CALL kv_append(?, ?, ?, ?)";
	}

}
