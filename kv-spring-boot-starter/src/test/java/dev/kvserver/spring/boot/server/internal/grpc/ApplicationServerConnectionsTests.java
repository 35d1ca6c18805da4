package dev.kvserver.spring.boot.server.internal.grpc;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.net.ssl.SSLException;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.spring.boot.server.autoconfigure.KvApplicationGrpcServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Certificates;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerAutoConfiguration;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The pings, the age and the certificates of connections to Spring Boot's gRPC server.
 */
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class ApplicationServerConnectionsTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(KvServerAutoConfiguration.class, KvApplicationGrpcServerAutoConfiguration.class,
						SslAutoConfiguration.class, GrpcServerAutoConfiguration.class))
		.withPropertyValues("kv.server.grpc.expose-on-application-server=true", "kv.server.listen.enabled=false",
				"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0");

	@Test
	void clientThatAnswersNoPingIsDisconnected(CapturedOutput output) {
		this.contextRunner
			.withPropertyValues("kv.server.grpc.keepalive.time=50ms", "kv.server.grpc.keepalive.timeout=50ms")
			.run((context) -> {
				try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(context))) {
					socket.setSoTimeout(60_000);
					socket.getOutputStream()
						.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
							.getBytes(StandardCharsets.US_ASCII));
					InputStream frames = socket.getInputStream();
					assertThat(new String(frames.readAllBytes(), StandardCharsets.ISO_8859_1)).as("the head of a PING")
						.contains("\0\0\10\6\0\0\0\0\0");
				}
				assertThat(output).doesNotContain("no effect now");
			});
	}

	@Test
	void propertiesOfSpringWinAndZeroSendsNoPings() {
		ApplicationContextRunner silent = this.contextRunner.withPropertyValues("kv.server.grpc.keepalive.time=0",
				"kv.server.grpc.keepalive.timeout=3s");
		silent.run((context) -> {
			assertThat(keepalive(context).getTime()).hasDays(1_000);
			assertThat(keepalive(context).getTimeout()).hasSeconds(3);
		});
		silent.withPropertyValues("spring.grpc.server.keepalive.time=7m", "spring.grpc.server.keepalive.timeout=8s")
			.run((context) -> {
				assertThat(keepalive(context).getTime()).hasMinutes(7);
				assertThat(keepalive(context).getTimeout()).hasSeconds(8);
			});
	}

	@Test
	void limitsOfConnectionsAreNotPassedOnButReported(CapturedOutput output) {
		ApplicationContextRunner limited = this.contextRunner.withPropertyValues(
				"kv.server.grpc.keepalive.connection.max-age=30m",
				"kv.server.grpc.keepalive.connection.max-idle-time=5m");
		String age = "spring.grpc.server.keepalive.connection.max-age";
		String idle = "spring.grpc.server.keepalive.connection.max-idle-time";
		limited.withPropertyValues(age + "=30m", idle + "=5m")
			.run((context) -> assertThat(output).doesNotContain("has no effect"));
		limited.run((context) -> {
			assertThat(keepalive(context).getConnection().getMaxAge()).isNull();
			assertThat(keepalive(context).getConnection().getMaxIdleTime()).isNull();
			assertThat(output).containsOnlyOnce("set '" + age + "'").containsOnlyOnce("set '" + idle + "'");
		});
	}

	@Test
	@Tag("integration")
	void renewedBundleAppliesToNewConnectionsOnly(@TempDir Path directory) throws IOException {
		Certificates old = new Certificates();
		Certificates renewed = new Certificates();
		write(old, directory);
		withBundle(directory)
			.withPropertyValues("spring.ssl.bundle.pem.grpc.reload-on-update=true",
					"spring.ssl.bundle.watch.file.quiet-period=100ms")
			.run((context) -> {
				try (GrpcClient connected = client(context, old, old)) {
					connected.put("a", "1");

					write(renewed, directory);

					await("the new certificates")
						.untilAsserted(() -> assertThat(connects(context, renewed, renewed)).isTrue());
					assertThat(connected.get("a")).isEqualTo("1");
				}
				try (GrpcClient distrusted = client(context, renewed, old)) {
					assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> distrusted.get("a"));
				}
			});
	}

	@Test
	void bundleThatIsNotReloadedIsLeftAlone(@TempDir Path directory) throws IOException {
		write(new Certificates(), directory);
		withBundle(directory)
			.run((context) -> assertThat(context.getBean(SslBundles.class).getBundleNames()).containsExactly("grpc"));
	}

	private ApplicationContextRunner withBundle(Path directory) {
		return this.contextRunner.withPropertyValues("spring.grpc.server.ssl.bundle=grpc",
				"spring.grpc.server.ssl.client-auth=require",
				"spring.ssl.bundle.pem.grpc.keystore.certificate=" + directory.resolve("server.crt"),
				"spring.ssl.bundle.pem.grpc.keystore.private-key=" + directory.resolve("server.key"),
				"spring.ssl.bundle.pem.grpc.truststore.certificate=" + directory.resolve("ca.crt"));
	}

	private static void write(Certificates certificates, Path directory) throws IOException {
		X509Bundle server = certificates.server();
		Files.writeString(directory.resolve("server.crt"), server.getCertificatePEM());
		Files.writeString(directory.resolve("server.key"), server.getPrivateKeyPEM());
		Files.writeString(directory.resolve("ca.crt"), certificates.authorityPem());
	}

	private static boolean connects(ApplicationContext context, Certificates trusted, Certificates issuer)
			throws SSLException {
		try (GrpcClient client = client(context, trusted, issuer)) {
			return client.get("a") != null;
		}
		catch (StatusRuntimeException ex) {
			return false;
		}
	}

	private static GrpcClient client(ApplicationContext context, Certificates trusted, Certificates issuer)
			throws SSLException {
		X509Bundle own = issuer.client("agent");
		return new GrpcClient(NettyChannelBuilder.forAddress("127.0.0.1", port(context))
			.sslContext(GrpcSslContexts.forClient()
				.trustManager(trusted.trust())
				.keyManager(own.getKeyPair().getPrivate(), own.getCertificatePath())
				.build())
			.build());
	}

	private static GrpcServerProperties.Keepalive keepalive(ApplicationContext context) {
		return context.getBean(GrpcServerProperties.class).getKeepalive();
	}

	private static int port(ApplicationContext context) {
		return context.getBean(GrpcServerLifecycle.class).getPort();
	}

}
