package dev.kvserver.sample.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** A single server with a generated secret becomes a cluster of three members. */
@Tag("more-integration")
class GrowthWithASecretTests {

	private static final String STANDALONE = "--kv.server.mode=standalone";

	private static final String SECRET = "--kv.cluster.secret=0123456789abcdef0123456789abcdef";

	private final String network = Ports.reserveNetwork();

	private final String members = "--kv.cluster.members=a=http://N.1:2380,b=http://N.2:2380,c=http://N.3:2380"
		.replace("N.", this.network);

	private final List<ConfigurableApplicationContext> running = new ArrayList<>();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@AfterEach
	void close() {
		this.running.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void replicaWithoutTheGeneratedSecretOnlyReadsTheValuesThatWereRewritten() throws IOException {
		try (ConfigurableApplicationContext single = start("a", STANDALONE)) {
			List.of("one", "two").forEach((key) -> balances(single).put(key, "100"));
		}
		try (ConfigurableApplicationContext single = start("a", STANDALONE, SECRET)) {
			assertThat(addOne(single, "one")).isEqualTo("101");
		}
		ConfigurableApplicationContext a = start("a", SECRET, this.members);
		try (ConfigurableApplicationContext b = start("b", SECRET, this.members)) {
			assertThat(balances(b).get("one")).isEqualTo("101");
			assertThatException().isThrownBy(() -> balances(b).get("two"))
				.withMessageContainingAll("balances/two", "kv.encryption.previous-secrets");
		}

		String generated = Files.readString(this.directory.resolve("a/encryption-secret")).strip();
		ConfigurableApplicationContext b = start("b", SECRET, this.members,
				"--kv.encryption.previous-secrets=" + generated);
		assertThat(addOne(b, "two")).isEqualTo("101");
		ConfigurableApplicationContext c = start("c", SECRET, this.members);
		await("three voters").ignoreExceptions()
			.until(() -> requireNonNull(a.getBean(KvServer.class).cluster()).members()
				.stream()
				.filter((member) -> !member.learner())
				.count() == 3);
		assertThat(List.of(balances(c).get("one"), balances(c).get("two"))).containsOnly("101");
	}

	private static String addOne(ConfigurableApplicationContext application, String key) {
		return requireNonNull(balances(application).update(key,
				(old) -> Integer.toString((old != null) ? Integer.parseInt(old) + 1 : 1)));
	}

	private static KvValues<String> balances(ConfigurableApplicationContext application) {
		return KvValues.of(application.getBean(KvClient.class), "balances/", KvCodec.text()).encrypted();
	}

	private ConfigurableApplicationContext start(String name, String... more) {
		List<String> arguments = new ArrayList<>(List.of("--spring.config.name=none", "--kv.server.store.type=auto",
				"--kv.server.name=" + name, "--kv.server.listen.addresses=127.0.0.1:0",
				"--kv.client.request-timeout=1m", "--kv.server.store.data-dir=" + this.directory.resolve(name)));
		arguments.addAll(List.of(more));
		ConfigurableApplicationContext started = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.run(arguments.toArray(String[]::new));
		this.running.add(started);
		return started;
	}

	/** Not a component, so that the sample application does not find it. */
	@ImportAutoConfiguration({ KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
			KvClientAutoConfiguration.class })
	static class Application {

		/** Waits for the cluster, which a busy machine could delay beyond the check. */
		Application(KvClient client) {
			client.get("any");
		}

	}

}
