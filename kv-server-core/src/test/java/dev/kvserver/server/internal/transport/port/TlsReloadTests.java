package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLSocket;

import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.tls.PemFiles;
import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.ServerTls;
import dev.kvserver.server.tls.TlsMaterial;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsProvider;
import dev.kvserver.testing.Certificates;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Keys and certificates that change while the port is open.
 */
@ExtendWith(PortLeakCheck.class)
class TlsReloadTests {

	private final Certificates certificates = new Certificates();

	private final X509Bundle first = this.certificates.server();

	private final X509Bundle second = this.certificates.server();

	private final X509Bundle own = this.certificates.client("own");

	private volatile TlsMaterial material = ServerTls.material(this.certificates, this.first);

	private final OpenPort server = new OpenPort((options) -> options
		.tls(TlsOptions.builder(() -> this.material).clientAuth(ClientAuthentication.REQUIRE).build()));

	private final TlsClient client = new TlsClient(this.certificates.authority(), this.own);

	@AfterEach
	void close() {
		this.server.close();
	}

	private BigInteger shown() throws IOException {
		return shown(this.server);
	}

	private BigInteger shown(OpenPort server) throws IOException {
		// A new client each time, since the same one would resume its session.
		try (SSLSocket socket = new TlsClient(this.certificates.authority(), this.own).connect(server.port.port())) {
			return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
		}
	}

	@Test
	void newConnectionsGetTheNewCertificateAndOldOnesStayOpen() throws Exception {
		ManagedChannel channel = this.server.channel(this.client);
		StreamObserver<byte[]> requests = ClientCalls
			.asyncBidiStreamingCall(channel.newCall(TestServices.WATCH, CallOptions.DEFAULT), TestServices.ignoring());
		StreamObserver<byte[]> watch = Objects.requireNonNull(this.server.services.watches.poll(60, TimeUnit.SECONDS));
		try (RawConnection http = new RawConnection(this.client.connect(this.server.port.port()))) {
			assertThat(shown()).isEqualTo(this.first.getCertificate().getSerialNumber());
			this.material = ServerTls.material(this.certificates, this.second);
			assertThat(shown()).isEqualTo(this.first.getCertificate().getSerialNumber());
			this.server.port.reloadTls();
			assertThat(shown()).isEqualTo(this.second.getCertificate().getSerialNumber());
			assertThat(http.send("GET /version HTTP/1.1\r\nHost: x\r\n\r\n").readResponse().status()).isEqualTo(200);
		}
		watch.onNext(new byte[] { 1 });
		requests.onNext(new byte[] { 2 });
		assertThat(this.server.services.openWatches).hasValue(1);
		ClientCalls.blockingUnaryCall(channel, TestServices.ECHO, CallOptions.DEFAULT, new byte[0]);
		assertThat(this.server.port.openConnections()).isPositive();
	}

	@Test
	void trustedAuthoritiesAreReloaded() throws IOException {
		Certificates others = new Certificates();
		TlsClient other = new TlsClient(this.certificates.authority(), others.client("other"));
		assertThat(other.ask(this.server.port.port())).isEmpty();
		assertThat(this.client.ask(this.server.port.port())).isNotEmpty();
		this.material = TlsMaterial.of(ServerTls.material(this.certificates, this.second).keys(),
				others.authority().toTrustManagerFactory());
		this.server.port.reloadTls();
		assertThat(other.ask(this.server.port.port())).isNotEmpty();
		assertThat(this.client.ask(this.server.port.port())).as("with an earlier session").isEmpty();
	}

	@Test
	void aFailedReloadChangesNothing() throws IOException {
		this.material = TlsMaterial.of(ServerTls.material(this.certificates, this.second).keys(), null);
		assertThatExceptionOfType(TlsException.class).isThrownBy(this.server.port::reloadTls)
			.withMessageContaining("no trusted CA certificates");
		assertThat(shown()).isEqualTo(this.first.getCertificate().getSerialNumber());
	}

	/** As in etcd, without a reload. */
	@ParameterizedTest
	@EnumSource
	void renewedFilesAreUsedFromTheNextHandshakeOn(TlsProvider provider, @TempDir Path directory) throws IOException {
		Path certificate = directory.resolve("cert.pem");
		Path key = directory.resolve("key.pem");
		Files.writeString(certificate, this.first.getCertificatePathPEM());
		Files.writeString(key, this.first.getPrivateKeyPEM());
		PemFiles files = new PemFiles(certificate, key, null);
		try (OpenPort renewed = new OpenPort(
				(options) -> options.tls(TlsOptions.builder(files).provider(provider).build()))) {
			assertThat(shown(renewed)).isEqualTo(this.first.getCertificate().getSerialNumber());
			Files.writeString(certificate, this.second.getCertificatePathPEM());
			assertThat(shown(renewed)).as("the key does not match yet")
				.isEqualTo(this.first.getCertificate().getSerialNumber());
			Files.writeString(key, this.second.getPrivateKeyPEM());
			assertThat(shown(renewed)).isEqualTo(this.second.getCertificate().getSerialNumber());
			Files.delete(key);
			assertThat(shown(renewed)).isEqualTo(this.second.getCertificate().getSerialNumber());
		}
	}

	/** Such as too many open files. */
	@Test
	void renewedFilesAreReadAgainAfterAnIoError(@TempDir Path directory) throws IOException {
		Path certificate = Files.writeString(directory.resolve("cert.pem"), this.first.getCertificatePathPEM());
		Path key = Files.writeString(directory.resolve("key.pem"), this.first.getPrivateKeyPEM());
		PemFiles files = new PemFiles(certificate, key, null);
		try (OpenPort renewed = new OpenPort((options) -> options.tls(TlsOptions.builder(files).build()))) {
			Files.writeString(certificate, this.second.getCertificatePathPEM());
			byte[] content = this.second.getPrivateKeyPEM().getBytes(StandardCharsets.US_ASCII);
			byte[] unreadable = new byte[content.length];
			Arrays.fill(unreadable, (byte) -1);
			FileTime time = FileTime.fromMillis(1_000);
			Files.setLastModifiedTime(Files.write(key, unreadable), time);
			assertThat(shown(renewed)).isEqualTo(this.first.getCertificate().getSerialNumber());
			Files.setLastModifiedTime(Files.write(key, content), time);
			assertThat(shown(renewed)).isEqualTo(this.second.getCertificate().getSerialNumber());
		}
	}

}
