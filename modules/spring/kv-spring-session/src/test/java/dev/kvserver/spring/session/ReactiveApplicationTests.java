package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.Objects;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv;
import dev.kvserver.spring.boot.test.HeldCall;
import dev.kvserver.spring.boot.test.KvMethod;
import dev.kvserver.spring.boot.test.TestKv;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.http.MediaType;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.WebExceptionHandler;
import org.springframework.web.server.WebSession;

import static dev.kvserver.testing.Waiting.await;

/**
 * An application with WebFlux and Spring Security whose store is unavailable. A request
 * is repeated if a call in the background has taken its fault.
 */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
		properties = { "spring.main.web-application-type=reactive", "server.address=127.0.0.1",
				"management.endpoints.web.exposure.include=health,kv" })
@AutoConfigureTestKv
@Tag("integration")
class ReactiveApplicationTests {

	private final WebTestClient browser;

	private final TestKv kv;

	@Autowired
	ReactiveApplicationTests(@LocalServerPort int port, TestKv kv) {
		this.browser = WebTestClient.bindToServer(new JdkClientHttpConnector())
			.baseUrl("http://127.0.0.1:" + port)
			.responseTimeout(Duration.ofMinutes(1))
			.build();
		this.kv = kv;
	}

	@Test
	void failedReadOfTheSessionGives503() {
		await().untilAsserted(() -> {
			this.kv.failNext(KvMethod.TXN, EtcdError.TIMEOUT);
			assertUnavailable(this.browser.get().uri("/visit").cookie("SESSION", "any").exchange());
		});
	}

	@ParameterizedTest
	@CsvSource({ "/actuator/health, 200", "/actuator/kv, 302" })
	void actuatorAnswersWithoutTheSessionAndKeepsTheCookie(String path, int status) {
		this.kv.failNext(KvMethod.TXN, EtcdError.TIMEOUT);
		this.browser.get()
			.uri(path)
			.accept(MediaType.TEXT_HTML, MediaType.ALL)
			.cookie("SESSION", "any")
			.exchange()
			.expectStatus()
			.isEqualTo(status)
			.expectHeader()
			.doesNotExist("Set-Cookie");
	}

	@Test
	void actuatorAnswersIfTheSessionCanOnlyBeRead() {
		String id = Objects
			.requireNonNull(this.browser.get()
				.uri("/visit")
				.exchange()
				.returnResult(String.class)
				.getResponseCookies()
				.getFirst("SESSION"))
			.getValue();
		// The first transaction reads the session.
		this.kv.delay(KvMethod.TXN).release();
		HeldCall save = this.kv.delay(KvMethod.TXN);
		this.browser.get()
			.uri("/actuator/health")
			.accept(MediaType.TEXT_HTML, MediaType.ALL)
			.cookie("SESSION", id)
			.exchange()
			.expectStatus()
			.isOk();
		save.awaitArrival();
		save.release();
	}

	@Test
	void failedSaveOfTheSessionGives503() {
		await().untilAsserted(() -> {
			this.kv.failNext(KvMethod.TXN, EtcdError.TIMEOUT);
			assertUnavailable(this.browser.get().uri("/visit").exchange());
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "/visit", "/login", "/private" })
	void fullStoreGives503(String path) {
		TestKv.Outage outage = this.kv.noSpace();
		assertUnavailable(this.browser.get().uri(path).accept(MediaType.TEXT_HTML).exchange());
		outage.close();
	}

	@Test
	void failureOfAControllerGives503UnlessItIsHandled() {
		assertUnavailable(this.browser.get().uri("/lost").exchange());
		this.browser.get().uri("/lost?handled").exchange().expectStatus().isOk();
	}

	private static void assertUnavailable(WebTestClient.ResponseSpec response) {
		response.expectStatus().isEqualTo(503).expectHeader().valueEquals("Retry-After", "5");
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@RestController
	static class Application {

		@Bean
		SecurityWebFilterChain security(ServerHttpSecurity http) {
			return http
				.authorizeExchange(
						(all) -> all.pathMatchers("/private", "/actuator/kv").authenticated().anyExchange().permitAll())
				.formLogin(Customizer.withDefaults())
				.build();
		}

		@Bean
		@Order(-1)
		WebExceptionHandler ownHandler() {
			return (exchange,
					failure) -> (failure instanceof KvOutageException
							&& exchange.getRequest().getQueryParams().containsKey("handled"))
									? exchange.getResponse().setComplete() : Mono.error(failure);
		}

		@GetMapping("/visit")
		String visit(WebSession session) {
			session.getAttributes().put("visited", true);
			return "welcome";
		}

		@GetMapping("/lost")
		String lost() {
			throw new KvOutageException("expected", false);
		}

	}

}
