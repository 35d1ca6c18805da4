package dev.kvserver.client;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

import dev.kvserver.api.internal.tls.ServerTrustManager;
import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.tls.TlsMaterial;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class ServerTrustManagerTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@ParameterizedTest
	@CsvSource({ "stack_etcd_1,stack_etcd_1,true,true", "Stack_Etcd_1.,stack_etcd_1,true,true",
			"etcd_1.example.org,*.example.org,true,true", "stack_etcd_1:2379,stack_etcd_1,true,true",
			"etcd.example.org.,etcd.example.org,true,true", "etcd,etcd,true,true",
			"stack_etcd_1,stack_etcd_2,true,false", "a.etcd_1.example.org,*.example.org,true,false",
			"stack_etcd_1,stack_etcd_1,false,false", "etcd,other,true,false" })
	void serverNeedsATrustedCertificateForItsHost(String host, String name, boolean trusted, boolean accepted)
			throws Exception {
		TlsMaterial server = certificate("server", name);
		TrustManagerFactory trust = requireNonNull((trusted ? server : certificate("other", name)).trust());
		assertThat(connects(host, server, ServerTrustManager.of(trust.getTrustManagers()))).isEqualTo(accepted);
	}

	/** Creates a certificate that is its own authority. */
	private TlsMaterial certificate(String owner, String name) {
		Path files = this.directory.resolve(owner);
		new SelfSigned(files, Set.of(name)).load();
		return new PemFiles(files.resolve("cert.pem"), files.resolve("key.pem"), files.resolve("cert.pem")).load();
	}

	private static boolean connects(String host, TlsMaterial server, TrustManager[] trust) throws Exception {
		SSLContext context = SSLContext.getInstance("TLS");
		context.init(server.keys().getKeyManagers(), trust, null);
		InetAddress loopback = InetAddress.getLoopbackAddress();
		try (ServerSocket port = context.getServerSocketFactory().createServerSocket(0, 1, loopback);
				Socket plain = new Socket(loopback, port.getLocalPort());
				Socket accepted = port.accept();
				SSLSocket secure = (SSLSocket) context.getSocketFactory()
					.createSocket(plain, host, port.getLocalPort(), true)) {
			CompletableFuture<?> unused = CompletableFuture.runAsync(((SSLSocket) accepted)::getSession);
			SSLParameters parameters = secure.getSSLParameters();
			parameters.setEndpointIdentificationAlgorithm("HTTPS");
			secure.setSSLParameters(parameters);
			secure.startHandshake();
			return true;
		}
		catch (SSLHandshakeException ex) {
			return false;
		}
	}

}
