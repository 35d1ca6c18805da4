package dev.kvserver.sample.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.config.autoconfigure.KvConfigAutoConfiguration;
import dev.kvserver.testing.Ports;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The pods of a StatefulSet, in a JVM that resolves their names with a file. */
@Tag("integration")
class HeadlessServiceTests {

	private static final int PODS = 3;

	private static final String SERVICE = "app.default.svc.cluster.local";

	private static final String WAITING = "A bean waits for its cluster";

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final Logger logger = LoggerFactory.getLogger(HeadlessServiceTests.class);

	@Test
	void podsRestoreAClusterByTheNamesOfTheServiceAndImportFromIt(@TempDir Path directory) throws Exception {
		// The port is fixed, so each pod has an address in a random loopback network.
		String network = Ports.reserveNetwork();
		List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
		for (int pod = 0; pod < PODS; pod++) {
			// The first pod finds its name and the Service by the name of this machine.
			hosts.add(pod, network + (pod + 1) + " app-" + pod + "." + SERVICE + ((pod == 0) ? " " + hostName() : ""));
		}
		Path output = directory.resolve("output");
		try (ChildProcess process = ChildProcess
			.java(HeadlessServiceTests.class, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC",
					"-D" + LoggingSystem.SYSTEM_PROPERTY + "=" + LoggingSystem.NONE, "-Djava.io.tmpdir=" + directory,
					"-Djdk.net.hosts.file=" + Files.write(directory.resolve("hosts"), hosts))
			.arguments(directory.toString(), network)
			.variables(Map.of("KUBERNETES_SERVICE_HOST", network + "254"))
			.logTo(output)
			.start()) {
			process.awaitOutput(WAITING);
			process.terminate();
		}
		assertThat(Files.readString(output))
			.containsSubsequence("app-0 has imported hello", "app-1 has imported hello", "app-2 has imported hello",
					"app-2 has imported hello", WAITING)
			.contains(IntStream.range(0, PODS)
				.mapToObj((pod) -> "advertised: [http://app-" + pod + "." + SERVICE + ":2379]")
				.toList());
	}

	/** Does not need a name service, unlike {@code InetAddress.getLocalHost()}. */
	private static String hostName() {
		return ChildProcess.of("uname", "-n").run().expect(0).strip();
	}

	/**
	 * Restores the pods, and writes through each. They all see the write of the first.
	 * Then replaces one, and ends with an application that waits for another cluster.
	 */
	public static void main(String[] arguments) {
		((ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
		Path directory = Path.of(arguments[0]);
		try {
			try (KvServer lost = KvServer.open(KvServerOptions.builder().build())) {
				lost.store().put("config/application/greeting", ByteString.copyFromUtf8("hello"), TIMEOUT);
				lost.saveSnapshot(directory.resolve("backup.db"));
			}
			List<CompletableFuture<ConfigurableApplicationContext>> starts = IntStream.range(0, PODS)
				.mapToObj((pod) -> CompletableFuture.supplyAsync(() -> start(pod, directory, arguments[1]),
						(task) -> new Thread(task).start()))
				.toList();
			List<ConfigurableApplicationContext> pods = starts.stream().map(CompletableFuture::join).toList();
			pods.forEach(HeadlessServiceTests::use);
			KvServer first = pods.get(0).getBean(KvServer.class);
			await().until(() -> requireNonNull(first.cluster()).complete()
					&& first.status().members().stream().allMatch((member) -> member.getClientURLsCount() > 0));
			first.status().members().forEach((member) -> logger.warn("advertised: {}", member.getClientURLsList()));
			pods.get(2).close();
			FileSystemUtils.deleteRecursively(directory.resolve("app-2"));
			use(start(2, directory, arguments[1]));
			new SpringApplicationBuilder(Application.class, Waiter.class).web(WebApplicationType.NONE)
				.run("--spring.config.name=none", "--kv.server.store.type=auto",
						"--kv.cluster.members=a=http://" + arguments[1] + "9:2380", "--kv.cluster.size=1",
						"--kv.server.listen.addresses=127.0.0.1:0", "--kv.client.request-timeout=100ms");
		}
		catch (IOException | RuntimeException ex) {
			logger.error("The pods have failed", ex);
		}
		Runtime.getRuntime().halt(0);
	}

	/** The pods are still restarting their servers at first. */
	private static void use(ConfigurableApplicationContext pod) {
		KvServer server = pod.getBean(KvServer.class);
		String name = server.options().name();
		await().ignoreExceptions().until(() -> server.store().put(name, ByteString.EMPTY, TIMEOUT) > 0);
		await().ignoreExceptions().until(() -> server.store().get("app-0", TIMEOUT) != null);
		logger.warn("{} has imported {}", name, pod.getEnvironment().getProperty("greeting"));
	}

	/** Because of the users, each server is opened again after the import. */
	private static ConfigurableApplicationContext start(int pod, Path directory, String network) {
		Map<String, Object> properties = new HashMap<>(Map.of("kv.cluster.secret", "0123456789abcdef".repeat(2),
				"kv.server.listen.addresses", network + (pod + 1) + ":2379", "kv.server.listen.metrics-addresses",
				network + (pod + 1) + ":0", "kv.server.store.data-dir", directory.resolve("app-" + pod).toString(),
				"kv.server.store.restore-from", directory.resolve("backup.db").toString(), "spring.config.name", "none",
				"spring.config.import", "kv:", "kv.server.auth.enabled", true, "kv.server.auth.users.root.password",
				"correct horse", "kv.server.auth.bcrypt-cost", 4));
		properties.put("kv.server.store.type", "auto");
		properties.put("kv.config.allow", "greeting");
		if (pod > 0) {
			properties.putAll(Map.of("kv.server.name", "app-" + pod, "kv.cluster.service", SERVICE));
		}
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.registerShutdownHook(false)
			.properties(properties)
			.run();
	}

	@ImportAutoConfiguration({ KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class,
			KvClientAutoConfiguration.class, KvConfigAutoConfiguration.class })
	static class Application {

	}

	/** Uses the store while the application starts. */
	static class Waiter {

		Waiter(KvClient client) {
			logger.warn(WAITING);
			client.put("key", "value");
		}

	}

}
