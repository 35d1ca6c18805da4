package dev.kvserver.empty;

import dev.kvserver.server.extension.KvGuard;
import io.grpc.Metadata;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.config.Customizer;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;

/** Requires a JSON Web Token in the header that etcd's clients use, as in the manual. */
@EnableAutoConfiguration
public class SecuredApplication {

	private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

	public static void main(String[] args) {
		SpringApplication.run(SecuredApplication.class, args);
	}

	@Bean
	@GlobalServerInterceptor
	AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
		return grpc.authorizeRequests((requests) -> requests.allRequests().authenticated())
			.oauth2ResourceServer((server) -> server.jwt(Customizer.withDefaults()))
			.authenticationExtractor((headers, attributes, method) -> {
				String token = headers.get(TOKEN);
				return (token != null) ? new BearerTokenAuthenticationToken(token) : null;
			})
			.build();
	}

	@Bean
	@Profile("guard")
	KvGuard guard() {
		return (effect) -> !effect.reads("secrets/");
	}

}
