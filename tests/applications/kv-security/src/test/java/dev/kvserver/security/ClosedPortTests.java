package dev.kvserver.security;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Waiting;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.grpc.server.GlobalServerInterceptor;

import static dev.kvserver.security.Applications.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An application with Spring Security, and each way to say who may use its store. */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
@Tag("integration")
class ClosedPortTests {

	private static final String CLOSED = "has not said who may use its KV store";

	@Test
	void onlyHealthVersionAndMetricsAreServed(CapturedOutput output) {
		try (ConfigurableApplicationContext context = Applications.start(Plain.class, Applications.EXPOSE,
				"kv.server.v2.enabled=true", "kv.console.enabled=true")) {
			context.getBean(KvClient.class).put("sessions/1", "secret");
			for (WayIn way : List.of(WayIn.CLIENT_PORT, WayIn.GATEWAY, WayIn.APPLICATION_SERVER)) {
				assertThat(List.of(way.call(context, KVGrpc.getPutMethod(), put("a"), Map.of()),
						way.call(context, ElectionGrpc.getLeaderMethod(), LeaderRequest.getDefaultInstance(), Map.of()),
						way.call(context, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance(),
								Map.of())))
					.allSatisfy((outcome) -> assertThat(outcome).startsWith("PERMISSION_DENIED")
						.contains(CLOSED, "kv.server.auth.principals", "client-auth", "enabled=false"));
			}
			assertThat(Stream.of("/health", "/readyz", "/version", "/metrics").map((path) -> status(context, path)))
				.containsOnly(200);
			assertThat(status(context, "/v2/keys/")).isIn(401, 403);
			assertThat(WayIn.CLIENT_PORT.call(context, HealthGrpc.getCheckMethod(),
					HealthCheckRequest.getDefaultInstance(), Map.of()))
				.isEqualTo("OK");
			assertThat(WayIn.IN_PROCESS.call(context, KVGrpc.getPutMethod(), put("a"), Map.of())).isEqualTo("OK");
		}
		assertThat(output).containsOnlyOnce(CLOSED);
	}

	@Test
	void disabledAuthenticationAdmitsEveryone(CapturedOutput output) {
		try (ConfigurableApplicationContext context = Applications.start(Plain.class, "kv.server.auth.enabled=false")) {
			assertThat(anonymousPut(context)).isEqualTo("OK");
		}
		assertThat(output).doesNotContain(CLOSED);
	}

	@ParameterizedTest
	@ValueSource(classes = { WithGuard.class, WithInterceptor.class })
	void beanOnlyDecidesOnceThatIsDeclared(Class<?> application) {
		try (ConfigurableApplicationContext context = Applications.start(application, Applications.EXPOSE)) {
			for (WayIn way : List.of(WayIn.CLIENT_PORT, WayIn.GATEWAY, WayIn.APPLICATION_SERVER)) {
				assertThat(way.call(context, KVGrpc.getPutMethod(), put("a"), Map.of())).contains(CLOSED);
			}
		}
		try (ConfigurableApplicationContext context = Applications.start(application, Applications.OPEN)) {
			assertThat(anonymousPut(context)).isEqualTo("OK");
		}
	}

	@Test
	void storeWhoseAuthenticationIsOnServesItsUsers() {
		try (ConfigurableApplicationContext context = Applications.start(Plain.class)) {
			enableAuthentication(context);
			assertLoginWorks(context);
		}
	}

	@Test
	void forwardingInstanceFollowsTheAuthenticationOfTheStore(@TempDir Path data) {
		String members = "kv.cluster.members=a=http://127.0.0.1:%d,b=http://127.0.0.1:%d".formatted(Ports.reserve(),
				Ports.reserve());
		String secret = "kv.cluster.secret=" + UUID.randomUUID();
		try (ConfigurableApplicationContext member = Applications.start(Plain.class, members, secret,
				"kv.cluster.size=1", "kv.server.name=a", "kv.server.store.data-dir=" + data);
				ConfigurableApplicationContext forwarding = Applications.start(Plain.class, members, secret,
						"kv.cluster.size=1", "kv.server.name=b")) {
			Waiting.await("a refusal").until(() -> anonymousPut(forwarding).contains(CLOSED));
			enableAuthentication(member);
			Waiting.await("the login").until(() -> anonymousPut(forwarding).contains("user name is empty"));
			assertLoginWorks(forwarding);
		}
	}

	@Test
	void unprotectedPeerPortFailsTheStart() {
		assertThatThrownBy(() -> Applications.start(Plain.class, "kv.cluster.listen-addresses=127.0.0.1:0").close())
			.rootCause()
			.hasMessageContainingAll("bypass the application's Spring Security", "Set 'kv.cluster.secret'");
	}

	@ParameterizedTest
	@ValueSource(strings = { "require", "optional" })
	void clientWithACertificateIsServed(String clientAuth) throws Exception {
		X509Bundle authority = new CertificateBuilder().subject("CN=ca")
			.setIsCertificateAuthority(true)
			.buildSelfSigned();
		X509Bundle own = new CertificateBuilder().subject("CN=own")
			.addSanIpAddress("127.0.0.1")
			.buildIssuedBy(authority);
		String bundle = "spring.ssl.bundle.pem.kv.";
		try (ConfigurableApplicationContext context = Applications.start(Plain.class, "kv.server.tls.bundle=kv",
				"kv.server.tls.client-auth=" + clientAuth, bundle + "keystore.certificate=" + own.getCertificatePEM(),
				bundle + "keystore.private-key=" + own.getPrivateKeyPEM(),
				bundle + "truststore.certificate=" + authority.getCertificatePEM())) {
			TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder()
				.trustManager(authority.toTrustManager());
			assertThatThrownBy(() -> putWithTls(context, tls)).isInstanceOf(StatusRuntimeException.class);
			assertThat(putWithTls(context, tls.keyManager(own.toKeyManagerFactory().getKeyManagers()))).isPositive();
		}
	}

	private static long putWithTls(ConfigurableApplicationContext context, TlsChannelCredentials.Builder tls) {
		ManagedChannel channel = Grpc
			.newChannelBuilderForAddress("127.0.0.1", context.getBean(KvServer.class).port(), tls.build())
			.build();
		try {
			return KVGrpc.newBlockingStub(channel).put(put("a")).getHeader().getRevision();
		}
		finally {
			channel.shutdownNow();
		}
	}

	private static void enableAuthentication(ConfigurableApplicationContext context) {
		WayIn way = WayIn.IN_PROCESS;
		assertThat(List.of(
				way.call(context, AuthGrpc.getUserAddMethod(),
						AuthUserAddRequest.newBuilder().setName("root").setPassword("p").build(), Map.of()),
				way.call(context, AuthGrpc.getUserGrantRoleMethod(),
						AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build(), Map.of()),
				way.call(context, AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance(), Map.of())))
			.containsOnly("OK");
	}

	private static void assertLoginWorks(ConfigurableApplicationContext context) {
		assertThat(anonymousPut(context)).isEqualTo("INVALID_ARGUMENT etcdserver: user name is empty");
		ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", context.getBean(KvServer.class).port())
			.usePlaintext()
			.build();
		try {
			String token = AuthGrpc.newBlockingStub(channel)
				.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("p").build())
				.getToken();
			assertThat(WayIn.CLIENT_PORT.call(context, KVGrpc.getPutMethod(), put("a"), Map.of("token", token)))
				.isEqualTo("OK");
		}
		finally {
			channel.shutdownNow();
		}
	}

	private static String anonymousPut(ConfigurableApplicationContext context) {
		return WayIn.CLIENT_PORT.call(context, KVGrpc.getPutMethod(), put("a"), Map.of());
	}

	private static int status(ConfigurableApplicationContext context, String path) {
		URI uri = URI.create("http://127.0.0.1:" + context.getBean(KvServer.class).port() + path);
		return HttpClient.newHttpClient()
			.sendAsync(HttpRequest.newBuilder(uri).version(HttpClient.Version.HTTP_1_1).build(),
					HttpResponse.BodyHandlers.discarding())
			.join()
			.statusCode();
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Plain {

	}

	@Configuration(proxyBeanMethods = false)
	static class WithGuard extends Plain {

		@Bean
		KvGuard guard() {
			return (effect) -> effect.isWithin("a");
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class WithInterceptor extends Plain {

		@Bean
		@GlobalServerInterceptor
		ServerInterceptor own() {
			return new Passing();
		}

	}

	static class Passing implements ServerInterceptor {

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return next.startCall(call, headers);
		}

	}

}
