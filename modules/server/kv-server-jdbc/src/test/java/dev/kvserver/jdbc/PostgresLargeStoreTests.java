package dev.kvserver.jdbc;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

/** On PostgreSQL 15 or later, with its statistics of statements and its WAL. */
class PostgresLargeStoreTests extends LargeStoreContract {

	private static final int PAGE_BYTES = 8 << 10;

	@Override
	DatabaseServer createServer() {
		Postgres created = Postgres.create("fsync=off", "full_page_writes=off",
				"shared_preload_libraries=pg_stat_statements");
		// The slot keeps the WAL.
		created.execute("postgres", "CREATE EXTENSION pg_stat_statements", "CREATE EXTENSION pg_walinspect",
				"SELECT pg_create_physical_replication_slot('kept', true)");
		return created;
	}

	@Override
	String now() {
		return "CURRENT_TIMESTAMP";
	}

	@Override
	long readBytes() {
		return PAGE_BYTES * this.server.number("postgres",
				"SELECT SUM(shared_blks_hit + shared_blks_read) FROM pg_stat_statements");
	}

	/** The WAL does not have the content of deleted rows, but it names their pages. */
	@Override
	long largestTransactionBytes() {
		return PAGE_BYTES * this.server.number("postgres", """
				SELECT COUNT(DISTINCT block_ref) FROM pg_get_wal_records_info(
				(SELECT restart_lsn FROM pg_replication_slots), pg_current_wal_flush_lsn())
				WHERE resource_manager = 'Heap' GROUP BY xid::TEXT ORDER BY 1 DESC LIMIT 1""");
	}

}
