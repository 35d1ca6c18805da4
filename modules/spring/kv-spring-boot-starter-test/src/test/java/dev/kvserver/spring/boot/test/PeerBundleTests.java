package dev.kvserver.spring.boot.test;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Certificates;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** {@code kv.cluster.tls}: the SSL bundle of the peer port, and its reload. */
class PeerBundleTests {

	private final Certificates certificates = new Certificates();

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void membersCanHaveCertificatesOfTheirOwn(boolean listening) {
		X509Bundle member = this.certificates.issue("CN=member");
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, KvServerAutoConfiguration.class,
					KvClientPortAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0",
					"spring.ssl.bundle.pem.members.keystore.certificate=" + member.getCertificatePathPEM(),
					"spring.ssl.bundle.pem.members.keystore.private-key=" + member.getPrivateKeyPEM(),
					"kv.cluster.listen-addresses=https://127.0.0.1:0", "kv.cluster.tls.bundle=members",
					"kv.cluster.tls.min-version=TLS1.3", "kv.server.listen.enabled=" + listening)
			.run((context) -> {
				KvServer server = context.getBean(KvServer.class);
				assertThat(server.options().port().tls()).isNull();
				int port = ((InetSocketAddress) server.peerAddresses().get(0)).getPort();
				SSLSession session = connect(port);
				assertThat(session.getPeerCertificates()[0]).isEqualTo(member.getCertificate());
				assertThat(session.getProtocol()).isEqualTo("TLSv1.3");
				X509Bundle next = this.certificates.issue("CN=next");
				context.getBean(SslBundleRegistry.class).updateBundle("members", bundle(next));
				assertThat(connect(port).getPeerCertificates()[0]).isEqualTo(next.getCertificate());
			});
	}

	private SSLSession connect(int port) throws Exception {
		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init(null, new TrustManager[] { this.certificates.trust() }, null);
		HttpResponse<String> response = HttpClient.newBuilder()
			.version(HttpClient.Version.HTTP_1_1)
			.sslContext(tls)
			.build()
			.send(HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/version")).build(),
					HttpResponse.BodyHandlers.ofString());
		assertThat(response.body()).contains("etcdserver");
		return response.sslSession().orElseThrow();
	}

	private SslBundle bundle(X509Bundle member) {
		return SslBundle.of(new PemSslStoreBundle(
				PemSslStoreDetails.forCertificate(member.getCertificatePathPEM())
					.withPrivateKey(member.getPrivateKeyPEM()),
				PemSslStoreDetails.forCertificate(this.certificates.authorityPem())));
	}

}
