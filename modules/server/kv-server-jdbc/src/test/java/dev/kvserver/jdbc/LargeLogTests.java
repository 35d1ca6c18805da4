package dev.kvserver.jdbc;

import org.junit.jupiter.api.Test;

import dev.kvserver.server.KvServer;

import static dev.kvserver.testing.Waiting.await;

class LargeLogTests extends OnPostgres {

	/** The test keeps all snapshots too young for their rows to be deleted by age. */
	@Test
	void largeLogIsDeletedWithoutWaitingForLaggingInstances() {
		KvServer instance = startInstance((database, options) -> options.earlyCompaction(true));
		long first = this.database.number("SELECT MAX(seq) FROM kv_log");
		String large = "x".repeat(1 << 20);

		await("a shorter log").until(() -> {
			for (int i = 0; i < 4; i++) {
				put(instance, "key", large);
			}
			this.database.execute("UPDATE kv_snapshot SET created = now() WHERE part = 0");
			return this.database.number("SELECT MIN(seq) FROM kv_log") > first;
		});
	}

}
