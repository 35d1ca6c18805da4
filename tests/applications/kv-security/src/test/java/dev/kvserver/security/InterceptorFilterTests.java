package dev.kvserver.security;

import java.util.Map;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerFactoryCustomizer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.DefaultGrpcServerFactory;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.config.Customizer;

import static dev.kvserver.security.Applications.as;
import static dev.kvserver.security.Applications.put;
import static org.assertj.core.api.Assertions.assertThat;

/** A filter that keeps Spring Security for only the application's own services. */
@Timeout(120)
@Tag("integration")
@ExtendWith(OutputCaptureExtension.class)
class InterceptorFilterTests {

	private static final String IGNORED = "ServerInterceptorFilter is ignored for the interceptor 'security'";

	@Test
	void filterAloneDoesNotOpenTheStore(CapturedOutput output) {
		try (ConfigurableApplicationContext context = Applications.start(Application.class, Applications.EXPOSE,
				Applications.OPEN)) {
			assertThat(output).containsOnlyOnce(IGNORED).contains("list it in 'kv.server.interceptors.exclude'");
			assertThat(call(context, Map.of())).isEqualTo("UNAUTHENTICATED Authentication failed");
			assertThat(call(context, as("alice"))).isEqualTo("OK");
		}
	}

	@Test
	void filterAppliesToAnExcludedInterceptor(CapturedOutput output) {
		try (ConfigurableApplicationContext context = Applications.start(Application.class, Applications.EXPOSE,
				Applications.OPEN, "kv.server.interceptors.exclude=security")) {
			assertThat(output).doesNotContain(IGNORED);
			assertThat(call(context, Map.of())).isEqualTo("OK");
		}
	}

	private static String call(ConfigurableApplicationContext context, Map<String, String> headers) {
		return WayIn.APPLICATION_SERVER.call(context, KVGrpc.getPutMethod(), put("a"), headers);
	}

	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Application {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc.authorizeRequests((requests) -> requests.allRequests().authenticated())
				.httpBasic(Customizer.withDefaults())
				.build();
		}

		@Bean
		GrpcServerFactoryCustomizer onlyOwnServices() {
			return (factory) -> ((DefaultGrpcServerFactory<?>) factory).setInterceptorFilter(
					(interceptor, service) -> !(interceptor instanceof AuthenticationProcessInterceptor)
							|| service.getServiceDescriptor().getName().startsWith("app."));
		}

	}

}
