package dev.kvserver.server.internal.transport.port;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import dev.kvserver.server.internal.transport.PortLeakCheck;
import dev.kvserver.server.tls.CapturedLog;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.ServerTls;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsProvider;
import dev.kvserver.server.tls.TlsVersion;
import dev.kvserver.testing.Certificates;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.netty.pkitesting.X509Bundle;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Which client certificates are accepted, and what is logged about the others.
 */
@ExtendWith(PortLeakCheck.class)
class TlsClientCertificateTests {

	private static final Certificates CERTIFICATES = new Certificates();

	private static final X509Bundle GOOD = CERTIFICATES.client("good",
			(builder) -> builder.addSanDnsName("good.example.com").addSanIpAddress("10.0.0.1"));

	private static final String PREFIX = "rejected connection on client endpoint: remote-addr /127.0.0.1:";

	private @Nullable OpenPort server;

	@TempDir
	private Path directory;

	@AfterEach
	void close() {
		if (this.server != null) {
			this.server.close();
		}
	}

	private OpenPort start(TlsOptions.Builder tls) {
		close();
		OpenPort opened = new OpenPort((options) -> options.tls(tls.build()));
		this.server = opened;
		return opened;
	}

	private static TlsClient client(@Nullable X509Bundle own) {
		return new TlsClient(CERTIFICATES.authority(), own);
	}

	private static boolean isServed(OpenPort port, TlsClient client) throws IOException {
		return !client.ask(port.port.port()).isEmpty();
	}

	/**
	 * Only checks the log for one connection, since the messages for others may still be
	 * missing.
	 */
	private static void assertRefused(OpenPort port, TlsClient client, String reason) throws IOException {
		try (CapturedLog log = CapturedLog.ofRejections();
				Socket socket = new Socket(InetAddress.getLoopbackAddress(), port.port.port())) {
			String prefix = PREFIX + socket.getLocalPort() + ", error: ";
			assertThat(client.ask(socket)).isEmpty();
			await("logged").until(() -> log.messages(prefix).size() == 1);
			assertThat(isServed(port, client(GOOD))).isTrue();
			assertThat(log.messages(prefix)).hasSize(1);
			assertThat(log.messages(prefix).get(0)).containsPattern(reason).doesNotContain("\n");
			assertThat(log.isPlain()).isTrue();
		}
		assertThat(grpc(port, client)).isEqualTo(Status.Code.UNAVAILABLE);
		assertThat(grpc(port, client(GOOD))).isEqualTo(Status.Code.OK);
	}

	private static Status.Code grpc(OpenPort port, TlsClient client) throws IOException {
		CapturedLog unread = CapturedLog.ofRejections();
		ManagedChannel channel = port.channel(client);
		try {
			HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
			return Status.Code.OK;
		}
		catch (StatusRuntimeException ex) {
			return ex.getStatus().getCode();
		}
		finally {
			// Its attempts to reconnect would use up the lines that the port may log.
			channel.shutdownNow();
			unread.close();
		}
	}

	static Stream<Arguments> versions() {
		return Stream.of(TlsProvider.values())
			.flatMap((provider) -> Stream.of(TlsVersion.values()).map((version) -> Arguments.of(provider, version)));
	}

	@ParameterizedTest
	@MethodSource("versions")
	void badCertificatesAreRefusedAndTheGoodOneIsNot(TlsProvider provider, TlsVersion version) throws IOException {
		OpenPort port = start(ServerTls.options(CERTIFICATES)
			.provider(provider)
			.minVersion(version)
			.maxVersion(version)
			.clientAuth(ClientAuthentication.REQUIRE));
		assertRefused(port, client(null), "(?i)certificate");
		assertRefused(port, client(CERTIFICATES.expiredClient("late")), "NotAfter");
		assertRefused(port, client(new Certificates().client("stranger")), "(?i)certif|trust anchor|signature");
		assertRefused(port, client(CERTIFICATES.server()), "(?i)certificate|client authentication");
	}

	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	void whereCertificatesAreOptionalOnlyBadOnesAreRefused(TlsProvider provider) throws IOException {
		OpenPort port = start(
				ServerTls.options(CERTIFICATES).provider(provider).clientAuth(ClientAuthentication.OPTIONAL));
		assertThat(isServed(port, client(null))).isTrue();
		assertThat(grpc(port, client(null))).isEqualTo(Status.Code.OK);
		assertRefused(port, client(CERTIFICATES.expiredClient("late")), "NotAfter");
	}

	@Test
	void badCertificatesAreIgnoredWithoutClientAuthentication() throws IOException {
		OpenPort port = start(ServerTls.options(CERTIFICATES));
		assertThat(isServed(port, client(CERTIFICATES.expiredClient("late")))).isTrue();
	}

	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	void onlyAllowedCommonNamesAreAccepted(TlsProvider provider) throws IOException {
		OpenPort port = start(ServerTls.options(CERTIFICATES)
			.provider(provider)
			.clientAuth(ClientAuthentication.REQUIRE)
			.allowedCommonNames(List.of("other", "good")));
		assertRefused(port, client(CERTIFICATES.client("goods")), "client certificate authentication failed");
	}

	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	void onlyCertificatesForAllowedHostsAreAccepted(TlsProvider provider) throws IOException {
		OpenPort port = start(ServerTls.options(CERTIFICATES)
			.provider(provider)
			.clientAuth(ClientAuthentication.REQUIRE)
			.allowedHostnames(List.of("other.example.com", "good.example.com")));
		X509Bundle wrong = CERTIFICATES.client("good.example.com",
				(builder) -> builder.addSanDnsName("wrong.example.com"));
		assertRefused(port, client(wrong), "client certificate authentication failed");
	}

	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	void revocationsApplyWithoutAReload(TlsProvider provider) throws IOException {
		X509Bundle revoked = CERTIFICATES.client("revoked");
		Path list = this.directory.resolve("list.crl");
		CERTIFICATES.revoke(list, CERTIFICATES.client("another"));
		OpenPort port = start(ServerTls.options(CERTIFICATES)
			.provider(provider)
			.clientAuth(ClientAuthentication.REQUIRE)
			.revocationList(list));
		assertThat(isServed(port, client(revoked))).isTrue();
		CERTIFICATES.revoke(list, CERTIFICATES.client("another"), revoked);
		assertRefused(port, client(revoked), "certificate serial [0-9a-f]+ revoked");
		Files.delete(list);
		try (CapturedLog log = CapturedLog.ofRejections()) {
			assertThat(isServed(port, client(GOOD))).isFalse();
			await("logged").until(() -> log.messages("")
				.stream()
				.anyMatch((line) -> line.contains("revocation list cannot be read")));
		}
		CERTIFICATES.revoke(list);
		assertThat(isServed(port, client(revoked))).isTrue();
	}

	/**
	 * A resumed session does not present the certificate again, but must still be
	 * refused.
	 */
	@ParameterizedTest
	@MethodSource("versions")
	@Tag("integration")
	void aRevokedCertificateCannotResumeItsSession(TlsProvider provider, TlsVersion version) throws IOException {
		X509Bundle revoked = CERTIFICATES.client("revoked");
		Path list = this.directory.resolve("list.crl");
		CERTIFICATES.revoke(list);
		OpenPort port = start(ServerTls.options(CERTIFICATES)
			.provider(provider)
			.minVersion(version)
			.maxVersion(version)
			.clientAuth(ClientAuthentication.REQUIRE)
			.revocationList(list));
		TlsClient client = client(revoked);
		assertThat(isServed(port, client)).isTrue();
		CERTIFICATES.revoke(list, revoked);
		assertRefused(port, client, "certificate serial [0-9a-f]+ revoked");
	}

	/**
	 * The revocation list is a pipe without a writer, so reading it blocks. There is only
	 * one event loop.
	 */
	@ParameterizedTest
	@EnumSource(TlsProvider.class)
	@Tag("more-integration")
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no mkfifo")
	void whileTheListIsReadForOneClientOthersAreServed(TlsProvider provider) throws Exception {
		Path pipe = this.directory.resolve("pipe");
		assumeTrue(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0);
		Path list = this.directory.resolve("list.crl");
		CERTIFICATES.revoke(list);
		byte[] nobody = Files.readAllBytes(list);
		TlsOptions tls = ServerTls.options(CERTIFICATES)
			.provider(provider)
			.clientAuth(ClientAuthentication.REQUIRE)
			.revocationList(list)
			.build();
		TlsClient resuming = client(GOOD);
		try (OpenPort port = new OpenPort((options) -> options.tls(tls).eventLoopThreads(1))) {
			assertThat(isServed(port, resuming)).isTrue();
			try (RawConnection other = new RawConnection(client(GOOD).connect(port.port.port()))) {
				assertThat(version(other)).isEqualTo(200);
				Files.move(Files.createLink(this.directory.resolve("link"), pipe), list,
						StandardCopyOption.REPLACE_EXISTING);
				CompletableFuture<String> waiting = CompletableFuture.supplyAsync(() -> resuming.ask(port.port.port()));
				// Blocks until the server reads the list.
				try (OutputStream out = Files.newOutputStream(pipe)) {
					assertThat(version(other)).isEqualTo(200);
					assertThat(waiting).isNotDone();
					CERTIFICATES.revoke(list);
					out.write(nobody);
				}
				assertThat(waiting.get(60, TimeUnit.SECONDS)).contains("etcdserver");
			}
		}
	}

	private static int version(RawConnection connection) throws IOException {
		return connection.send("GET /version HTTP/1.1\r\nHost: x\r\n\r\n").readResponse().status();
	}

	@Test
	@Tag("more-integration")
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no mkfifo")
	void connectionsAreRefusedIfTheListCannotBeReadInTime() throws Exception {
		Path pipe = this.directory.resolve("pipe");
		assumeTrue(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor() == 0);
		Path list = this.directory.resolve("list.crl");
		CERTIFICATES.revoke(list);
		TlsOptions tls = ServerTls.options(CERTIFICATES)
			.clientAuth(ClientAuthentication.REQUIRE)
			.revocationList(list)
			.build();
		TlsClient resuming = client(GOOD);
		try (OpenPort port = new OpenPort((options) -> options.tls(tls).handshakeTimeout(Duration.ofSeconds(5)));
				CapturedLog log = CapturedLog.ofRejections()) {
			assertThat(isServed(port, resuming)).isTrue();
			Files.move(Files.createLink(this.directory.resolve("link"), pipe), list,
					StandardCopyOption.REPLACE_EXISTING);
			// Ends the read of the server when the test ends.
			try (FileChannel silent = FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
				assertThat(silent.isOpen()).isTrue();
				assertThat(isServed(port, resuming)).isFalse();
				await("logged").until(() -> log.messages("")
					.stream()
					.anyMatch((line) -> line.contains("could not be checked in time")));
			}
		}
	}

}
