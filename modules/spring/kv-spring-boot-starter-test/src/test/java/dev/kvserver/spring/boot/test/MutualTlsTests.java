package dev.kvserver.spring.boot.test;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.testing.Ports;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

/**
 * Three instances of an application that verify each other's certificates, while clients
 * connect without TLS.
 */
@Tag("integration")
class MutualTlsTests {

	private static final int INSTANCES = 3;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private ConfigurableApplicationContext start(int instance, List<String> members) {
		String bundles = "--spring.ssl.bundle.pem.";
		String certificate = "file:" + this.directory.resolve("cert.pem");
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.run("--kv.server.name=app-" + instance, "--kv.cluster.members=" + String.join(",", members),
					"--kv.cluster.tls.bundle=members", "--kv.server.listen.addresses=localhost:0",
					"--kv.server.store.data-dir=" + this.directory.resolve("app-" + instance),
					bundles + "members.keystore.certificate=" + certificate,
					bundles + "members.keystore.private-key=file:" + this.directory.resolve("key.pem"),
					bundles + "members.truststore.certificate=" + certificate,
					bundles + "stranger.truststore.certificate=" + certificate);
	}

	@Test
	void membersUseMutualTlsAndClientsNone() throws Exception {
		// All members have the same certificate, which they trust.
		new SelfSigned(this.directory, Set.of("localhost")).load();
		int port = Ports.reserve();
		List<String> members = new ArrayList<>(List.of("app-0=https://localhost:" + port));
		for (int i = 1; i < INSTANCES; i++) {
			members.add("app-" + i + "=https://localhost:" + Ports.reserve());
		}
		List<ConfigurableApplicationContext> instances = new ArrayList<>();
		try {
			for (int i = 0; i < INSTANCES; i++) {
				instances.add(start(i, members));
			}
			await().until(
					() -> call(instances.get(0), "put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}").statusCode() == 200);
			for (ConfigurableApplicationContext instance : instances) {
				assertThat(call(instance, "range", "{\"key\":\"YQ==\"}").body()).contains("\"value\":\"Yg==\"");
			}
			assertThat(version(instances.get(0), "members", port)).isEqualTo(200);
			assertThatIOException().isThrownBy(() -> version(instances.get(0), "stranger", port));
		}
		finally {
			instances.forEach(ConfigurableApplicationContext::close);
		}
	}

	private static HttpResponse<String> call(ConfigurableApplicationContext instance, String method, String request)
			throws IOException, InterruptedException {
		URI uri = URI.create("http://localhost:" + instance.getBean(KvServer.class).port() + "/v3/kv/" + method);
		return HttpClient.newHttpClient()
			.send(HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(request)).build(),
					HttpResponse.BodyHandlers.ofString());
	}

	/** Connects to a member with the certificates of an SSL bundle. */
	private static int version(ConfigurableApplicationContext instance, String bundle, int port)
			throws IOException, InterruptedException {
		return HttpClient.newBuilder()
			.version(HttpClient.Version.HTTP_1_1)
			.sslContext(instance.getBean(SslBundles.class).getBundle(bundle).createSslContext())
			.build()
			.send(HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/version")).build(),
					HttpResponse.BodyHandlers.discarding())
			.statusCode();
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
