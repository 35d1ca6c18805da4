package dev.kvserver.server.internal.transport.http;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.internal.support.metrics.HealthMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.server.internal.transport.http.TestHttp1Connection.bodyOf;
import static dev.kvserver.server.internal.transport.http.TestHttp1Connection.statusOf;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * {@code GET /health} and {@code GET /version}, byte for byte.
 */
class HealthRouteTests {

	private final TestHealth state = new TestHealth();

	private final TestHttp1Connection connection = new TestHttp1Connection(
			HealthRoute.of(this.state, new HealthMetrics()),
			VersionRoute.of(() -> new VersionRoute.Versions("3.7.0", "not_decided", "unknown")));

	@AfterEach
	void close() {
		this.connection.close();
	}

	private String get(String target) {
		return this.connection.send("GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n");
	}

	@Test
	void theResponseOfAHealthyServerHasNoNewline() {
		String response = get("/health");
		assertThat(statusOf(response)).isEqualTo("HTTP/1.1 200 OK");
		assertThat(response).contains("Content-Type: text/plain; charset=utf-8").doesNotContain("nosniff");
		assertThat(bodyOf(response)).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			NOSPACE         |                                  | ALARM NOSPACE
			CORRUPT         |                                  | ALARM CORRUPT
			NONE            |                                  | ALARM UNKNOWN
			NOSPACE,CORRUPT |                                  | ALARM NOSPACE
			NOSPACE,CORRUPT | ?exclude=NOSPACE                 | ALARM CORRUPT
			NOSPACE,CORRUPT | ?exclude=NOSPACE&exclude=CORRUPT |
			NOSPACE         | ?exclude=nospace                 | ALARM NOSPACE
			CORRUPT         | ?serializable=true               | ALARM CORRUPT
			""")
	void anAlarmIsTheFirstReason(String alarms, String query, String reason) {
		this.state.alarms = List.of(alarms.split(",", -1)).stream().map(AlarmType::valueOf).toList();
		assertHealth(get("/health" + ((query != null) ? query : "")), (reason != null) ? reason : "");
	}

	@Test
	void noLeaderIsTheSecondReasonUnlessStaleReadsAreAllowed() {
		this.state.leader = false;
		this.state.error = "etcdserver: request timed out";
		assertHealth(get("/health"), "RAFT NO LEADER");
		assertHealth(get("/health?serializable=true"), "");
		assertHealth(get("/health?serializable=TRUE"), "RAFT NO LEADER");
	}

	@Test
	void aFailedReadIsTheLastReason() {
		this.state.error = "etcdserver: \"it\" <broke>\n";
		assertHealth(get("/health"), "RANGE ERROR:etcdserver: \\\"it\\\" \\u003cbroke\\u003e\\n");
	}

	private static void assertHealth(String response, String reason) {
		if (reason.isEmpty()) {
			assertThat(statusOf(response)).isEqualTo("HTTP/1.1 200 OK");
			return;
		}
		assertThat(statusOf(response)).isEqualTo("HTTP/1.1 503 Service Unavailable");
		assertThat(response).contains("Content-Type: text/plain; charset=utf-8", "X-Content-Type-Options: nosniff");
		assertThat(bodyOf(response)).isEqualTo("{\"health\":\"false\",\"reason\":\"" + reason + "\"}\n");
	}

	@Test
	void allThreeVersionsAreReturned() {
		String response = get("/version");
		assertThat(response).contains("Content-Type: application/json\r\n");
		assertThat(bodyOf(response))
			.isEqualTo("{\"etcdserver\":\"3.7.0\",\"etcdcluster\":\"not_decided\",\"storage\":\"unknown\"}");
	}

}
