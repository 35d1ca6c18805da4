package dev.kvserver.v2.internal;

import java.net.http.HttpResponse;
import java.util.Map;

import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The quota of a prefix also limits the v2 API. */
class V2PrefixQuotaTests {

	@Test
	void fullPrefixRefusesWritesWithoutLeavingLeasesAndAllowsDeletions() {
		StoreOptions store = StoreOptions.builder().prefixQuotaBytes(Map.of("old/*/", 2_000L)).build();
		try (V2Server v2 = new V2Server(KvServerOptions.builder().store(store))) {
			v2.run("PUT /a/small?value=1", "PUT /a/expiring?value=1&ttl=60");
			v2.put("old/a/large", "x".repeat(3_000));

			HttpResponse<String> refused = v2.send("PUT /a/more?value=1&ttl=60");

			assertThat(refused.statusCode()).isEqualTo(400);
			assertThat(refused.body()).contains("The prefix is full", "old/a/");
			assertThat(v2.server.status().leases()).isOne();
			v2.run("PUT /b/other?value=1", "DELETE /a/small?prevValue=1", "DELETE /a/expiring", "DELETE /a/large",
					"PUT /a/more?value=1");
		}
	}

}
