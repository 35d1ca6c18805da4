package com.example.orders;

import dev.kvserver.testing.MySql;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("mysql")
class MySqlTransactionsTests extends TransactionsContract {

	@AutoClose
	private final MySql database = MySql.create();

	@Override
	Shop open() {
		return Shop.on(this.database);
	}

}
