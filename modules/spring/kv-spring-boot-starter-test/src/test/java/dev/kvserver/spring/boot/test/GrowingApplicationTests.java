package dev.kvserver.spring.boot.test;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Ports;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Adds an instance to a single one, which is not restarted. */
@Tag("more-integration")
class GrowingApplicationTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private ConfigurableApplicationContext start(String name, String url, String... more) {
		List<String> arguments = new ArrayList<>(List.of(more));
		arguments.addAll(List.of("--kv.server.name=" + name, "--kv.cluster.peer-urls=" + url,
				"--kv.cluster.listen-addresses=" + url, "--kv.server.listen.addresses=localhost:0",
				"--kv.server.store.data-dir=" + this.directory.resolve(name)));
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.run(arguments.toArray(String[]::new));
	}

	@Test
	void singleInstanceBecomesAMember() throws Exception {
		String url = "http://localhost:" + Ports.reserve();
		String added = "http://localhost:" + Ports.reserve();
		try (ConfigurableApplicationContext first = start("first", url)) {
			KvClient client = first.getBean(KvClient.class);
			client.put("before", "a");
			add(first.getBean(KvServer.class).port(), added);
			client.put("between", "b");
			try (ConfigurableApplicationContext second = start("second", added, "--kv.cluster.state=existing",
					"--kv.cluster.members=first=" + url + ",second=" + added)) {
				// The new member fails calls until it has received the data.
				KvClient joined = second.getBean(KvClient.class);
				await().ignoreExceptions().untilAsserted(() -> assertThat(joined.get("between")).isNotNull());
				client.put("after", "c");
				assertThat(joined.get("after")).isNotNull();
				assertThat(joined.get("before")).isNotNull();
			}
		}
	}

	private static void add(int port, String peerUrl) throws Exception {
		URI uri = URI.create("http://localhost:" + port + "/v3/cluster/member/add");
		String json = "{\"peerURLs\":[\"" + peerUrl + "\"]}";
		assertThat(HttpClient.newHttpClient()
			.send(HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(json)).build(),
					HttpResponse.BodyHandlers.ofString())
			.statusCode()).isEqualTo(200);
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

	}

}
