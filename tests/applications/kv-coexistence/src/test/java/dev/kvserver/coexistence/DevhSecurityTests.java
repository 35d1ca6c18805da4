package dev.kvserver.coexistence;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import net.devh.boot.grpc.server.config.GrpcServerProperties;
import net.devh.boot.grpc.server.security.authentication.BasicGrpcAuthenticationReader;
import net.devh.boot.grpc.server.security.authentication.GrpcAuthenticationReader;
import net.devh.boot.grpc.server.security.interceptors.AuthenticatingServerInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.authentication.AuthenticationManager;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.config.Customizer;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The server of net.devh authenticates callers, but lets anonymous ones pass. */
@Timeout(120)
@Tag("integration")
@ExtendWith(OutputCaptureExtension.class)
class DevhSecurityTests {

	private static final String WARNING = "serves only health, version and metrics";

	private final SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class)
		.web(WebApplicationType.NONE)
		.properties("grpc.server.address=127.0.0.1", "grpc.server.port=0", "kv.server.listen.enabled=false",
				"kv.server.grpc.expose-on-application-server=true");

	@Test
	void authenticationAloneLeavesTheStoreClosed(CapturedOutput output) {
		assertThat(anonymousPut()).isEqualTo(Status.Code.PERMISSION_DENIED);
		assertThat(output).contains(WARNING)
			.containsOnlyOnce("the security of net.devh's gRPC server, which the server cannot ask again");
	}

	@Test
	void advisedInterceptorRefusesAnonymousCallers(CapturedOutput output) {
		this.application.sources(Advised.class).properties("kv.server.auth.enabled=false");
		assertThat(anonymousPut()).isEqualTo(Status.Code.UNAUTHENTICATED);
		assertThat(output).doesNotContain(WARNING);
	}

	@Test
	void advisedUsersRefuseAnonymousCallers(CapturedOutput output) {
		this.application.properties("kv.server.auth.enabled=true", "kv.server.auth.bcrypt-cost=4",
				"kv.server.auth.users.root.password=secret", "kv.server.auth.users.root.roles=root");
		assertThat(anonymousPut()).isEqualTo(Status.Code.INVALID_ARGUMENT);
		assertThat(output).doesNotContain(WARNING);
	}

	private Status.Code anonymousPut() {
		try (ConfigurableApplicationContext context = this.application.run()) {
			assertThat(context.getBeanNamesForType(AuthenticatingServerInterceptor.class)).hasSize(1);
			ManagedChannel channel = ManagedChannelBuilder
				.forAddress("127.0.0.1", context.getBean(GrpcServerProperties.class).getPort())
				.usePlaintext()
				.build();
			try {
				requireNonNull(KVGrpc.newBlockingStub(channel)
					.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build()));
				return Status.Code.OK;
			}
			catch (StatusRuntimeException ex) {
				return ex.getStatus().getCode();
			}
			finally {
				channel.shutdownNow();
			}
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		GrpcAuthenticationReader reader() {
			return new BasicGrpcAuthenticationReader();
		}

		@Bean
		AuthenticationManager authenticationManager() {
			return (credentials) -> {
				throw new BadCredentialsException("There are no users");
			};
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class Advised {

		@Bean
		UserDetailsService users() {
			return new InMemoryUserDetailsManager();
		}

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc.authorizeRequests((requests) -> requests.allRequests().authenticated())
				.httpBasic(Customizer.withDefaults())
				.build();
		}

	}

}
