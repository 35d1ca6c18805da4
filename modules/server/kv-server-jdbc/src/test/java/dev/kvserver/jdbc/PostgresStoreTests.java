package dev.kvserver.jdbc;

import org.junit.jupiter.api.Tag;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

/** On a database whose defaults would abort concurrent appends. */
@Tag("database")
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
