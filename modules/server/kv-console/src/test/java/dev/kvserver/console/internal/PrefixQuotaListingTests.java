package dev.kvserver.console.internal;

import java.util.Map;

import dev.kvserver.proto.inspectpb.OverviewRequest;
import dev.kvserver.proto.inspectpb.Resources;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The quotas of prefixes in the overview. */
class PrefixQuotaListingTests {

	@Test
	void eachPrefixWithKeysIsListedOnceAndTheFullestFirst() {
		try (InspectedServer server = open(
				Map.of("t/*/", 1_000L, "t/big/", 9_000L, "t/*/logs/", 500L, "empty/", 500L))) {
			for (String key : new String[] { "t/a/1", "t/a/2", "t/b", "t/big/logs/1", "t/zero/1", "u/a/1" }) {
				server.put(key, "value", 0);
			}
			server.put("quotas/t/zero/", "0", 0);

			assertThat(resources(server).getPrefixQuotasList())
				.map((quota) -> quota.getPrefix().toStringUtf8() + " " + quota.getUsedBytes() + "/"
						+ quota.getLimitBytes())
				.containsExactly("t/zero/ 269/0", "t/big/logs/ 273/500", "t/a/ 532/1000", "t/big/ 273/9000");
		}
	}

	@Test
	void emptiestOfManyPrefixesAreOnlyCounted() {
		try (InspectedServer server = open(Map.of("*/", 2_000L))) {
			for (int tenant = 1_000; tenant < 2_002; tenant++) {
				server.put(tenant + "/", "x".repeat(tenant - 1_000), 0);
			}

			Resources resources = resources(server);

			assertThat(resources.getPrefixQuotaCount()).isEqualTo(1_002);
			assertThat(resources.getPrefixQuotasList()).map((quota) -> quota.getPrefix().toStringUtf8())
				.hasSize(1_000)
				.startsWith("2001/")
				.endsWith("1002/");
		}
	}

	private static InspectedServer open(Map<String, Long> quotas) {
		return new InspectedServer(
				KvServerOptions.builder().store(StoreOptions.builder().prefixQuotaBytes(quotas).build()));
	}

	private static Resources resources(InspectedServer server) {
		return server.anonymous().overview(OverviewRequest.getDefaultInstance()).getResources();
	}

}
