package dev.kvserver.security;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;

/** Starts applications, and knows their users. */
final class Applications {

	static final String EXPOSE = "kv.server.grpc.expose-on-application-server=true";

	/** Leaves it to the interceptors and guards who may use the store. */
	static final String OPEN = "kv.server.auth.enabled=false";

	private Applications() {
	}

	static ConfigurableApplicationContext start(Class<?> application, String... properties) {
		return new SpringApplicationBuilder(application).web(WebApplicationType.NONE)
			.properties("kv.server.listen.addresses=127.0.0.1:0", "kv.server.in-process.enabled=true",
					"kv.server.in-process.name=" + UUID.randomUUID(), "kv.server.auth.bcrypt-cost=4",
					"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0", "spring.main.banner-mode=off")
			.properties(properties)
			.run();
	}

	static Map<String, String> as(String user) {
		return Map.of("authorization",
				"Basic " + Base64.getEncoder().encodeToString((user + ":secret").getBytes(StandardCharsets.UTF_8)));
	}

	static PutRequest put(String key) {
		return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
	}

	/** One of them has the name of etcd's administrator. */
	static class Users {

		@Bean
		UserDetailsService users() {
			return new InMemoryUserDetailsManager(User.withUsername("alice").password("{noop}secret").build(),
					User.withUsername("bob").password("{noop}secret").roles("OPERATOR").build(),
					User.withUsername("root").password("{noop}secret").build());
		}

	}

}
