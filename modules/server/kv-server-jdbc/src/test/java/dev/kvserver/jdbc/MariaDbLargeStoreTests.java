package dev.kvserver.jdbc;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;

/** On MariaDB. */
class MariaDbLargeStoreTests extends InnoDbLargeStoreContract {

	@Override
	DatabaseServer createServer() {
		return MariaDb.create("--log-bin", "--binlog-format=ROW", "--binlog-annotate-row-events=OFF");
	}

	@Override
	String statusTable() {
		return "information_schema.global_status";
	}

}
