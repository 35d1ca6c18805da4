package dev.kvserver.security;

import java.util.List;
import java.util.Map;

import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.authentication.AuthenticationManager;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.authentication.configuration.AuthenticationConfiguration;
import org.springframework.security.oauth2.jwt.BadJwtException;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.server.resource.authentication.JwtAuthenticationConverter;

import static dev.kvserver.security.Applications.OPEN;
import static dev.kvserver.security.Applications.as;
import static dev.kvserver.security.Applications.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Spring Security in applications whose only gRPC port is the client port. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
@Tag("integration")
class WithoutOwnServerTests {

	private static final String WARNING = "serves only health, version and metrics";

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void interceptorGuardsThePort(boolean springsServerEnabled, CapturedOutput output) {
		try (ConfigurableApplicationContext context = Applications.start(Basic.class, OPEN,
				"spring.grpc.server.enabled=" + springsServerEnabled)) {
			assertThat(context.getBeanNamesForType(GrpcServerFactory.class)).isEmpty();
			assertThat(call(context, Map.of())).isEqualTo("UNAUTHENTICATED Authentication failed");
			assertThat(call(context, as("alice"))).isEqualTo("OK");
			assertThat(context.getBean(InterceptorChain.class).interceptors()).as("watches keep their shared encoding")
				.allMatch((each) -> each instanceof KvBuiltInInterceptor own && !own.needsMessages());
			assertThat(output).contains("interceptors [security]").doesNotContain(WARNING);
		}
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "spring.grpc.server.enabled=true", "spring.grpc.server.enabled=false", Applications.EXPOSE })
	void resourceServerRequiresItsTokensAsSpringBootDoes(String property) {
		try (ConfigurableApplicationContext context = Applications.start(ResourceServer.class, property, OPEN)) {
			assertThat(call(context, Map.of())).startsWith("UNAUTHENTICATED");
			assertThat(call(context, Map.of("authorization", "Bearer forged"))).startsWith("UNAUTHENTICATED");
			assertThat(call(context, Map.of("authorization", "Bearer valid"))).isEqualTo("OK");
		}
	}

	@Test
	void ruleOfTheMigrationGuideOnlyAdmitsTokensWithItsScope() {
		try (ConfigurableApplicationContext context = Applications.start(OperatorsOnly.class, OPEN)) {
			assertThat(call(context, Map.of("authorization", "Bearer profile"))).startsWith("PERMISSION_DENIED");
			assertThat(call(context, Map.of("authorization", "Bearer kv"))).isEqualTo("OK");
		}
	}

	@Test
	void resourceServerWithOpaqueTokensRequiresThem() {
		String opaque = "spring.security.oauth2.resourceserver.opaquetoken.";
		try (ConfigurableApplicationContext context = Applications.start(Unguarded.class, OPEN,
				opaque + "introspection-uri=http://localhost/", opaque + "client-id=a", opaque + "client-secret=b")) {
			assertThat(call(context, Map.of())).startsWith("UNAUTHENTICATED");
		}
	}

	@Test
	void forgedTokenDoesNotReachTheApplicationsAuthenticationManager() {
		try (ConfigurableApplicationContext context = Applications.start(OwnAuthentication.class, OPEN)) {
			assertThat(call(context, Map.of("authorization", "Bearer forged"))).startsWith("UNAUTHENTICATED");
		}
	}

	@ParameterizedTest
	@ValueSource(classes = { ResourceServer.class, OperatorsOnly.class, TwoDecoders.class, TwoConverters.class })
	void validTokenAloneDoesNotOpenTheStore(Class<?> application, CapturedOutput output) {
		try (ConfigurableApplicationContext context = Applications.start(application)) {
			for (WayIn way : List.of(WayIn.CLIENT_PORT, WayIn.GATEWAY)) {
				assertThat(way.call(context, KVGrpc.getPutMethod(), put("a"), Map.of("authorization", "Bearer valid")))
					.startsWith("PERMISSION_DENIED");
				assertThat(way.call(context, KVGrpc.getPutMethod(), put("a"), Map.of())).isNotEqualTo("OK");
			}
		}
		assertThat(output).contains(WARNING);
	}

	@Test
	void resourceServerWithBothKindsOfTokensStartsWithAWarning(CapturedOutput output) {
		String opaque = "spring.security.oauth2.resourceserver.opaquetoken.";
		Applications
			.start(ResourceServer.class, opaque + "introspection-uri=http://localhost/", opaque + "client-id=a",
					opaque + "client-secret=b")
			.close();
		assertThat(output).contains(WARNING);
	}

	@Test
	void closedPortCausesNoWarning(CapturedOutput output) {
		try (ConfigurableApplicationContext context = Applications.start(Basic.class,
				"kv.server.listen.enabled=false")) {
			assertThat(context.getBean(KvClient.class).put("a", "1")).isPositive();
			assertThat(output).doesNotContain(WARNING);
		}
	}

	@Test
	void applicationsServerGetsTheSameWarning(CapturedOutput output) {
		Applications.start(Basic.class, Applications.EXPOSE, "kv.server.listen.enabled=false").close();
		assertThat(output).contains(WARNING);
	}

	@Test
	void interceptorDoesNotOpenTheApplicationsServerToAllInterfaces() {
		assertThatException()
			.isThrownBy(() -> Applications.start(Basic.class, Applications.EXPOSE, OPEN, "spring.grpc.server.address="))
			.withStackTraceContaining("listens on all interfaces");
	}

	private static String call(ConfigurableApplicationContext context, Map<String, String> headers) {
		return WayIn.CLIENT_PORT.call(context, KVGrpc.getPutMethod(), put("a"), headers);
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Basic {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc.authorizeRequests((requests) -> requests.allRequests().authenticated())
				.httpBasic(Customizer.withDefaults())
				.build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class TwoDecoders extends ResourceServer {

		@Bean
		JwtDecoder otherIssuer() {
			return decoder();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class ResourceServer {

		@Bean
		JwtDecoder decoder() {
			return (token) -> {
				if (!token.equals("valid")) {
					throw new BadJwtException("invalid");
				}
				return Jwt.withTokenValue(token).header("alg", "none").subject("alice").build();
			};
		}

	}

	/** Each token is valid, and is its own scope. */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class OperatorsOnly {

		@Bean
		JwtDecoder decoder() {
			return (token) -> Jwt.withTokenValue(token)
				.header("alg", "none")
				.claim("scope", token)
				.subject("alice")
				.build();
		}

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor operatorsOnly(GrpcSecurity grpc) throws Exception {
			return grpc.authorizeRequests((requests) -> requests.allRequests().hasAuthority("SCOPE_kv"))
				.oauth2ResourceServer((server) -> server.jwt(Customizer.withDefaults()))
				.build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Unguarded {

	}

	@Configuration(proxyBeanMethods = false)
	static class TwoConverters extends ResourceServer {

		@Bean
		JwtAuthenticationConverter customers() {
			return new JwtAuthenticationConverter();
		}

		@Bean
		JwtAuthenticationConverter staff() {
			return new JwtAuthenticationConverter();
		}

	}

	/** Without users, this manager delegates to itself. */
	@Configuration(proxyBeanMethods = false)
	static class OwnAuthentication extends ResourceServer {

		@Bean
		AuthenticationManager authenticationManager(AuthenticationConfiguration configuration) {
			return configuration.getAuthenticationManager();
		}

	}

}
