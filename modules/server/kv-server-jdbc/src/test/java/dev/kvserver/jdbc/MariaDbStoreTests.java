package dev.kvserver.jdbc;

import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Tag;

import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.MariaDb;

/** On MariaDB. Every other instance has the driver of MySQL. */
@Tag("database")
class MariaDbStoreTests extends SharedStoreContract {

	@Override
	DatabaseServer createServer() {
		return MariaDb.create();
	}

	@Override
	void connect(SharedDatabase next) {
		AtomicInteger started = new AtomicInteger();
		next.rewriteUrls((url) -> ((started.incrementAndGet() % 2 == 0) ? url.replace("mariadb", "mysql") : url));
	}

	@Override
	String otherPayload() {
		return "CONCAT(payload, '0')";
	}

}
