package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.concurrent.FutureTask;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import dev.kvserver.spring.boot.server.autoconfigure.GrpcClient;
import dev.kvserver.testing.Certificates;
import io.grpc.Status;
import io.netty.pkitesting.X509Bundle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * The services in a servlet container, which waits for active requests at shutdown, here
 * for longer than the timeout of this test.
 */
@Timeout(300)
@Tag("integration")
class ServletGrpcServerTests {

	private final SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class)
		.web(WebApplicationType.SERVLET)
		.bannerMode(Banner.Mode.OFF)
		.properties("server.address=127.0.0.1", "server.port=0", "server.http2.enabled=true",
				"server.shutdown=graceful", "spring.lifecycle.timeout-per-shutdown-phase=30m",
				"kv.server.listen.enabled=false", "kv.server.auth.enabled=false",
				"kv.server.grpc.expose-on-application-server=true");

	@Test
	void containerIsAdvertisedAndEndsAnOpenWatchWhenItStops() throws Exception {
		try (ConfigurableApplicationContext context = this.application.run()) {
			int port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
			try (GrpcClient client = new GrpcClient(port)) {
				assertThat(client.clientUrls()).containsExactly("http://127.0.0.1:" + port);
				GrpcClient.OpenWatch watch = client.watch("a");
				client.put("a", "1");
				assertThat(watch.eventValues(1)).containsExactly("1");
				FutureTask<Status> end = new FutureTask<>(watch::end);
				runAfterGracefulShutdown(context, end);
				context.stop();
				assertThat(end.get().getDescription()).isEqualTo("etcdserver: server stopped");
			}
		}
	}

	/**
	 * Runs a task before the container closes its connections. Tomcat considers a request
	 * complete before it has sent the trailers, so its graceful shutdown alone does not
	 * ensure that a client receives the status of a call.
	 */
	private static void runAfterGracefulShutdown(ConfigurableApplicationContext context, Runnable task) {
		PhasedLifecycle lifecycle = new PhasedLifecycle(WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE - 1) {

			@Override
			public void start() {
				setRunning(true);
			}

			@Override
			public void stop() {
				setRunning(false);
				task.run();
			}

		};
		lifecycle.start();
		context.getBeanFactory().registerSingleton("afterGracefulShutdown", lifecycle);
	}

	@Test
	void anonymousCallerGetsEtcdsErrors() {
		try (ConfigurableApplicationContext context = this.application.run();
				GrpcClient client = new GrpcClient(
						context.getEnvironment().getRequiredProperty("local.server.port", Integer.class))) {
			assertThatThrownBy(() -> client.put("", "1"))
				.hasMessage("INVALID_ARGUMENT: etcdserver: key is not provided");

		}
	}

	@Test
	void containerWithoutTheDemandedTlsFailsTheStart() {
		assertThatThrownBy(() -> this.application.run("--kv.server.tls.auto=true").close())
			.hasMessageContainingAll("through the web server", "has used TLS", "servlet.enabled=false'");
	}

	@Test
	void containerWithTlsIsAdvertisedWithHttps() {
		X509Bundle own = new Certificates().issue("CN=server");
		try (ConfigurableApplicationContext context = this.application.run("--server.ssl.bundle=web",
				"--spring.ssl.bundle.pem.web.keystore.certificate=" + own.getCertificatePathPEM(),
				"--spring.ssl.bundle.pem.web.keystore.private-key=" + own.getPrivateKeyPEM())) {
			assertThat(context.getBean(KvServer.class).admin().members().get(0).clientUrls())
				.containsExactly("https://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port"));
		}
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
