package com.example.rows;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;

class MariaDbRowsTests extends CachedRowsContract {

	@Override
	DatabaseServer createServer() {
		return MariaDb.create();
	}

	@Override
	int balanceAfterACaughtError() {
		return 150;
	}

}
