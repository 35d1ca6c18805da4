package com.example.orders;

import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;

@Tag("transactions")
class PostgresMappingsTests extends MappingsTests {

	@AutoClose
	private final Postgres database = Postgres.create();

	@Override
	Shop open() {
		return Shop.on(this.database);
	}

}
