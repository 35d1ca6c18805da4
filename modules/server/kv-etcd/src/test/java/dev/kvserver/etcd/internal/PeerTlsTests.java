package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509KeyManager;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.tls.MemberTls;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.tls.TlsOptions;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

/** The flags for certificates of members. */
@Tag("integration")
class PeerTlsTests {

	private final FlagValues flags = new FlagValues();

	@TempDir
	private Path directory;

	@BeforeEach
	void setFlags() throws FlagException {
		this.flags.set(EtcdFlag.DATA_DIR, this.directory.resolve("data").toString());
		this.flags.set(EtcdFlag.LISTEN_CLIENT_URLS, "http://127.0.0.1:0");
		this.flags.set(EtcdFlag.LISTEN_PEER_URLS, "https://127.0.0.1:0");
		this.flags.set(EtcdFlag.PEER_CERT_FILE, certificate("server", "localhost", "cert.pem"));
		this.flags.set(EtcdFlag.PEER_KEY_FILE, certificate("server", "localhost", "key.pem"));
		this.flags.set(EtcdFlag.LOG_OUTPUTS, this.directory.resolve("log").toString());
		LogOutputs.configure(this.flags);
	}

	/** Creates a certificate for a host unless it exists, and returns a file of it. */
	private String certificate(String name, String host, String file) {
		new SelfSigned(this.directory.resolve(name), Set.of(host)).load();
		return this.directory.resolve(name).resolve(file).toString();
	}

	@Test
	void anotherCertificateIsUsedForConnectionsToMembers() throws FlagException {
		this.flags.set(EtcdFlag.PEER_CLIENT_CERT_FILE, certificate("client", "localhost", "cert.pem"));
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> TlsFlags.ofPeers(this.flags, this.directory))
			.withMessageStartingWith(
					"ClientKeyFile and ClientCertFile must both be present or both absent: key: , cert: ");
		this.flags.set(EtcdFlag.PEER_CLIENT_KEY_FILE, certificate("client", "localhost", "key.pem"));
		TlsOptions tls = requireNonNull(TlsFlags.ofPeers(this.flags, this.directory));
		assertThat(serial(tls.source().load().clientKeys().getKeyManagers())).isEqualTo(serialOf("client"));
		assertThat(serial(tls.source().load().keys().getKeyManagers())).isEqualTo(serialOf("server"));
	}

	@Test
	void memberThatListensWithoutTlsHasItsCertificateForConnectionsToMembers() throws Exception {
		this.flags.set(EtcdFlag.LISTEN_PEER_URLS, "http://127.0.0.1:0");
		// The port could not use this without a CA.
		this.flags.set(EtcdFlag.PEER_CLIENT_CERT_AUTH, "true");

		TlsOptions tls = requireNonNull(TlsFlags.ofPeers(this.flags, this.directory));
		assertThat(serial(tls.source().load().clientKeys().getKeyManagers())).isEqualTo(serialOf("server"));
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			int port = ((InetSocketAddress) server.peerAddresses().get(0)).getPort();
			assertThat(request(HttpClient.newHttpClient(), URI.create("http://127.0.0.1:" + port + "/version")))
				.isEqualTo(200);
		}
	}

	@Test
	void memberWithoutACertificateVerifiesOthersWithItsAuthorities() throws Exception {
		FlagValues plain = new FlagValues();
		plain.set(EtcdFlag.PEER_TRUSTED_CA_FILE, certificate("server", "localhost", "cert.pem"));
		SSLContext tls = MemberTls.context(TlsFlags.ofPeers(plain, this.directory));

		try (KvServer other = new ServerProcess(this.flags, Map.of()).start()) {
			int port = ((InetSocketAddress) other.peerAddresses().get(0)).getPort();
			assertThat(request(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build(),
					URI.create("https://localhost:" + port + "/version")))
				.isEqualTo(200);
		}
	}

	@Test
	void peerPortThatAcceptsAnyoneFromOtherMachinesCausesAWarning() throws Exception {
		Path log = this.directory.resolve("log");
		new ServerProcess(this.flags, Map.of()).start().close();
		assertThat(log).content().doesNotContain("anyone who can connect");

		this.flags.set(EtcdFlag.LISTEN_PEER_URLS, "https://0.0.0.0:0");
		new ServerProcess(this.flags, Map.of()).start().close();
		assertThat(log).content().contains("anyone who can connect to the peer port");
	}

	private Object serialOf(String name) {
		return serial(new SelfSigned(this.directory.resolve(name), Set.of("localhost")).load().keys().getKeyManagers());
	}

	private static Object serial(KeyManager... managers) {
		X509KeyManager keys = (X509KeyManager) managers[0];
		return keys.getCertificateChain(keys.getServerAliases("EC", null)[0])[0].getSerialNumber();
	}

	@Test
	void certificateOfAMemberMustBeForItsAddress() throws Exception {
		String authority = certificate("other", "10.0.0.1", "cert.pem");
		this.flags.set(EtcdFlag.PEER_TRUSTED_CA_FILE, authority);
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			assertThatIOException().isThrownBy(() -> connect(server, "other"));
		}
		this.flags.set(EtcdFlag.PEER_SKIP_CLIENT_SAN_VERIFICATION, "true");
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			assertThat(connect(server, "other")).isEqualTo(200);
		}
	}

	@Test
	void hostNamesInTheCertificateOfAMemberAreLookedUp() throws Exception {
		this.flags.set(EtcdFlag.PEER_TRUSTED_CA_FILE, certificate("other", "localhost", "cert.pem"));
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			assertThat(connect(server, "other")).isEqualTo(200);
		}
	}

	/** Connects to the peer port with a certificate, and returns the status. */
	private int connect(KvServer server, String name) throws Exception {
		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init(new SelfSigned(this.directory.resolve(name), Set.of("localhost")).load().keys().getKeyManagers(),
				InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
		int port = ((InetSocketAddress) server.peerAddresses().get(0)).getPort();
		return request(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build(),
				URI.create("https://localhost:" + port + "/version"));
	}

	private static int request(HttpClient client, URI uri) throws IOException, InterruptedException {
		return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding()).statusCode();
	}

}
