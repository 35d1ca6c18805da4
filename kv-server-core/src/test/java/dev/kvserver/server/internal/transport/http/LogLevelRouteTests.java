package dev.kvserver.server.internal.transport.http;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Compared with etcd 3.4. */
class LogLevelRouteTests {

	private final List<String> levels = new ArrayList<>();

	private final TestHttp1Connection connection = new TestHttp1Connection(LogLevelRoute.of(this.levels::add));

	@AfterEach
	void close() {
		this.connection.close();
	}

	@ParameterizedTest
	@CsvSource({ "DEBUG, DEBUG", "debug, DEBUG", "D, DEBUG", "INFO, INFO", "NOTICE, INFO", "WARNING, WARN", "W, WARN",
			"ERROR, ERROR", "CRITICAL, ERROR", "TRACE, TRACE" })
	void aLevelIsSet(String requested, String set) {
		assertThat(TestHttp1Connection.statusOf(put("{\"Level\":\"" + requested + "\"}")))
			.isEqualTo("HTTP/1.1 204 No Content");
		assertThat(this.levels).containsExactly(set);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "x", "[]", "{\"Level\":" })
	void invalidJsonIsRefused(String body) {
		String response = put(body);
		assertThat(TestHttp1Connection.statusOf(response)).isEqualTo("HTTP/1.1 400 Bad Request");
		assertThat(TestHttp1Connection.bodyOf(response)).isEqualTo("{\"message\":\"Invalid json body\"}");
	}

	@ParameterizedTest
	@CsvSource({ "'{}', ''", "'{\"Level\":\"LOUD\"}', LOUD", "'{\"Level\":7}', ''" })
	void anUnknownLevelIsRefused(String body, String level) {
		assertThat(TestHttp1Connection.bodyOf(put(body)))
			.isEqualTo("{\"message\":\"Invalid log level " + level + "\"}");
		assertThat(this.levels).isEmpty();
	}

	@Test
	void onlyPutIsAllowed() {
		assertThat(this.connection.send("GET /config/local/log HTTP/1.1\r\nHost: kv\r\n\r\n")).contains("405",
				"Allow: PUT");
	}

	private String put(String body) {
		return this.connection
			.send("PUT /config/local/log HTTP/1.1\r\nHost: kv\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
	}

}
