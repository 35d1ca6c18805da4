package dev.kvserver.sample.cluster;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Ports;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Two replicas follow their warning, and get a third one. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("more-integration")
class TwoReplicasTests {

	private static final String SECRET = "3q2+7wX9kLmN0pQrStUvYzAbCdEfGhIj5lMnOpQ8sTu=";

	private final String network = Ports.reserveNetwork();

	private final String two = "app-1=http://%1$s1:2380,app-2=http://%1$s2:2380".formatted(this.network);

	private final String three = this.two + ",app-3=http://" + this.network + "3:2380";

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final Map<Integer, ConfigurableApplicationContext> replicas = new HashMap<>();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@AfterEach
	void close() {
		this.replicas.values().forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void thirdReplicaEndsTheWarningAndAPasswordChangesWithTheLastReplica(CapturedOutput output) {
		start(1, this.two, "old");
		start(2, this.two, "old");
		await().until(() -> output.getOut().contains("Add a third instance, or keep the store in a database"));
		eventually(() -> {
			assertThat(probe(1, "/readyz")).startsWith("200");
			assertThat(probe(1, "/readyz/fault_tolerance")).startsWith("503").contains("has two voting members");
		});
		start(3, this.three, "new");
		start(2, this.three, "new");
		eventually(() -> assertThat(login("old")).startsWith("200"));
		start(1, this.three, "new");
		eventually(() -> {
			assertThat(probe(1, "/readyz/fault_tolerance")).startsWith("200");
			assertThat(login("new")).startsWith("200");
			assertThat(login("old")).contains("authentication failed");
			assertThat(warnings()).isEmpty();
		});
	}

	private static void eventually(ThrowingRunnable assertion) {
		await().ignoreExceptions().untilAsserted(assertion);
	}

	private KvServer server() {
		return requireNonNull(this.replicas.get(1)).getBean(KvServer.class);
	}

	private List<String> warnings() {
		return requireNonNull(server().cluster()).warnings();
	}

	private String login(String password) throws Exception {
		return post("1:2379/v3/auth/authenticate", "{\"name\":\"root\",\"password\":\"" + password + "\"}");
	}

	private String post(String target, String body) throws Exception {
		return send(target, HttpRequest.newBuilder().POST(BodyPublishers.ofString(body)));
	}

	private String probe(int host, String path) throws Exception {
		return send(host + ":2381" + path, HttpRequest.newBuilder());
	}

	private String send(String target, HttpRequest.Builder request) throws Exception {
		request.uri(URI.create("http://" + this.network + target)).timeout(Duration.ofSeconds(20));
		HttpResponse<String> response = this.http.send(request.build(), BodyHandlers.ofString());
		return response.statusCode() + " " + response.body();
	}

	/** Starts or restarts a replica. */
	private void start(int replica, String members, String password) {
		Optional.ofNullable(this.replicas.remove(replica)).ifPresent(ConfigurableApplicationContext::close);
		String host = this.network + replica;
		String[] arguments = { "--spring.config.name=none", "--kv.server.store.type=auto",
				"--kv.server.name=app-" + replica, "--kv.cluster.members=" + members, "--kv.cluster.secret=" + SECRET,
				"--kv.server.store.data-dir=" + this.directory.resolve("app-" + replica),
				"--kv.server.listen.addresses=" + host + ":2379",
				"--kv.server.listen.metrics-addresses=" + host + ":2381", "--kv.server.auth.enabled=true",
				"--kv.server.auth.users.root.password=" + password };
		this.replicas.put(replica,
				new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).run(arguments));
	}

	@ImportAutoConfiguration({ KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class })
	static class Application {

	}

}
