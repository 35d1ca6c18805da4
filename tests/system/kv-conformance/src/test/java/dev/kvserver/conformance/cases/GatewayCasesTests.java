package dev.kvserver.conformance.cases;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Pattern;

import com.google.gson.JsonElement;
import dev.kvserver.conformance.process.ServerUnderTest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The responses of the JSON gateway (etcd-contract section 4.2): status, content type,
 * and JSON without ids, terms and sizes. Each row depends on the previous ones.
 */
@Tag("real-etcd")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.MethodName.class)
class GatewayCasesTests {

	private static final int DAMAGED_BODIES = 1000;

	private static final String WHOLE_BODY = """
			{"key":"YQ==","range_end":"_w","limit":"12","keys_only":true,"sort_order":"ASCEND","x":[null,-1.5e2,{}]}""";

	private static final List<String> PIECES = List.of("", "", "\"", "\\", "{", "}", "[", "]", ",", ":", " ", "0", "e",
			"-", "null", "\\u00e9", "é", "\n", "\t", "'", "/*", "\"key\":", "\u00a0");

	/**
	 * etcd accepts a string that starts with a number and ignores the rest. Here, the
	 * whole string must be a number.
	 */
	private static final Pattern NUMBER_AND_MORE = Pattern.compile("\"limit\":\\s*\"-?[0-9]+[^0-9\"]");

	private final GatewayServers servers = new GatewayServers();

	@BeforeAll
	void requireNewForm() {
		this.servers.requireNewForm();
	}

	@AfterAll
	void close() {
		this.servers.close();
	}

	@ParameterizedTest
	@CsvFileSource(resources = "/gateway/requests.csv", delimiter = '|', quoteCharacter = '`')
	void answersAreEtcds(String method, String path, String body) {
		Answer left = ask(this.servers.reference(), method, path, body);
		assertThat(ask(this.servers.candidate(), method, path, body)).isEqualTo(left);
	}

	@ParameterizedTest
	@CsvFileSource(resources = "/gateway/unreadable.csv", delimiter = '|', quoteCharacter = '`')
	void unreadableBodiesAreRefusedAsEtcdDoes(String path, String body) {
		Answer left = ask(this.servers.reference(), "POST", path, body);
		assertThat(ask(this.servers.candidate(), "POST", path, body)).isEqualTo(left);
		assertThat(left.status()).isEqualTo(400);
	}

	/** Changes, removes or adds a few characters. Set {@code -Dkv.seed} for others. */
	@Test
	void damagedBodiesAreAnsweredAsEtcdDoes() {
		SplittableRandom random = new SplittableRandom(Long.getLong("kv.seed", 1));
		int refused = 0;
		for (int i = 0; i < DAMAGED_BODIES; i++) {
			StringBuilder body = new StringBuilder(WHOLE_BODY);
			for (int damage = random.nextInt(1, 4); damage > 0; damage--) {
				int from = random.nextInt(body.length());
				int to = Math.min(body.length(), from + random.nextInt(3));
				String piece = PIECES.get(random.nextInt(PIECES.size()));
				body.replace(from, to, piece);
			}
			if (NUMBER_AND_MORE.matcher(body).find()) {
				continue;
			}
			Answer left = ask(this.servers.reference(), "POST", "/v3/kv/range", body.toString());
			assertThat(ask(this.servers.candidate(), "POST", "/v3/kv/range", body.toString())).as(body.toString())
				.isEqualTo(left);
			refused += (left.status() == 400) ? 1 : 0;
		}
		assertThat(refused).isBetween(1, DAMAGED_BODIES - 1);
	}

	/** Compares how strings are escaped, not only their values. */
	@Test
	void textIsEscapedAsEtcdDoes() {
		String name = "\\\\u003d a=b <c> & 'd' \\\" \\n \\u0001 \\u2028 é";
		String left = users(this.servers.reference(), name);
		assertThat(users(this.servers.candidate(), name)).isEqualTo(left).contains("a=b <c>");
	}

	private String users(ServerUnderTest server, String name) {
		send(server, "POST", "/v3/auth/user/add", "{\"name\":\"" + name + "\",\"password\":\"p\"}");
		String body = send(server, "POST", "/v3/auth/user/list", "{}").body();
		return body.substring(body.indexOf('[')).replace("\", \"", "\",\"");
	}

	/** A header can change the method of requests with the content type of forms. */
	@ParameterizedTest
	@CsvSource({ "GET, application/x-www-form-urlencoded", "post, application/x-www-form-urlencoded",
			"GET, application/json", "'', application/x-www-form-urlencoded" })
	void anotherMethodInAHeaderCountsForForms(String method, String type) {
		String[] headers = { "X-HTTP-Method-Override", method, "Content-Type", type };
		String body = "{\"key\":\"YQ\"}";
		Answer left = ask(this.servers.reference(), "POST", "/v3/kv/range", body, headers);
		assertThat(ask(this.servers.candidate(), "POST", "/v3/kv/range", body, headers)).isEqualTo(left);
	}

	private Answer ask(ServerUnderTest server, String method, String path, @Nullable String body, String... headers) {
		return Answer.of(send(server, method, path, body, headers));
	}

	private HttpResponse<String> send(ServerUnderTest server, String method, String path, @Nullable String body,
			String... headers) {
		HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
			.timeout(Duration.ofSeconds(20))
			.method(method, HttpRequest.BodyPublishers.ofString((body != null) ? body : ""));
		if (headers.length > 0) {
			request.headers(headers);
		}
		return this.servers.client().sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
	}

	/** The compared parts of a response. */
	private record Answer(int status, Map<String, List<String>> headers, List<JsonElement> lines) {

		private static final Set<String> HEADERS = Set.of("content-type", "grpc-metadata-content-type",
				"transfer-encoding", "www-authenticate", "access-control-allow-origin", "allow");

		static Answer of(HttpResponse<String> response) {
			Map<String, List<String>> headers = new TreeMap<>(response.headers().map());
			headers.keySet().retainAll(HEADERS);
			List<JsonElement> lines = new ArrayList<>();
			for (String line : response.body().lines().toList()) {
				lines.add(GatewayJson.of(line));
			}
			return new Answer(response.statusCode(), headers, lines);
		}

	}

}
