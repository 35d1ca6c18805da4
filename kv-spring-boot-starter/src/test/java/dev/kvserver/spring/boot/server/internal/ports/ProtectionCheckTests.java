package dev.kvserver.spring.boot.server.internal.ports;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;

import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.spring.boot.server.KvGrpcServices;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Certificates;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * No other port may let in a client that the TLS settings of the client port keep out.
 */
class ProtectionCheckTests {

	private static final Certificates OURS = new Certificates();

	private static final Certificates OTHERS = new Certificates();

	private static final X509Bundle SERVER = OURS.issue("CN=server");

	private static final String ALLOW = "kv.server.allow-less-protected-ports=true";

	private final WebApplicationContextRunner withCertificates = new WebApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, KvServerAutoConfiguration.class,
				KvClientPortAutoConfiguration.class, KvApplicationGrpcServerAutoConfiguration.class,
				GrpcServerAutoConfiguration.class))
		.withPropertyValues(bundle("kv", OURS))
		.withPropertyValues(bundle("other", OTHERS))
		.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0", "kv.server.tls.bundle=kv",
				"kv.server.tls.client-auth=require");

	private final WebApplicationContextRunner exposed = this.withCertificates.withPropertyValues(
			"kv.server.grpc.expose-on-application-server=true", "spring.grpc.server.servlet.enabled=false",
			"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0");

	private final WebApplicationContextRunner asAdvised = this.exposed
		.withPropertyValues("spring.grpc.server.ssl.bundle=kv", "spring.grpc.server.ssl.client-auth=require");

	private static String[] bundle(String name, Certificates trusted) {
		String prefix = "spring.ssl.bundle.pem." + name;
		return new String[] { prefix + ".keystore.certificate=" + SERVER.getCertificatePathPEM(),
				prefix + ".keystore.private-key=" + SERVER.getPrivateKeyPEM(),
				prefix + ".truststore.certificate=" + trusted.authorityPem() };
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void grpcServerWithoutTlsFailsTheStart(boolean clientPortOpen) {
		assertRefused(this.exposed.withPropertyValues("kv.server.listen.enabled=" + clientPortOpen),
				"Spring Boot's gRPC server", "without TLS", "'spring.grpc.server.ssl.bundle'",
				"'spring.grpc.server.ssl.client-auth=require'", ALLOW);
	}

	@Test
	void adviceLeadsToAServerThatDemandsCertificates() {
		this.asAdvised.withPropertyValues("kv.server.tls.allowed-common-names=a", "kv.server.tls.min-version=TLS1.3")
			.run((context) -> {
				int port = context.getBean(GrpcServerLifecycle.class).getPort();
				try (GrpcClient known = client(port, OURS.issue("CN=a"));
						GrpcClient otherName = client(port, OURS.issue("CN=b"));
						GrpcClient stranger = client(port, OTHERS.issue("CN=a"))) {
					assertThat(known.clientUrls()).contains("https://127.0.0.1:" + port);
					assertThatThrownBy(() -> otherName.get("a")).hasMessageStartingWith("PERMISSION_DENIED");
					assertThatThrownBy(() -> stranger.get("a")).isInstanceOf(StatusRuntimeException.class);
				}
			});
	}

	@Test
	void serverThatIsBuiltInCodeOnlyServesWhomTheClientPortWouldServe() {
		this.withCertificates.withPropertyValues("kv.server.tls.allowed-common-names=a").run((context) -> {
			BindableService service = context.getBean(KvGrpcServices.class).kv();
			InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
			Server plain = NettyServerBuilder.forAddress(any).addService(service).build().start();
			Server trusting = NettyServerBuilder
				.forAddress(any,
						TlsServerCredentials.newBuilder()
							.keyManager(OURS.keys().getKeyManagers())
							.trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers())
							.clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
							.build())
				.addService(service)
				.build()
				.start();
			try (GrpcClient withoutTls = new GrpcClient(plain.getPort());
					GrpcClient known = client(trusting.getPort(), OURS.issue("CN=a"));
					GrpcClient otherName = client(trusting.getPort(), OURS.issue("CN=b"));
					GrpcClient stranger = client(trusting.getPort(), OTHERS.issue("CN=a"))) {
				assertThat(known.get("a")).isNull();
				assertThatThrownBy(() -> withoutTls.get("a")).hasMessageEndingWith("a connection with TLS");
				assertThatThrownBy(() -> otherName.get("a")).hasMessageEndingWith("an accepted client certificate");
				assertThatThrownBy(() -> stranger.get("a")).hasMessageEndingWith("an accepted client certificate");
			}
			finally {
				plain.shutdownNow();
				trusting.shutdownNow();
			}
		});
	}

	@Test
	void revocationOnlyAffectsNewConnectionsAsOnTheClientPort(@TempDir Path files) throws Exception {
		X509Bundle own = OURS.issue("CN=a");
		Path list = files.resolve("revoked.crl");
		OURS.revoke(list);
		this.asAdvised.withPropertyValues("kv.server.tls.crl=" + list).run((context) -> {
			int port = context.getBean(GrpcServerLifecycle.class).getPort();
			try (GrpcClient early = client(port, own); GrpcClient late = client(port, own)) {
				early.put("a", "1");
				OURS.revoke(list, own);
				assertThatThrownBy(() -> late.get("a")).hasMessageStartingWith("PERMISSION_DENIED");
				assertThat(early.get("a")).isEqualTo("1");
			}
		});
	}

	@Test
	void servletContainerIsLessProtectedWhateverItsPropertiesSay() {
		WebApplicationContextRunner container = this.exposed.withPropertyValues(
				"spring.grpc.server.servlet.enabled=true", "server.http2.enabled=true", "server.ssl.bundle=kv",
				"server.ssl.client-auth=need");
		assertRefused(container, "the web server", "'spring.grpc.server.servlet.enabled=false'", ALLOW);
		container.withPropertyValues(ALLOW, "server.address=127.0.0.1")
			.run((context) -> assertThat(context).hasBean("grpcServletRegistration"));
	}

	@Test
	void exposedBeanChecksEachCallOnAServerThatIsBuiltInCode() {
		this.asAdvised.run((context) -> {
			Server plain = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
				.addService(context.getBean("kvKvService", BindableService.class))
				.build()
				.start();
			try (GrpcClient client = new GrpcClient(plain.getPort())) {
				assertThatThrownBy(() -> client.get("a")).hasMessageEndingWith("a connection with TLS");
			}
			finally {
				plain.shutdownNow();
			}
		});
	}

	private static GrpcClient client(int port, X509Bundle own) throws Exception {
		return new GrpcClient(Grpc
			.newChannelBuilderForAddress("localhost", port,
					TlsChannelCredentials.newBuilder()
						.trustManager(OURS.trust())
						.keyManager(own.toKeyManagerFactory().getKeyManagers())
						.build())
			.build());
	}

	@ParameterizedTest
	@Tag("integration")
	@CsvSource({ "spring.grpc.server.ssl.enabled=false, without TLS",
			"spring.grpc.server.ssl.client-auth=optional, without a trusted certificate",
			"spring.grpc.server.ssl.secure=false, without a trusted certificate",
			"spring.grpc.server.ssl.bundle=other, also trusts the CA" })
	void eachMissingProtectionIsReported(String setting, String gap) {
		assertRefused(this.asAdvised.withPropertyValues(setting), gap);
	}

	@ParameterizedTest
	@ValueSource(strings = { ALLOW, "kv.server.tls.plaintext-on-same-port=true" })
	void plaintextCanBeAcceptedOnPurpose(String setting) {
		this.exposed.withPropertyValues(setting).run((context) -> {
			try (GrpcClient client = new GrpcClient(context.getBean(GrpcServerLifecycle.class).getPort())) {
				assertThat(client.get("a")).isNull();
			}
		});
	}

	@Test
	void addressForHttpNeedsTlsButOneForMetricsDoesNot() {
		assertRefused(this.withCertificates.withPropertyValues("kv.server.listen.http-addresses=http://127.0.0.1:0"),
				"'kv.server.listen.http-addresses'", "Remove 'http://'");
		assertStarts(this.withCertificates.withPropertyValues("kv.server.listen.http-addresses=127.0.0.1:0",
				"kv.server.listen.metrics-addresses=http://127.0.0.1:0"));
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void restrictionsThatAreWaivedAreLogged(CapturedOutput output) {
		assertStarts(this.asAdvised.withPropertyValues(ALLOW, "kv.server.tls.allowed-common-names=a",
				"kv.server.tls.min-version=TLS1.3"));
		assertThat(output).contains("does not apply 'kv.server.tls.allowed-common-names'",
				"accepts versions of TLS below 'kv.server.tls.min-version'");
	}

	private static void assertStarts(WebApplicationContextRunner runner) {
		runner.run((context) -> assertThat(context).hasNotFailed());
	}

	private static void assertRefused(WebApplicationContextRunner runner, String... parts) {
		runner.run((context) -> assertThat(context).getFailure().hasMessageContainingAll(parts));
	}

}
