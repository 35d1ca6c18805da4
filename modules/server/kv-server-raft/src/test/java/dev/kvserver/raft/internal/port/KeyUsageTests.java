package dev.kvserver.raft.internal.port;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

import com.google.protobuf.ByteString;
import io.grpc.TlsChannelCredentials;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.KeyUsage;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.tls.MemberTls;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsVersion;
import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.RsaKeys;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Certificates that only have the key usage {@code keyEncipherment}, as etcd accepts
 * them.
 */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("integration")
class KeyUsageTests {

	private final Certificates authority = new Certificates();

	private final X509Bundle rsa = this.authority.issue("CN=member",
			(builder) -> forBothSides(builder, "localhost").rsa2048().keyPair(RsaKeys.FIRST));

	@ParameterizedTest
	@EnumSource
	void clientsAndMembersConnect(TlsVersion version) throws Exception {
		for (X509Bundle own : List.of(this.rsa,
				this.authority.issue("CN=member", (builder) -> forBothSides(builder, "localhost")))) {
			try (KvServer server = open(tls(own).maxVersion(version));
					GrpcKvStore store = GrpcKvStore.builder(List.of("https://localhost:" + server.port()))
						.credentials(TlsChannelCredentials.newBuilder()
							.keyManager(own.toKeyManagerFactory().getKeyManagers())
							.trustManager(this.authority.trust())
							.build())
						.connectTimeout(Duration.ofMinutes(1))
						.requestTimeout(Duration.ofMinutes(1))
						.build()) {
				assertThat(memberConnects(server, own)).isTrue();
				store.put("a", ByteString.EMPTY, Duration.ofMinutes(1));
				assertThat(server.status().keys()).isOne();
			}
		}
	}

	@Test
	void clientStillNeedsItsAuthorityItsDatesAndItsExtendedUsage() throws Exception {
		try (KvServer server = open(tls(this.rsa))) {
			for (X509Bundle invalid : List.of(
					new Certificates().issue("CN=member", (builder) -> forBothSides(builder, "localhost")),
					this.authority.issue("CN=member",
							(builder) -> forBothSides(builder, "localhost").notAfter(Instant.EPOCH.plusSeconds(1))
								.notBefore(Instant.EPOCH)),
					this.authority.issue("CN=member",
							(builder) -> certificate(builder, "localhost").addExtendedKeyUsageServerAuth()))) {
				assertThat(memberConnects(server, invalid)).isFalse();
			}
		}
	}

	@Test
	void serverStillNeedsItsAuthorityItsNameAndItsExtendedUsage() throws Exception {
		for (X509Bundle invalid : List.of(
				new Certificates().issue("CN=member", (builder) -> forBothSides(builder, "localhost")),
				this.authority.issue("CN=member", (builder) -> forBothSides(builder, "other")), this.authority.issue(
						"CN=member", (builder) -> certificate(builder, "localhost").addExtendedKeyUsageClientAuth()))) {
			try (KvServer server = open(tls(invalid))) {
				assertThat(memberConnects(server, this.rsa)).isFalse();
			}
		}
	}

	private static CertificateBuilder certificate(CertificateBuilder builder, String host) {
		return builder.addSanDnsName(host).setKeyUsage(true, KeyUsage.keyEncipherment);
	}

	private static CertificateBuilder forBothSides(CertificateBuilder builder, String host) {
		return certificate(builder, host).addExtendedKeyUsageClientAuth().addExtendedKeyUsageServerAuth();
	}

	private TlsOptions.Builder tls(X509Bundle own) throws Exception {
		TlsMaterial material = TlsMaterial.of(own.toKeyManagerFactory(),
				this.authority.authority().toTrustManagerFactory());
		return TlsOptions.builder(() -> material).clientAuth(ClientAuthentication.REQUIRE);
	}

	private static KvServer open(TlsOptions.Builder tls) {
		PortOptions port = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.tls(tls.build())
			.build();
		KvServer server = KvServer.open(KvServerOptions.builder()
			.port(port)
			.cluster(ClusterOptions.builder()
				.peerUrls(List.of("https://localhost:2380"))
				.token("test")
				.port(port)
				.build())
			.build());
		server.listen();
		return server;
	}

	private boolean memberConnects(KvServer server, X509Bundle own) throws Exception {
		int port = ((InetSocketAddress) server.peerAddresses().get(0)).getPort();
		SSLContext context = MemberTls.context(tls(own).build());
		try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("localhost", port)) {
			SSLParameters parameters = socket.getSSLParameters();
			parameters.setEndpointIdentificationAlgorithm("HTTPS");
			socket.setSSLParameters(parameters);
			socket.getOutputStream()
				.write("GET /version HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
			return socket.getInputStream().read() == 'H';
		}
		catch (IOException ex) {
			return false;
		}
	}

}
