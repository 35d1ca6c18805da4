package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;
import io.grpc.TlsChannelCredentials;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Members with the host names of Docker Compose, in a JVM that resolves them with a file.
 */
@Tag("more-integration")
class UnderscoreHostsTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	/** A member without a certificate trusts the authorities of the JVM. */
	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void memberJoinsAndServesAClientWithTls(boolean certificate, @TempDir Path directory) throws Exception {
		Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost stack_etcd_1 stack_etcd_2\n");
		ChildProcess.java(UnderscoreHostsTests.class, "-XX:TieredStopAtLevel=1", "-Djdk.net.hosts.file=" + hosts)
			.arguments(directory.toString(), String.valueOf(certificate))
			.run()
			.expect(0);
	}

	/** Exits with 0 if a client of the second member reads what the first one had. */
	public static void main(String[] arguments) throws Exception {
		Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
			thread.getThreadGroup().uncaughtException(thread, failure);
			Runtime.getRuntime().halt(1);
		});
		Path directory = Path.of(arguments[0]);
		new SelfSigned(directory, Set.of("stack_etcd_1", "stack_etcd_2")).load();
		FlagValues first = flags(directory, "stack_etcd_1");
		FlagValues second = flags(directory, "stack_etcd_2");
		if (Boolean.parseBoolean(arguments[1])) {
			first.set(EtcdFlag.PEER_TRUSTED_CA_FILE, first.text(EtcdFlag.PEER_CERT_FILE));
			second.set(EtcdFlag.PEER_TRUSTED_CA_FILE, first.text(EtcdFlag.PEER_CERT_FILE));
		}
		else {
			trustInJvm(directory);
			second = MemberFlags.of(directory, "stack_etcd_2", Ports.reserve());
		}
		KvServer existing = new ServerProcess(first, Map.of()).start();
		existing.store().put("key", ByteString.copyFromUtf8("value"), TIMEOUT);
		HttpRequest add = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + existing.port() + "/v3/cluster/member/add"))
			.POST(BodyPublishers.ofString("{\"peerURLs\":[\"" + url(second) + "\"]}"))
			.build();
		assertThat(HttpClient.newHttpClient().send(add, BodyHandlers.discarding()).statusCode()).isEqualTo(200);

		second.set(EtcdFlag.INITIAL_CLUSTER, "stack_etcd_1=" + url(first) + ",stack_etcd_2=" + url(second) + ",");
		second.set(EtcdFlag.INITIAL_CLUSTER_STATE, "existing");
		second.set(EtcdFlag.LISTEN_CLIENT_URLS, "https://127.0.0.1:" + Ports.reserve());
		second.set(EtcdFlag.CERT_FILE, first.text(EtcdFlag.PEER_CERT_FILE));
		second.set(EtcdFlag.KEY_FILE, first.text(EtcdFlag.PEER_KEY_FILE));
		ServerProcess joining = new ServerProcess(second, Map.of());
		KvServer joined = joining.start();
		joining.awaitReady(joined);
		GrpcKvStore client = GrpcKvStore.builder(List.of("https://stack_etcd_2:" + joined.port()))
			.credentials(
					TlsChannelCredentials.newBuilder().trustManager(directory.resolve("cert.pem").toFile()).build())
			.requestTimeout(TIMEOUT)
			.build();
		assertThat(client.get("key", TIMEOUT)).asString().contains("value");
		Runtime.getRuntime().halt(0);
	}

	private static void trustInJvm(Path directory) throws IOException, GeneralSecurityException {
		KeyStore authorities = KeyStore.getInstance("JKS");
		authorities.load(null, null);
		Path file = directory.resolve("authorities");
		try (InputStream in = Files.newInputStream(directory.resolve("cert.pem"));
				OutputStream out = Files.newOutputStream(file)) {
			authorities.setCertificateEntry("members", CertificateFactory.getInstance("X.509").generateCertificate(in));
			authorities.store(out, new char[0]);
		}
		System.setProperty("javax.net.ssl.trustStore", file.toString());
	}

	private static FlagValues flags(Path directory, String host) throws FlagException, IOException {
		int port = Ports.reserve();
		FlagValues flags = MemberFlags.of(directory, host, port);
		flags.set(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, "https://" + host + ":" + port);
		flags.set(EtcdFlag.LISTEN_PEER_URLS, "https://127.0.0.1:" + port);
		flags.set(EtcdFlag.PEER_CERT_FILE, directory.resolve("cert.pem").toString());
		flags.set(EtcdFlag.PEER_KEY_FILE, directory.resolve("key.pem").toString());
		return flags;
	}

	private static String url(FlagValues flags) {
		return flags.urls(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS).get(0).text();
	}

}
