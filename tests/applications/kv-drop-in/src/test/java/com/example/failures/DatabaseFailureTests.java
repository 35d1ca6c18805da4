package com.example.failures;

import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

/** Instances that share a PostgreSQL. */
class DatabaseFailureTests extends ProxiedFailureContract {

	@AutoClose
	private static final Postgres postgres = Postgres.create();

	@BeforeAll
	static void startInstances() {
		String database = postgres.createDatabase();
		start(postgres.port(),
				(port) -> Kiosk.start("kv.server.store.type=jdbc",
						"kv.server.store.jdbc.url=" + postgres.url(database, port),
						"kv.server.store.jdbc.username=" + Postgres.USER,
						"kv.server.store.jdbc.password=" + Postgres.PASSWORD));
	}

}
