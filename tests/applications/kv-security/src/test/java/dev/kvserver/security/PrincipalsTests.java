package dev.kvserver.security;

import java.util.Map;

import dev.kvserver.proto.etcdserverpb.KVGrpc;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.config.Customizer;

import static dev.kvserver.security.Applications.as;
import static dev.kvserver.security.Applications.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Principals of Spring Security as users of the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
@Tag("integration")
class PrincipalsTests {

	private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";

	private final ConfigurableApplicationContext context = Applications.start(Application.class, Applications.EXPOSE,
			"kv.server.auth.enabled=true", "kv.server.auth.users.root.password=other",
			"kv.server.auth.users.root.roles=root", "kv.server.auth.users.writer.roles=flags",
			"kv.server.auth.roles.flags.write=flags/", "kv.server.auth.principals[0].name=alice",
			"kv.server.auth.principals[0].user=writer", "kv.server.auth.principals[1].authority=ROLE_OPERATOR",
			"kv.server.auth.principals[1].user=root");

	@AfterAll
	void close() {
		this.context.close();
	}

	@ParameterizedTest
	@EnumSource
	void mappedPrincipalHasTheRolesOfItsUser(WayIn way) {
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("flags/a"), as("alice"))).isEqualTo("OK");
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("other"), as("alice"))).isEqualTo(DENIED);
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("other"), as("bob"))).isEqualTo("OK");
	}

	@ParameterizedTest
	@EnumSource
	void unmappedPrincipalDoesNotBecomeTheUserWithItsName(WayIn way) {
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("other"), as("root")))
			.isEqualTo("UNAUTHENTICATED etcdserver: invalid auth token");
		assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("other"), Map.of()))
			.isEqualTo("INVALID_ARGUMENT etcdserver: user name is empty");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void mappingWithoutEffectCausesAWarning(CapturedOutput output) {
		String name = "kv.server.auth.principals[0].name=alice";
		String user = "kv.server.auth.principals[0].user=writter";
		Applications.start(Application.class, name, user).close();
		assertThat(output).contains("which has no effect without authentication");
		Applications
			.start(Application.class, name, user, "kv.server.auth.enabled=true",
					"kv.server.auth.users.root.password=other")
			.close();
		assertThat(output).contains("names the users [writter]");
	}

	@Test
	void incompleteEntryFailsTheStart() {
		assertThatException()
			.isThrownBy(() -> Applications.start(Application.class, "kv.server.auth.principals[0].user=root"))
			.withStackTraceContaining("kv.server.auth.principals[0]")
			.withStackTraceContaining("either a 'name' or an 'authority'");
	}

	/** Lets anonymous callers pass, such as those that log in to etcd. */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Application {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc.authorizeRequests((requests) -> requests.allRequests().permitAll())
				.httpBasic(Customizer.withDefaults())
				.build();
		}

	}

}
