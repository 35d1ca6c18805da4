package dev.kvserver.security;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.ChildProcess;
import io.grpc.Metadata;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.config.Customizer;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.server.resource.authentication.BearerTokenAuthenticationToken;

import static org.assertj.core.api.Assertions.assertThat;

/** etcdctl 3.6 or later against an application with Spring Security. */
@EnabledIfSystemProperty(named = "kv.etcdctl", matches = ".+")
@Timeout(120)
@Tag("spring")
class SecuredEtcdctlTests {

	private static final String[] USERS = { "kv.server.auth.enabled=true", "kv.server.auth.users.root.password=other",
			"kv.server.auth.users.root.roles=root", "kv.server.auth.users.writer.roles=flags",
			"kv.server.auth.roles.flags.write=flags/", "kv.server.auth.roles.flags.read=flags/",
			"kv.server.auth.principals[0].name=alice", "kv.server.auth.principals[0].user=writer" };

	@Test
	void tokenOfTheIdentityProvider() throws Exception {
		try (ConfigurableApplicationContext context = Applications.start(Tokens.class, USERS)) {
			String endpoint = "--endpoints=127.0.0.1:" + context.getBean(KvServer.class).port();
			assertThat(etcdctl(endpoint, "put", "flags/a", "1")).contains("Authentication failed");
			assertThat(etcdctl(endpoint, "--auth-jwt-token=forged", "put", "flags/a", "1"))
				.contains("Authentication failed");
			assertPermissions(endpoint, "--auth-jwt-token=valid");
		}
	}

	@Test
	void clientCertificate(@TempDir Path directory) throws Exception {
		Certificates ca = new Certificates();
		X509Bundle server = ca.issueFor("CN=server", "127.0.0.1");
		X509Bundle alice = ca.issue("CN=alice", (builder) -> builder);
		Path trusted = Files.writeString(directory.resolve("ca.pem"), ca.authorityPem());
		List<String> properties = new ArrayList<>(List.of(USERS));
		properties.addAll(List.of("kv.server.tls.bundle=kv", "kv.server.tls.client-auth=optional",
				"spring.ssl.bundle.pem.kv.truststore.certificate=file:" + trusted,
				"spring.ssl.bundle.pem.kv.keystore.certificate=" + server.getCertificatePEM(),
				"spring.ssl.bundle.pem.kv.keystore.private-key=" + server.getPrivateKeyPEM()));
		try (ConfigurableApplicationContext context = Applications.start(CertificateLogin.class,
				properties.toArray(String[]::new))) {
			String endpoint = "--endpoints=https://127.0.0.1:" + context.getBean(KvServer.class).port();
			assertThat(etcdctl(endpoint, "--cacert=" + trusted, "put", "flags/a", "1"))
				.contains("Authentication failed");
			assertPermissions(endpoint, "--cacert=" + trusted,
					"--cert=" + Files.writeString(directory.resolve("alice.pem"), alice.getCertificatePEM()),
					"--key=" + Files.writeString(directory.resolve("alice.key"), alice.getPrivateKeyPEM()));
		}
	}

	private static void assertPermissions(String... flags) throws Exception {
		assertThat(etcdctl(List.of(flags), "put", "flags/a", "1")).isEqualTo("OK\n");
		assertThat(etcdctl(List.of(flags), "get", "flags/a")).isEqualTo("flags/a\n1\n");
		assertThat(etcdctl(List.of(flags), "put", "other", "1")).contains("Error: etcdserver: permission denied");
	}

	private static String etcdctl(String... arguments) throws Exception {
		return etcdctl(List.of(), arguments);
	}

	private static String etcdctl(List<String> flags, String... arguments) throws Exception {
		return ChildProcess.of(System.getProperty("kv.etcdctl"), "--command-timeout=60s", "--dial-timeout=60s")
			.arguments(flags)
			.arguments(arguments)
			.run()
			.output();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Tokens {

		private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

		@Bean
		JwtDecoder decoder() {
			return new WithoutOwnServerTests.ResourceServer().decoder();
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

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class CertificateLogin {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return grpc.authorizeRequests((requests) -> requests.allRequests().authenticated())
				.preauth(Customizer.withDefaults())
				.build();
		}

	}

}
