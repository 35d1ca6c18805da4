package dev.kvserver.sample;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

import dev.kvserver.api.EtcdError;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.TestKv;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.boot.web.server.autoconfigure.ServerProperties;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;

/** Setting several flags over HTTP. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@AutoConfigureTestKv
@Tag("integration")
class FlagImportTests {

	private final RestClient web;

	private final TestKv kv;

	@Autowired
	FlagImportTests(TestKv kv, @LocalServerPort int port) {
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
		assertThat(this.kv.dump().keySet()).noneMatch((key) -> key.startsWith(Flags.PREFIX));
	}

	@Test
	void moreFlagsThanATransactionAllowsAreRejected() {
		String json = IntStream.range(0, 200)
			.mapToObj((i) -> "\"flag" + i + "\":\"on\"")
			.collect(Collectors.joining(",", "{", "}"));
		assertThat(post(json)).isNotNull()
			.returns(413, ProblemDetail::getStatus)
			.returns("etcdserver: too many operations in txn request", ProblemDetail::getDetail);
		assertThat(this.kv.dump().keySet()).noneMatch((key) -> key.startsWith(Flags.PREFIX));
	}

	@Test
	void lackOfSpaceMakesTheServiceUnavailable() {
		assertThat(new StoreErrors().rejected(EtcdError.NO_SPACE.exception()).getStatus()).isEqualTo(503);
		assertThat(new StoreErrors().rejected(EtcdError.STOPPED.exception()).getStatus()).isEqualTo(503);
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
