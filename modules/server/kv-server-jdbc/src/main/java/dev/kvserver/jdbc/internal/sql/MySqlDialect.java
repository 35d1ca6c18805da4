package dev.kvserver.jdbc.internal.sql;

import java.math.RoundingMode;
import java.sql.SQLException;

import com.google.common.math.LongMath;

/** MySQL and MariaDB, each with the driver of either. */
final class MySqlDialect extends Dialect {

	MySqlDialect() {
		super("mysql", "@@read_only IN ('0', 'OFF') AND @@innodb_read_only = 0",
				"CRC32(CONCAT_WS(':', @@hostname, @@port, @@server_id))");
	}

	@Override
	String durability() {
		return "@@innodb_flush_log_at_trx_commit IN (1, 3)";
	}

	/**
	 * Only MariaDB executes the SQL comment. MySQL needs no check, since by default it
	 * hides a commit while it waits for a replica.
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
			throw new SQLException(
					"Its max_allowed_packet is %d bytes, which is too small for the largest write. ".formatted(allowed)
							+ "Set it to at least " + LongMath.divide(needed, 1 << 20, RoundingMode.UP) + "M");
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
	 * A locking read sees the newest row at every isolation level. Without the derived
	 * table, the insert would first copy the whole log.
	 */
	@Override
	String append() {
		return "INSERT INTO kv_log (seq, id, previous_id, total_bytes, payload) "
				+ "SELECT seq + 1, ?, id, total_bytes + ?, ? FROM (SELECT l.seq, l.id, l.total_bytes "
				+ "FROM kv_store s STRAIGHT_JOIN kv_log l WHERE s.id = 1 ORDER BY l.seq DESC LIMIT 1 FOR UPDATE) "
				+ "AS newest WHERE " + server() + " = ?";
	}

}
