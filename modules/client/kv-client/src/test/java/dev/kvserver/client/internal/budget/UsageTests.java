package dev.kvserver.client.internal.budget;

import java.util.EnumSet;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.kvserver.api.internal.BudgetBounds;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;

import static org.assertj.core.api.Assertions.assertThat;

/** What servers rely on when they make a store smaller. */
class UsageTests {

	@ParameterizedTest
	@EnumSource
	void noBudgetActsInAnAmpleStore(BudgetKind kind) {
		long data = 10 << 20;
		long size = BudgetBounds.AMPLE_FACTOR * data;
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				KvClient client = KvClient.builder(server.store()).build()) {
			Budgets budgets = ClientInternals.of(client).budgets();
			budgets.declare(EnumSet.allOf(BudgetKind.class));
			Usage usage = new Usage(
					List.of(SpaceGauge.quota(size).setUsedBytes(data + size / 8).setRangeBytes(data).build()), 1,
					(capacity) -> budgets.limitBytes(kind, capacity));

			assertThat(usage.fill()).isLessThan(Usage.EVICTED_FROM);
			assertThat(usage.refusing(WriteCost.ofNewKey(20_000))).isNull();
		}
	}

}
