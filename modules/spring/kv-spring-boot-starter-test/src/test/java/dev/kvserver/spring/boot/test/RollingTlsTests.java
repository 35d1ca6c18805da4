package dev.kvserver.spring.boot.test;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.AfterEach;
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
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;

/**
 * Two instances of an application change from {@code http} to {@code https} and back, one
 * after the other. Each write needs both, and one without TLS has no certificates.
 */
@Tag("more-integration")
class RollingTlsTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private final List<String> urls = new ArrayList<>();

	private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	@AfterEach
	void close() {
		this.instances.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void clusterServesInEachMixedState() throws Exception {
		new SelfSigned(this.directory, Set.of("localhost")).load();
		this.urls.add("http://localhost:" + Ports.reserve());
		this.urls.add("http://localhost:" + Ports.reserve());
		this.instances.add(start(0));
		this.instances.add(start(1));

		for (String scheme : List.of("https:", "http:")) {
			for (int i = 0; i < 2; i++) {
				this.urls.set(i, this.urls.get(i).replaceFirst("https?:", scheme));
				long id = this.instances.get(i).getBean(KvServer.class).status().memberId();
				String update = "{\"ID\":\"%s\",\"peerURLs\":[\"%s\"]}".formatted(Long.toUnsignedString(id),
						this.urls.get(i));
				awaitCall(1 - i, "cluster/member/update", update);
				this.instances.get(i).close();
				this.instances.set(i, start(i));

				awaitCall(0, "kv/put", "{\"key\":\"YQ==\"}");
				awaitCall(1, "kv/put", "{\"key\":\"YQ==\"}");
			}
		}
	}

	private ConfigurableApplicationContext start(int instance) {
		List<String> arguments = new ArrayList<>(List.of("--kv.server.name=app-" + instance,
				"--kv.cluster.members=app-0=" + this.urls.get(0) + ",app-1=" + this.urls.get(1),
				"--kv.cluster.election-timeout=500ms", "--kv.cluster.heartbeat-interval=50ms",
				"--kv.server.listen.addresses=localhost:0",
				"--kv.server.store.data-dir=" + this.directory.resolve("app-" + instance)));
		if (this.urls.get(instance).startsWith("https:")) {
			String bundle = "--spring.ssl.bundle.pem.members.";
			String certificate = "file:" + this.directory.resolve("cert.pem");
			arguments.addAll(List.of("--kv.cluster.tls.bundle=members", "--kv.cluster.insecure=true",
					bundle + "keystore.certificate=" + certificate,
					bundle + "keystore.private-key=file:" + this.directory.resolve("key.pem"),
					bundle + "truststore.certificate=" + certificate));
		}
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.run(arguments.toArray(String[]::new));
	}

	private void awaitCall(int instance, String method, String body) {
		URI uri = URI.create(
				"http://localhost:" + this.instances.get(instance).getBean(KvServer.class).port() + "/v3/" + method);
		HttpRequest request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body)).build();
		HttpClient client = HttpClient.newHttpClient();
		await(method).until(() -> client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200);
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
