package dev.kvserver.sample.cluster;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;

/** Unusual requests, and the Actuator, on a real web server. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@AutoConfigureTestKv
class HttpApiTests {

	private final RestClient web;

	private final TestKv kv;

	@Autowired
	HttpApiTests(TestKv kv, @LocalServerPort int port) {
		this.kv = kv;
		this.web = RestClient.builder()
			.baseUrl("http://127.0.0.1:" + port)
			.defaultStatusHandler((status) -> true, (request, response) -> {
			})
			.build();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			{"a":"1","b":null}|flag 'b' needs a value
			{"a":"1"," ":"2"}|a flag needs a name
			null|Failed to read request
			[1]|Failed to read request
			""")
	void invalidFlagsAreRejected(String json, String reason) {
		assertThat(post(json)).returns(400, ProblemDetail::getStatus).returns(reason, ProblemDetail::getDetail);
		assertThat(this.kv.dump().keySet()).noneMatch((key) -> key.startsWith("flags/"));
	}

	@Test
	void moreFlagsThanATransactionAllowsAreRejected() {
		String json = IntStream.range(0, 200)
			.mapToObj((i) -> "\"flag" + i + "\":\"on\"")
			.collect(Collectors.joining(",", "{", "}"));
		assertThat(post(json)).isNotNull()
			.returns(413, ProblemDetail::getStatus)
			.returns("etcdserver: too many operations in txn request", ProblemDetail::getDetail);
		assertThat(this.kv.dump().keySet()).noneMatch((key) -> key.startsWith("flags/"));
	}

	@Test
	void valueCanBeEmptyAndNameCanHaveSpecialCharacters() {
		this.web.put()
			.uri("/api/flags/{name}", "größe")
			.contentType(MediaType.TEXT_PLAIN)
			.retrieve()
			.toBodilessEntity();
		assertThat(this.kv).key("flags/größe").hasValue("");
	}

	@Test
	void nameCanHaveSlashesAndMarkup() {
		long revision = this.kv.put("flags/team/<b>", "on");
		assertThat(this.web.get().uri("/api/flags/team/{name}", "<b>").retrieve().body(String.class))
			.isEqualTo("{\"name\":\"team/<b>\",\"value\":\"on\",\"revision\":" + revision + "}");
	}

	@Test
	void flagWithoutNameIsRejected() {
		for (String name : List.of("", " ")) {
			ProblemDetail problem = this.web.put()
				.uri("/api/flags/{name}", name)
				.contentType(MediaType.TEXT_PLAIN)
				.body("on")
				.retrieve()
				.body(ProblemDetail.class);
			assertThat(problem).returns(400, ProblemDetail::getStatus)
				.returns("a flag needs a name", ProblemDetail::getDetail);
		}
		assertThat(this.kv.dump().keySet()).noneMatch((key) -> key.startsWith("flags/"));
	}

	@Test
	void valueAboveTheLimitIsRejectedWithEtcdsMessage() {
		ResponseEntity<ProblemDetail> response = this.web.put()
			.uri("/api/flags/large")
			.contentType(MediaType.TEXT_PLAIN)
			.body("x".repeat(1_600_000))
			.retrieve()
			.toEntity(ProblemDetail.class);
		assertThat(response.getStatusCode()).isEqualTo(HttpStatus.CONTENT_TOO_LARGE);
		assertThat(response.getBody()).extracting(ProblemDetail::getDetail)
			.isEqualTo("etcdserver: request is too large");
	}

	@Test
	void nameOfTheInstanceEndsWithItsConfiguredPort() {
		assertThat(this.web.get().uri("/api/instances").retrieve().body(String.class))
			.containsPattern("\"self\":\"cluster-sample@[^\"]*:0\"");
	}

	@Test
	void actuatorShowsTheServer() {
		String health = this.web.get().uri("/actuator/health/kv").retrieve().body(String.class);
		assertThat(health).contains("\"status\":\"UP\"", "\"leader\":", "\"revision\":");
		assertThat(this.web.get().uri("/actuator/health/readiness").retrieve().body(String.class))
			.contains("\"status\":\"UP\"");
	}

	@Test
	void applicationOnlyListensOnLocalhostByDefault(@Autowired ServerProperties server) {
		assertThat(server.getAddress()).isNotNull().matches((address) -> address.isLoopbackAddress());
	}

	private @Nullable ProblemDetail post(String json) {
		return this.web.post()
			.uri("/api/flags")
			.contentType(MediaType.APPLICATION_JSON)
			.body(json)
			.retrieve()
			.body(ProblemDetail.class);
	}

}
