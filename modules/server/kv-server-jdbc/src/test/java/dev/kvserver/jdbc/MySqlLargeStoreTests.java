package dev.kvserver.jdbc;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MySql;

/** On MySQL, with its defaults. */
class MySqlLargeStoreTests extends InnoDbLargeStoreContract {

	@Override
	DatabaseServer createServer() {
		return MySql.create();
	}

	@Override
	String statusTable() {
		return "performance_schema.global_status";
	}

}
