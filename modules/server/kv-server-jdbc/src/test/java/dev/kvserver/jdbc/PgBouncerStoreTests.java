package dev.kvserver.jdbc;

import org.junit.jupiter.api.Tag;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

/** Behind a pool that runs each transaction on another connection. */
@Tag("database")
class PgBouncerStoreTests extends SharedStoreContract {

	private int port;

	@Override
	DatabaseServer createServer() {
		Postgres server = Postgres.create("fsync=off");
		this.port = server.startPgBouncer();
		return server;
	}

	@Override
	void connect(SharedDatabase next) {
		next.redirect(this.port);
	}

	@Override
	String otherPayload() {
		return "payload || '0'::BYTEA";
	}

}
