package com.example.orders;

import dev.kvserver.testing.MariaDb;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("transactions")
class MariaDbTransactionsTests extends TransactionsContract {

	@AutoClose
	private final MariaDb database = MariaDb.create();

	@Override
	Shop open() {
		return Shop.on(this.database);
	}

}
