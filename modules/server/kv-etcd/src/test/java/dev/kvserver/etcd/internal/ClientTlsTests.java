package dev.kvserver.etcd.internal;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;

import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserListRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsProvider;
import dev.kvserver.testing.Certificates;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.SavedFiles;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

/** The flags for TLS of clients. The client has a certificate with the name root. */
@Tag("integration")
class ClientTlsTests {

	private static final String ROOT = "{\"name\":\"root\",\"password\":\"secret\"}";

	private final Certificates certificates = new Certificates();

	private X509Bundle client = this.certificates.issue("CN=root");

	private final FlagValues flags = new FlagValues();

	@TempDir
	private Path directory;

	@BeforeEach
	void setFlags() throws Exception {
		X509Bundle server = this.certificates.issue("CN=server");
		this.flags.set(EtcdFlag.DATA_DIR, this.directory.resolve("data").toString());
		this.flags.set(EtcdFlag.LISTEN_CLIENT_URLS, "https://127.0.0.1:0");
		this.flags.set(EtcdFlag.LISTEN_PEER_URLS, "http://127.0.0.1:0");
		this.flags.set(EtcdFlag.CERT_FILE, write("cert.pem", server.getCertificatePEM()));
		this.flags.set(EtcdFlag.KEY_FILE, write("key.pem", server.getPrivateKeyPEM()));
		this.flags.set(EtcdFlag.TRUSTED_CA_FILE, write("ca.pem", this.certificates.authorityPem()));
		this.flags.set(EtcdFlag.BCRYPT_COST, "4");
		this.flags.set(EtcdFlag.LOG_OUTPUTS, this.directory.resolve("log").toString());
		LogOutputs.configure(this.flags);
	}

	private String write(String name, String text) throws Exception {
		return Files.writeString(this.directory.resolve(name), text).toString();
	}

	@Test
	void certificateOnlyAdmitsTheConnectionWithoutClientCertAuth() throws Exception {
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			enableAuth(server);
			assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> countUsers(server))
				.withMessageContaining("user name is empty");
			for (HttpClient.Version version : HttpClient.Version.values()) {
				assertThat(post(server, version, "user/list", "{}")).contains("user name is empty");
				assertThat(post(server, version, "authenticate", ROOT)).contains("\"token\"");
			}
		}
	}

	@Test
	void certificateNamesTheUserWithClientCertAuth() throws Exception {
		this.flags.set(EtcdFlag.CLIENT_CERT_AUTH, "true");
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			enableAuth(server);
			assertThat(countUsers(server)).isOne();
			for (HttpClient.Version version : HttpClient.Version.values()) {
				assertThat(post(server, version, "authenticate", ROOT)).startsWith("CommonName of client");
			}
		}
	}

	@Test
	void disabledCipherSuitesAreLeftOutUnlessNoneRemains() throws Exception {
		this.flags.set(EtcdFlag.TLS_MAX_VERSION, "TLS1.2");
		this.flags.set(EtcdFlag.CIPHER_SUITES, "TLS_RSA_WITH_3DES_EDE_CBC_SHA");
		assertThatExceptionOfType(FatalException.class)
			.isThrownBy(() -> new ServerProcess(this.flags, Map.of()).start());
		this.flags.set(EtcdFlag.CIPHER_SUITES, "TLS_RSA_WITH_3DES_EDE_CBC_SHA,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			assertThat(countUsers(server)).isZero();
		}
	}

	@ParameterizedTest
	@CsvSource({ "ecp256, TLS1.2", "ecp256, TLS1.3", "rsa2048, TLS1.2", "rsa2048, TLS1.3", "ed25519, TLS1.2",
			"ed25519, TLS1.3" })
	void eachKindOfKeyWorksWithoutClientCertificates(CertificateBuilder.Algorithm algorithm, String version)
			throws Exception {
		X509Bundle own = this.certificates.issue("CN=server",
				(builder) -> builder.algorithm(algorithm).addSanDnsName("localhost"));
		this.flags.set(EtcdFlag.CERT_FILE, write("cert.pem", own.getCertificatePEM()));
		this.flags.set(EtcdFlag.KEY_FILE, write("key.pem", own.getPrivateKeyPEM()));
		this.flags.set(EtcdFlag.TRUSTED_CA_FILE, "");
		this.flags.set(EtcdFlag.TLS_MIN_VERSION, version);
		this.flags.set(EtcdFlag.TLS_MAX_VERSION, version);
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			for (HttpClient.Version http : HttpClient.Version.values()) {
				assertThat(post(server, http, "user/list", "{}")).contains("\"header\"");
			}
		}
	}

	@Test
	void protocolThatTheJdkForbidsIsRefused() throws Exception {
		int port = Ports.reserve();
		String url = "https://127.0.0.1:" + port;
		String policy = write("java.security", "jdk.tls.disabledAlgorithms=TLSv1.2");
		try (ChildProcess process = ChildProcess.java(Main.class, "-Djava.security.properties=" + policy)
			.arguments("--data-dir=" + this.flags.text(EtcdFlag.DATA_DIR), "--listen-peer-urls=http://127.0.0.1:0",
					"--listen-client-urls=" + url, "--advertise-client-urls=" + url,
					"--cert-file=" + this.flags.text(EtcdFlag.CERT_FILE),
					"--key-file=" + this.flags.text(EtcdFlag.KEY_FILE))
			.start()) {
			process.awaitOutput("ready to serve client requests");
			assertThat(handshake(port, "TLSv1.3")).isEqualTo("TLSv1.3");
			assertThatIOException().isThrownBy(() -> handshake(port, "TLSv1.2"));
		}
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	void boringSslIsOnlyUsedOnRequest() throws Exception {
		this.flags.set(EtcdFlag.TRUSTED_CA_FILE, "");
		assertThat(TlsFlags.ofClients(this.flags, null)).extracting(TlsOptions::provider).isEqualTo(TlsProvider.JDK);
		this.flags.set(EtcdFlag.TLS_PROVIDER, "openssl");
		assertThat(TlsFlags.ofClients(this.flags, null)).extracting(TlsOptions::provider)
			.isEqualTo(TlsProvider.OPENSSL);
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			assertThat(handshake(server.port(), "TLSv1.2")).isEqualTo("TLSv1.2");
		}
	}

	@Test
	void unknownProviderIsRejected() throws Exception {
		this.flags.set(EtcdFlag.TLS_PROVIDER, "boringssl");
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> FlagChecks.check(this.flags, true))
			.withMessageContaining("jdk, openssl");
	}

	@Test
	void clientCertificateNeedsNoKeyUsageForSignatures() throws Exception {
		this.client = this.certificates.issue("CN=root",
				(builder) -> builder.setKeyUsage(true, CertificateBuilder.KeyUsage.keyEncipherment));
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			assertThat(post(server, HttpClient.Version.HTTP_2, "user/list", "{}")).contains("\"header\"");
		}
	}

	private String handshake(int port, String protocol) throws Exception {
		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init(null, new TrustManager[] { this.certificates.trust() }, null);
		try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port)) {
			socket.setEnabledProtocols(new String[] { protocol });
			socket.startHandshake();
			return socket.getSession().getProtocol();
		}
	}

	private void enableAuth(KvServer server) throws Exception {
		HttpClient.Version version = HttpClient.Version.HTTP_1_1;
		post(server, version, "user/add", ROOT);
		post(server, version, "role/add", "{\"name\":\"root\"}");
		post(server, version, "user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
		assertThat(post(server, version, "enable", "{}")).contains("\"header\"");
	}

	@Test
	void javaClientReadsACaFileWithAByteOrderMark() throws Exception {
		this.flags.set(EtcdFlag.TRUSTED_CA_FILE, "");
		try (KvServer server = new ServerProcess(this.flags, Map.of()).start()) {
			for (Charset encoding : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
				byte[] authority = (SavedFiles.MARK + this.certificates.authorityPem()).getBytes(encoding);
				try (GrpcKvStore store = GrpcKvStore.builder(List.of("https://localhost:" + server.port()))
					.credentials(TlsChannelCredentials.newBuilder()
						.trustManager(new ByteArrayInputStream(authority))
						.build())
					.requestTimeout(Duration.ofMinutes(1))
					.build()) {
					assertThat(store.get("missing", Duration.ofMinutes(1))).isNull();
				}
			}
		}
	}

	private String post(KvServer server, HttpClient.Version version, String method, String json) throws Exception {
		SSLContext tls = SSLContext.getInstance("TLS");
		tls.init(this.client.toKeyManagerFactory().getKeyManagers(), new TrustManager[] { this.certificates.trust() },
				null);
		URI uri = URI.create("https://localhost:" + server.port() + "/v3/auth/" + method);
		HttpRequest request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(json)).build();
		HttpClient http = HttpClient.newBuilder().version(version).sslContext(tls).build();
		return http.send(request, BodyHandlers.ofString()).body();
	}

	private int countUsers(KvServer server) throws Exception {
		ChannelCredentials tls = TlsChannelCredentials.newBuilder()
			.keyManager(this.client.toKeyManagerFactory().getKeyManagers())
			.trustManager(this.certificates.trust())
			.build();
		ManagedChannel channel = Grpc.newChannelBuilderForAddress("localhost", server.port(), tls).build();
		try {
			return AuthGrpc.newBlockingStub(channel).userList(AuthUserListRequest.getDefaultInstance()).getUsersCount();
		}
		finally {
			channel.shutdownNow();
		}
	}

}
