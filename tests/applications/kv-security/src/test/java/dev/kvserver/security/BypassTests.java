package dev.kvserver.security;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.config.Customizer;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.server.extension.KvAuthenticator;

import static dev.kvserver.security.Applications.as;
import static dev.kvserver.security.Applications.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Ways around the application's authentication: guesses, and the port for members. */
@Timeout(120)
@Tag("integration")
class BypassTests {

	private static final String LIMITED = "RESOURCE_EXHAUSTED etcdserver: too many requests";

	@Test
	void guessesAtSpringSecurityAreLimitedOnEachWayIn() {
		try (ConfigurableApplicationContext context = start(Secured.class, "kv.server.auth.principals[0].name=alice",
				"kv.server.auth.principals[0].user=root")) {
			// Accepted calls do not count for their address.
			assertThat(call(context, WayIn.CLIENT_PORT, "alice")).isEqualTo("OK");
			assertThat(call(context, WayIn.APPLICATION_SERVER, "alice")).isEqualTo("OK");
			for (WayIn way : List.of(WayIn.CLIENT_PORT, WayIn.GATEWAY, WayIn.APPLICATION_SERVER, WayIn.IN_PROCESS,
					WayIn.IN_PROCESS, WayIn.IN_PROCESS)) {
				assertThat(call(context, way, "guess")).as(way.name()).startsWith("UNAUTHENTICATED");
			}
			for (WayIn way : WayIn.values()) {
				assertThat(call(context, way, "guess")).as(way.name()).isEqualTo(LIMITED);
				assertThat(call(context, way, "alice")).as(way.name()).isEqualTo(LIMITED);
			}
		}
	}

	@Test
	void guessesWithHealthChecksAreLimited() {
		try (ConfigurableApplicationContext context = start(Secured.class)) {
			assertThat(Stream.generate(() -> health(context, "alice")).limit(4)).containsOnly("OK");
			assertThat(Stream.generate(() -> health(context, "guess")).limit(4)).containsOnlyOnce(LIMITED);
		}
	}

	@Test
	void rightGuessAtAnAuthenticatorDoesNotPassAboveTheLimit() {
		try (ConfigurableApplicationContext context = start(WithAuthenticator.class)) {
			assertThat(call(context, WayIn.GATEWAY, "alice")).isEqualTo("OK");
			assertThat(Stream.generate(() -> call(context, WayIn.GATEWAY, "guess")).limit(4)).containsOnlyOnce(LIMITED);
			assertThat(call(context, WayIn.GATEWAY, "alice")).isEqualTo(LIMITED);
		}
	}

	@ParameterizedTest
	@ValueSource(classes = { Secured.class, WithAuthenticator.class })
	void unprotectedPeerPortFailsTheStart(Class<?> application) {
		assertThatThrownBy(() -> Applications.start(application, "kv.cluster.listen-addresses=127.0.0.1:0").close())
			.rootCause()
			.hasMessageContainingAll("bypass the", "Set 'kv.cluster.secret'");
	}

	private static ConfigurableApplicationContext start(Class<?> application, String... properties) {
		Stream<String> limited = Stream.of(Applications.EXPOSE, "kv.server.auth.enabled=true",
				"kv.server.auth.users.root.password=p", "kv.server.interceptors.rate-limit.calls-per-second=0.0001",
				"kv.server.interceptors.rate-limit.burst=3");
		return Applications.start(application, Stream.concat(limited, Stream.of(properties)).toArray(String[]::new));
	}

	private static String call(ApplicationContext context, WayIn way, String user) {
		return way.call(context, KVGrpc.getPutMethod(), put("a"), as(user));
	}

	private static String health(ApplicationContext context, String user) {
		return WayIn.CLIENT_PORT.call(context, HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance(),
				as(user));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Secured {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc.authorizeRequests((requests) -> requests.allRequests().authenticated())
				.httpBasic(Customizer.withDefaults())
				.build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class WithAuthenticator {

		@Bean
		KvAuthenticator authenticator() {
			Metadata.Key<String> key = Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
			return (call, headers) -> Objects.equals(headers.get(key), as("alice").get(key.name())) ? "root" : null;
		}

	}

}
