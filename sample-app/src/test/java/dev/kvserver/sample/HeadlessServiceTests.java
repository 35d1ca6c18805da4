package dev.kvserver.sample;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvServerAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/** The pods of a StatefulSet, in a JVM that resolves their names with a file. */
class HeadlessServiceTests {

	private static final int PODS = 3;

	private static final String SERVICE = "app.default.svc.cluster.local";

	private static final Logger logger = LoggerFactory.getLogger(HeadlessServiceTests.class);

	@Test
	void podsFormAClusterByTheNamesOfTheService(@TempDir Path directory) throws Exception {
		// The port is fixed, so each pod has an address in a random loopback network.
		ThreadLocalRandom random = ThreadLocalRandom.current();
		String network = "127." + random.nextInt(1, 255) + "." + random.nextInt(1, 255) + ".";
		List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost"));
		for (int pod = 0; pod < PODS; pod++) {
			// The first pod finds its name and the Service by the name of this machine.
			hosts.add(pod, network + (pod + 1) + " app-" + pod + "." + SERVICE + ((pod == 0) ? " " + hostName() : ""));
		}
		Path output = directory.resolve("output");
		ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + directory,
				"-Djdk.net.hosts.file=" + Files.write(directory.resolve("hosts"), hosts), "-cp",
				System.getProperty("java.class.path"), HeadlessServiceTests.class.getName(), directory.toString(),
				network)
			.redirectErrorStream(true)
			.redirectOutput(output.toFile());
		builder.environment().put("KUBERNETES_SERVICE_HOST", network + "254");
		Process process = builder.start();
		try {
			process.waitFor(60, TimeUnit.SECONDS);
		}
		finally {
			process.destroyForcibly().waitFor();
		}
		assertThat(Files.readString(output)).containsSubsequence("app-0 wrote revision 2", "app-1 wrote revision 3",
				"app-2 wrote revision 4");
	}

	/** Does not need a name service, unlike {@code InetAddress.getLocalHost()}. */
	private static String hostName() throws IOException {
		try (InputStream name = new ProcessBuilder("uname", "-n").start().getInputStream()) {
			return new String(name.readAllBytes(), StandardCharsets.UTF_8).strip();
		}
	}

	/** Starts the pods and writes through each. They share revisions in one cluster. */
	public static void main(String[] arguments) {
		try {
			List<KvServer> servers = new ArrayList<>();
			for (int pod = 0; pod < PODS; pod++) {
				servers.add(start("app-" + pod, Path.of(arguments[0]), arguments[1] + (pod + 1)));
			}
			for (KvServer server : servers) {
				long revision = server.store().put("key", ByteString.EMPTY, Duration.ofSeconds(60));
				logger.warn("{} wrote revision {}", server.options().name(), revision);
			}
		}
		catch (RuntimeException ex) {
			logger.error("The pods have failed", ex);
		}
		Runtime.getRuntime().halt(0);
	}

	private static KvServer start(String pod, Path directory, String address) {
		Map<String, Object> properties = new HashMap<>(Map.of("kv.cluster.secret", "0123456789abcdef".repeat(2),
				"kv.server.listen.addresses", address + ":0", "kv.server.listen.metrics-addresses", address + ":0",
				"kv.server.store.data-dir", directory.resolve(pod).toString()));
		if (!pod.equals("app-0")) {
			properties.putAll(Map.of("kv.cluster.name", pod, "kv.cluster.service", SERVICE));
		}
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("pod", properties));
		context.register(KvServerAutoConfiguration.class);
		context.refresh();
		return context.getBean(KvServer.class);
	}

}
