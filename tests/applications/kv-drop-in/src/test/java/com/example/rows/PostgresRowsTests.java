package com.example.rows;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Postgres;

class PostgresRowsTests extends CachedRowsContract {

	@Override
	DatabaseServer createServer() {
		return Postgres.create();
	}

	@Override
	int balanceAfterACaughtError() {
		return 100;
	}

}
