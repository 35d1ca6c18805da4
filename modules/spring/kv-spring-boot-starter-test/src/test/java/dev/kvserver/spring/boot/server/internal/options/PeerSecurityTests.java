package dev.kvserver.spring.boot.server.internal.options;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;

import javax.net.SocketFactory;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.internal.shared.tls.MemberTls;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.testing.Certificates;
import io.netty.pkitesting.X509Bundle;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests who is accepted at the port for other members, and when an application starts.
 */
@ExtendWith(OutputCaptureExtension.class)
class PeerSecurityTests {

	private static final String SECRET = "0123456789abcdef0123456789abcdef";

	private static final Certificates CERTIFICATES = new Certificates();

	private static final X509Bundle MEMBER = CERTIFICATES.issue("CN=member");

	private final ApplicationContextRunner bundles = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
		.withPropertyValues("spring.ssl.bundle.pem.kv.keystore.certificate=" + MEMBER.getCertificatePathPEM(),
				"spring.ssl.bundle.pem.kv.keystore.private-key=" + MEMBER.getPrivateKeyPEM(),
				"spring.ssl.bundle.pem.kv.truststore.certificate=" + CERTIFICATES.authorityPem(),
				"spring.ssl.bundle.pem.trustless.keystore.certificate=" + MEMBER.getCertificatePathPEM(),
				"spring.ssl.bundle.pem.trustless.keystore.private-key=" + MEMBER.getPrivateKeyPEM());

	private final ApplicationContextRunner server = this.bundles
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class))
		.withPropertyValues("kv.cluster.listen-addresses=127.0.0.1:0");

	@Test
	void trustStoreMakesCertificatesMandatory(CapturedOutput output) {
		this.server.withPropertyValues("kv.cluster.tls.bundle=kv").run((context) -> {
			assertThat(isAccepted(context, sockets(MEMBER))).isTrue();
			assertThat(isAccepted(context, sockets(null))).isFalse();
			assertThat(output).contains("listens for other members on 127.0.0.1:" + port(context) + " (mutual tls)");
		});
	}

	@ParameterizedTest
	@CsvSource({ "true", "false" })
	void certificateMustBeForTheAddressOfTheMember(boolean skipped) {
		this.server
			.withPropertyValues("kv.cluster.tls.bundle=kv", "kv.cluster.tls.skip-client-san-verification=" + skipped)
			.run((context) -> assertThat(isAccepted(context, sockets(CERTIFICATES.issueFor("CN=member", "192.0.2.1"))))
				.isEqualTo(skipped));
	}

	@Test
	void clientOfASharedAuthorityIsNotAcceptedAsAMember() {
		this.server
			.withPropertyValues("kv.server.tls.bundle=kv", "kv.cluster.tls.bundle=kv",
					"kv.cluster.tls.allowed-common-names=member")
			.run((context) -> {
				assertThat(isAccepted(context, sockets(MEMBER))).isTrue();
				assertThat(isAccepted(context, sockets(CERTIFICATES.issue("CN=client")))).isFalse();
			});
	}

	@Test
	@Tag("integration")
	void secretProtectsAnHttpAddress(CapturedOutput output) {
		this.server.withPropertyValues("kv.cluster.listen-addresses=http://127.0.0.1:0", "kv.cluster.secret=" + SECRET)
			.run((context) -> {
				TlsOptions member = ClusterSecret.of(SECRET).options(false);
				assertThat(isAccepted(context, MemberTls.context(member).getSocketFactory())).isTrue();
				assertThat(isAccepted(context, SocketFactory.getDefault())).isFalse();
				assertThat(output).contains("(mutual tls by secret)").doesNotContain(SECRET);
			});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			auth.enabled=true auth.users.root.password=p auth.bcrypt-cost=4 | kv.server.auth.enabled
			tls.bundle=kv tls.client-auth=require | kv.server.tls.client-auth
			interceptors.read-only=true | read-only
			interceptors.deny.methods=etcdserverpb.KV/Put | deny
			""")
	@Tag("integration")
	void restrictedClientsRequireAProtectedPortOnLoopback(String properties, String name) {
		ApplicationContextRunner restricted = listening()
			.withPropertyValues(("kv.server." + properties.replace(" ", " kv.server.")).split(" ", -1));
		restricted.run((context) -> assertThat(context).getFailure()
			.rootCause()
			.hasMessageContainingAll("'" + name + "'", "Set 'kv.cluster.secret'"));
		restricted.withPropertyValues("kv.cluster.secret=" + SECRET)
			.run((context) -> assertThat(isAccepted(context, SocketFactory.getDefault())).isFalse());
	}

	@ParameterizedTest
	@CsvSource({ "insecure=false, false", "insecure=true, true", "secret=" + SECRET + ", true" })
	@Tag("integration")
	void clientOnlyEnablesAuthWithAProtectedPort(String property, boolean enabled, CapturedOutput output) {
		listening().withPropertyValues("kv.cluster." + property, "kv.server.auth.bcrypt-cost=4").run((context) -> {
			auth(context, "user/add", "{'name':'root','password':'p'}");
			auth(context, "user/grant", "{'user':'root','role':'root'}");
			assertThat(auth(context, "enable", "{}")).contains(enabled ? "header" : "invalid auth management");
			assertThat(output.getAll().contains("Give all members a secret")).isNotEqualTo(enabled);
		});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
			cluster.listen-addresses=*:2380 | on *:2380 can read and change
			cluster.members=default=http://192.0.2.1:1,b=http://b:1 | 'kv.cluster.insecure=true'
			cluster.listen-addresses=*:2380 server.tls.bundle=kv server.tls.client-auth=require | 'kv.cluster.secret'
			cluster.listen-addresses=*:2380 cluster.tls.auto=true | with a trust store
			cluster.listen-addresses=*:2380 cluster.tls.bundle=trustless | with a trust store
			cluster.listen-addresses=http://*:2380 cluster.tls.bundle=kv | 'https'
			cluster.listen-addresses=*:2380 cluster.tls.bundle=kv cluster.tls.plaintext-on-same-port=true | 'plaintext
			cluster.tls.bundle=kv server.tls.bundle=kv | 'kv.cluster.tls.allowed-common-names'
			cluster.secret=0123456789 | 'kv.cluster.secret' is too weak
			cluster.secret=abababababababababababababababababab | different characters
			cluster.secret=${THE_SECRET_OF_THE_CLUSTER_THAT_IS_NOT_SET} | placeholder
			cluster.secret=SECRET1 cluster.previous-secret=short | 'kv.cluster.previous-secret' is too weak
			cluster.previous-secret=SECRET1 | without 'kv.cluster.secret'
			cluster.secret=SECRET1 cluster.tls.bundle=kv | Remove one of them
			""")
	void unsafePropertiesAreRefused(String properties, String message) {
		with(properties,
				(context) -> assertThatExceptionOfType(InvalidPropertiesException.class)
					.isThrownBy(() -> options(context))
					.withMessageContaining(message)
					.withMessageNotContaining(SECRET));
	}

	/** Whoever responds at an http URL without TLS could send requests. */
	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			cluster.secret=SECRET1 | https://b:1
			cluster.secret=SECRET1 cluster.previous-secret=SECRET1 | https://b:1
			cluster.tls.bundle=kv | https://b:1
			cluster.insecure=true | http://b:1
			cluster.insecure=true cluster.tls.bundle=kv | http://b:1
			cluster.insecure=true cluster.secret=SECRET1 | https://b:1 http://b:1
			""")
	void onlyInsecureMembersConnectWithoutTls(String properties, String urls) {
		with(properties + " cluster.listen-addresses=*:2380",
				(context) -> assertThat(TlsOptions.urlsOfMember(options(context).tls(), "http://b:1"))
					.containsExactly(urls.split(" ", -1)));
	}

	@ParameterizedTest
	@CsvSource({ "127.0.0.1, 127.0.0.1", "127.1.2.3, 127.1.2.3", "localhost, 127.0.0.1", "192.0.2.1, 192.0.2.1",
			"[::1], ::1" })
	void memberListensAtTheAddressOfItsUrl(String host, String address) {
		assertThat(PeerAddresses.of(List.of("http://" + host + ":1"), List.of())).extracting(PortAddress::address)
			.containsExactly(new InetSocketAddress(address, 1));
	}

	private ApplicationContextRunner listening() {
		return this.server.withConfiguration(AutoConfigurations.of(KvClientPortAutoConfiguration.class))
			.withPropertyValues("kv.server.listen.addresses=127.0.0.1:0");
	}

	private static String auth(ApplicationContext context, String method, String json) throws Exception {
		URI uri = URI.create("http://127.0.0.1:" + context.getBean(KvServer.class).port() + "/v3/auth/" + method);
		HttpRequest request = HttpRequest.newBuilder(uri)
			.POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
			.build();
		return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
	}

	private void with(String properties, ContextConsumer<ApplicationContext> test) {
		this.bundles
			.withPropertyValues(("kv." + properties.replace("SECRET1", SECRET).replace(" ", " kv.")).split(" ", -1))
			.withPropertyValues("kv.server.store.data-dir=unused")
			.run(test);
	}

	/** The options of the port, which is not opened. */
	private static PortOptions options(ApplicationContext context) {
		Binder binder = Binder.get(context.getEnvironment());
		KvServerProperties server = KvBindHandler.bindOrCreate(binder, "kv.server", KvServerProperties.class);
		return ServerOptionsMapper
			.builder(server, KvBindHandler.bindOrCreate(binder, "kv.cluster", KvClusterProperties.class), "default",
					context.getBean(SslBundles.class), server.getStore().options(), KeepaliveOptions.DEFAULTS)
			.build()
			.cluster()
			.port();
	}

	private static SocketFactory sockets(@Nullable X509Bundle own) throws Exception {
		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init((own != null) ? own.toKeyManagerFactory().getKeyManagers() : new KeyManager[0],
				new TrustManager[] { CERTIFICATES.trust() }, null);
		return tls.getSocketFactory();
	}

	private static int port(ApplicationContext context) {
		return ((InetSocketAddress) context.getBean(KvServer.class).peerAddresses().get(0)).getPort();
	}

	private static boolean isAccepted(ApplicationContext context, SocketFactory sockets) {
		try (Socket socket = sockets.createSocket("127.0.0.1", port(context))) {
			socket.getOutputStream()
				.write("GET /version HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
			return socket.getInputStream().read() == 'H';
		}
		catch (IOException ex) {
			return false;
		}
	}

}
