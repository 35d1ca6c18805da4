package dev.kvserver.jdbc;

import java.util.Map;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.Tenant;
import org.junit.jupiter.api.Test;

import static dev.kvserver.server.Tenant.assertFull;
import static org.assertj.core.api.Assertions.assertThat;

/** The quotas of prefixes on instances that share a database. */
class SharedPrefixQuotaTests extends OnPostgres {

	private static final int QUOTA = 20_000;

	@Test
	void instanceThatLagsRefusesNoWriteThatFits() {
		KvServer first = start();
		try (Tenant here = new Tenant(first); Tenant there = new Tenant(start())) {
			assertThat(here.putAtOnce(256, (caller) -> "t/burst/" + caller, QUOTA / 20)).isEqualTo(20);

			for (int round = 0; round < 20; round++) {
				there.put("t/a/" + round, QUOTA);
				here.delete("t/a/" + round);
			}

			there.put("t/a/1", QUOTA);
			assertFull(() -> there.put("t/a/2", QUOTA));
			put(first, "quotas/t/a/", "40000");
			there.put("t/a/2", QUOTA);
		}
	}

	private KvServer start() {
		KvServer instance = startInstance((database, options) -> options
			.store(options.build().store().toBuilder().prefixQuotaBytes(Map.of("t/*/", (long) QUOTA)).build()));
		instance.listen();
		return instance;
	}

}
