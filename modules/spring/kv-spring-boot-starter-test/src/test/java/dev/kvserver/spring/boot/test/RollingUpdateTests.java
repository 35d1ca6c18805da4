package dev.kvserver.spring.boot.test;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Import;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Three instances of an application with an embedded server each, which form a cluster.
 * They are replaced by a newer version one after the other while all of them write and
 * read.
 */
@Tag("integration")
class RollingUpdateTests {

	private static final int INSTANCES = 3;

	private static final String OLD = "3.6.0";

	private static final String NEW = "3.7.0";

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private final List<String> members = new ArrayList<>();

	private ConfigurableApplicationContext start(int instance, String version) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.run("--kv.server.name=app-" + instance, "--kv.cluster.members=" + String.join(",", this.members),
					"--kv.server.listen.addresses=localhost:0", "--kv.server.version=" + version,
					"--kv.server.store.data-dir=" + this.directory.resolve("app-" + instance));
	}

	@Test
	void noCallOfAnyInstanceFails() throws Exception {
		for (int i = 0; i < INSTANCES; i++) {
			this.members.add("app-" + i + "=http://localhost:" + Ports.reserve());
		}
		List<ConfigurableApplicationContext> instances = new ArrayList<>();
		try {
			for (int i = 0; i < INSTANCES; i++) {
				instances.add(start(i, OLD));
			}
			instances.forEach(RollingUpdateTests::awaitCalls);
			awaitClusterVersion(instances, OLD);
			for (int i = 0; i < INSTANCES; i++) {
				Calls calls = instances.get(i).getBean(Calls.class);
				instances.get(i).close();
				calls.end.join();
				assertThat(clusterVersion(instances.get((i + 1) % INSTANCES))).isEqualTo(OLD);
				instances.set(i, start(i, NEW));
				instances.forEach(RollingUpdateTests::awaitCalls);
			}
			awaitClusterVersion(instances, NEW);
			instances.forEach(RollingUpdateTests::awaitCalls);
		}
		finally {
			instances.forEach(ConfigurableApplicationContext::close);
		}
	}

	private static void awaitClusterVersion(List<ConfigurableApplicationContext> instances, String version) {
		for (ConfigurableApplicationContext instance : instances) {
			await().until(() -> clusterVersion(instance).equals(version));
		}
	}

	/** The lowest version of all members, as etcd reports it. */
	private static String clusterVersion(ConfigurableApplicationContext instance) throws Exception {
		URI endpoint = URI.create("http://localhost:" + instance.getBean(KvServer.class).port() + "/version");
		String versions = HttpClient.newHttpClient()
			.send(HttpRequest.newBuilder(endpoint).build(), HttpResponse.BodyHandlers.ofString())
			.body();
		return versions.replaceAll(".*\"etcdcluster\":\"([^\"]*)\".*", "$1");
	}

	/** An instance is only replaced when all others work. */
	private static void awaitCalls(ConfigurableApplicationContext instance) {
		Calls calls = instance.getBean(Calls.class);
		int before = calls.count.get();
		await().until(() -> calls.end.isDone() || calls.count.get() > before + 10);
		// Throws the failure, if there is one.
		calls.end.getNow(null);
		assertThat(calls.end).isNotDone();
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Calls.class)
	static class Application {

	}

	/** Writes and reads until the application stops. */
	static class Calls implements SmartLifecycle {

		private final AtomicInteger count = new AtomicInteger();

		private final KvServer server;

		private final KvClient client;

		private volatile boolean running;

		private CompletableFuture<Void> end = new CompletableFuture<>();

		Calls(KvServer server, KvClient client) {
			this.server = server;
			this.client = client;
		}

		@Override
		public void start() {
			this.running = true;
			this.end = CompletableFuture.runAsync(this::call, (task) -> new Thread(task, "calls").start());
		}

		private void call() {
			String key = this.server.options().name();
			await().until(() -> !this.running || this.server.status().leaderId() != 0);
			while (this.running) {
				String value = String.valueOf(this.count.incrementAndGet());
				this.client.put(key, value);
				KvEntry found = requireNonNull(this.client.get(key));
				assertThat(found.text()).isEqualTo(value);
			}
		}

		@Override
		public void stop() {
			this.running = false;
			this.end.handle((nothing, failure) -> null).join();
		}

		@Override
		public boolean isRunning() {
			return this.running;
		}

	}

}
