package dev.kvserver.jdbc;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

/** On a database whose defaults would abort concurrent appends. */
class PostgresStoreTests extends SharedStoreContract {

	@Override
	DatabaseServer createServer() {
		return Postgres.create("fsync=off", "default_transaction_isolation=serializable");
	}

	@Override
	String otherPayload() {
		return "payload || '0'::BYTEA";
	}

}
