package dev.kvserver.jdbc;

import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Tag;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MySql;

/** On MySQL. Every other instance has the driver of MariaDB. */
@Tag("mysql")
class MySqlStoreTests extends SharedStoreContract {

	@Override
	DatabaseServer createServer() {
		return MySql.create();
	}

	@Override
	void connect(SharedDatabase next) {
		AtomicInteger started = new AtomicInteger();
		next.rewriteUrls((url) -> ((started.incrementAndGet() % 2 == 0) ? url.replace("mysql", "mariadb") : url));
	}

	@Override
	String otherPayload() {
		return "CONCAT(payload, '0')";
	}

}
