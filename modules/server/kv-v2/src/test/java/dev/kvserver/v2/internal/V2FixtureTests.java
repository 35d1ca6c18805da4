package dev.kvserver.v2.internal;

import dev.kvserver.testing.FormatFixtures;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The frozen keys of the v2 API. */
class V2FixtureTests {

	@Test
	void nodes() throws Exception {
		try (V2Server v2 = new V2Server()) {
			v2.run("PUT /file?value=1", "PUT /file?value=2&prevValue=1&ttl=60", "PUT /jobs?dir=true&ttl=120",
					"POST /jobs?value=first", "PUT /jobs/gone?value=x", "DELETE /jobs/gone?prevValue=x");
			FormatFixtures.checkKeys("v2", v2.server.store(),
					(entry) -> FormatFixtures.text(entry.getKey(), entry.getValue()), () -> {
						assertThat(v2.send("GET /file").body()).contains("\"value\":\"2\"", "\"ttl\":60",
								"\"createdIndex\":2");
						assertThat(v2.node("GET /jobs").get("expiration").getAsString())
							.isEqualTo("2030-01-01T00:02:00Z");
						assertThat(v2.children("/jobs")).containsExactly("/jobs/00000000000000000005");
					});
		}
	}

}
