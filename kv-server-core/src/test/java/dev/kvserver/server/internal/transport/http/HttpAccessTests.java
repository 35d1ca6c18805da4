package dev.kvserver.server.internal.transport.http;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.options.HttpAccess;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.server.internal.transport.http.TestHttp1Connection.bodyOf;
import static dev.kvserver.server.internal.transport.http.TestHttp1Connection.statusOf;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Host names and origins (etcd-contract section 4.1), compared with etcd 3.7 with {@code
 * --host-whitelist=foo.com,bar,::1 --cors=http://a:1,http://b:2}, except that etcd also
 * serves web pages of other origins, and compares the case of names.
 */
class HttpAccessTests {

	private final TestHttp1Connection connection = new TestHttp1Connection(
			HttpAccess.of(List.of("http://a:1", "http://b:2"), List.of("foo.com", "bar", "::1")),
			HttpRoute.get("/x", (query) -> CompletableFuture.completedFuture(KvHttpResponse.text(200, "x"))));

	@AfterEach
	void close() {
		this.connection.close();
	}

	private String get(String host, String more) {
		return this.connection.send("GET /x HTTP/1.1\r\nHost: " + host + "\r\n" + more + "\r\n");
	}

	@ParameterizedTest
	@ValueSource(strings = { "foo.com", "FOO.com", "foo.com:99", "bar", "[::1]:2379" })
	void hostsOnTheListAreServed(String host) {
		assertThat(statusOf(get(host, ""))).isEqualTo("HTTP/1.1 200 OK");
	}

	/** Row 13: CVE-2018-1098 and CVE-2018-1099. */
	@ParameterizedTest
	@CsvSource({ "127.0.0.1:23790, 127.0.0.1", "EVIL.com, EVIL.com", "bar.evil.com, bar.evil.com", "[::2]:99, ::2",
			"bar:1:2, bar:1:2" })
	void unlistedHostsAreRefusedAsMisdirected(String host, String named) {
		String response = get(host, "Origin: http://a:1\r\n");
		assertThat(statusOf(response)).isEqualTo("HTTP/1.1 421 Misdirected Request");
		assertThat(response).contains("Content-Type: text/plain; charset=utf-8", "X-Content-Type-Options: nosniff")
			.doesNotContain("Access-Control");
		assertThat(bodyOf(response)).startsWith("\netcd received your request, but the Host header was unrecognized.\n")
			.contains("  - e.g. etcd --host-whitelist \"" + named + "\"\n")
			.endsWith("\"DNS Rebinding\" attacks (CVE-2018-5702).\n\n");
	}

	@Test
	void theRefusalIsAsLongAsThatOfEtcd() {
		assertThat(get("127.0.0.1:1", "")).contains("Content-Length: 371\r\n");
	}

	@Test
	void theHostInTheTargetTakesPrecedenceOverTheHeader() {
		assertThat(statusOf(this.connection.send("GET http://evil/x HTTP/1.1\r\nHost: bar\r\n\r\n"))).contains("421");
		assertThat(statusOf(this.connection.send("GET http://bar:7/x HTTP/1.1\r\nHost: evil\r\n\r\n"))).contains("200");
		assertThat(statusOf(this.connection.send("OPTIONS /x HTTP/1.1\r\nHost: evil\r\n\r\n"))).contains("421");
		assertThat(statusOf(this.connection.send("GET /nothing HTTP/1.1\r\nHost: evil\r\n\r\n"))).contains("421");
	}

	@Test
	void originsOnTheListAreEchoed() {
		assertThat(get("bar", "Origin: http://b:2\r\n")).contains("Access-Control-Allow-Origin: http://b:2\r\n",
				"Access-Control-Allow-Headers: accept, content-type, authorization\r\n",
				"Access-Control-Allow-Methods: POST, GET, OPTIONS, PUT, DELETE\r\n");
		assertThat(get("bar", "Origin: http://c\r\n")).contains("403 Forbidden").doesNotContain("Access-Control");
		assertThat(get("bar", "")).contains("200 OK").doesNotContain("Access-Control");
	}

	@ParameterizedTest
	@CsvSource({ "http://localhost:3000/, http://localhost:3000", "HTTPS://Admin.Example, https://admin.example",
			"https://a.example:443/, https://a.example", "http://a.example:80, http://a.example",
			"http://a.example:443, http://a.example:443", "http://a.example:8080, http://a.example:8080" })
	void listedNamesMatchWhatBrowsersSend(String listed, String origin) {
		try (TestHttp1Connection typed = new TestHttp1Connection(HttpAccess.of(List.of(listed), List.of("KV.Example/")),
				HttpRoute.get("/x", (query) -> CompletableFuture.completedFuture(KvHttpResponse.text(200, "x"))))) {
			String request = "GET /x HTTP/1.1\r\nHost: kv.example:2379\r\nOrigin: %s\r\n\r\n";
			assertThat(typed.send(request.formatted(origin))).contains("200 OK", "Allow-Origin: " + origin + "\r\n");
			assertThat(typed.send(request.formatted(origin + "1"))).contains("403 Forbidden");
		}
	}

	/** With the default settings, and the headers that browsers send. */
	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			kv.example:2379 | | 200
			localhost:2379 | Origin: http://localhost:2379 | 200
			127.0.0.1:2379 | Origin: http://127.0.0.1:2379 | 200
			[::1]:2379 | Origin: http://[::1]:2379 | 200
			app.localhost | Origin: http://app.localhost | 200
			localhost:2379 | Origin: http://evil.example | 403
			localhost:2379 | Origin: http://localhost:8080 | 403
			localhost:2379 | Origin: http://localhost | 403
			localhost:2379 | Origin: null | 403
			localhost:2379 | Origin: | 403
			evil.example:2379 | Origin: http://evil.example:2379 | 403
			evil.example:2379 | Origin: http://evil.example:2379; Sec-Fetch-Site: same-origin | 403
			kv.example | Origin: https://kv.example; Sec-Fetch-Site: same-origin | 200
			kv:2379 | Origin: https://proxy.example; Sec-Fetch-Site: same-origin | 200
			kv:2379 | Origin: https://proxy.example | 403
			localhost:2379 | Origin: null; Sec-Fetch-Site: same-origin | 200
			localhost:2379 | Sec-Fetch-Site: same-origin | 200
			localhost:2379 | Sec-Fetch-Site: none; Sec-Fetch-Dest: document | 200
			localhost:2379 | Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: script | 403
			localhost:2379 | Sec-Fetch-Site: same-site; Sec-Fetch-Dest: image | 403
			localhost:2379 | Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: iframe | 403
			localhost:2379 | Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: document | 200
			localhost:2379 | Origin: null; Sec-Fetch-Site: cross-site; Sec-Fetch-Dest: document | 403
			""")
	void onlyWebPagesOfTheServerMaySendRequests(String host, @Nullable String said, int status) {
		String headers = (said != null) ? said.replace("; ", "\r\n") + "\r\n" : "";
		try (TestHttp1Connection usual = new TestHttp1Connection(HttpAccess.SAME_ORIGIN,
				HttpRoute.get("/x", (query) -> CompletableFuture.completedFuture(KvHttpResponse.text(200, "x"))))) {
			String response = usual.send("GET /x HTTP/1.1\r\nHost: " + host + "\r\n" + headers + "\r\n");
			assertThat(statusOf(response)).startsWith("HTTP/1.1 " + status);
			assertThat(response).doesNotContain("Access-Control");
		}
	}

	@Test
	void theRefusalNamesOriginAndSetting() {
		assertThat(bodyOf(get("bar", "Origin: http://c\r\n"))).isEqualTo("""
				Refused: the request was made by a web page of another origin, http://c.

				To allow this origin, add it to 'kv.server.http.allowed-origins' (etcd: --cors).
				""");
	}

	/** Only the owner of the server can list a name. */
	@Test
	void webPagesOfAListedHostMaySendRequests() {
		assertThat(get("foo.com:99", "Origin: http://foo.com:99\r\n")).contains("200 OK");
	}

	@Test
	void noRequestIsRefusedWithEtcdsDefaults() {
		try (TestHttp1Connection open = new TestHttp1Connection(HttpAccess.of(List.of("*"), List.of("*")))) {
			String response = open.send("GET /x HTTP/1.1\r\nHost: evil\r\nOrigin: http://c\r\n\r\n");
			assertThat(response).contains("404 Not Found", "Access-Control-Allow-Origin: *\r\n");
		}
	}

}
