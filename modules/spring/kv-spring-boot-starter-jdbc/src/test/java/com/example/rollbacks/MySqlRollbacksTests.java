package com.example.rollbacks;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MySql;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
class MySqlRollbacksTests extends RollbacksContract {

	@Override
	DatabaseServer createServer() {
		return MySql.create();
	}

}
