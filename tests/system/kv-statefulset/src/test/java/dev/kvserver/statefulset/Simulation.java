package dev.kvserver.statefulset;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs {@link Scenarios} in namespaces for users, networks, processes and mounts. So it
 * needs no root, can use any port and address, and leaves no process behind.
 */
final class Simulation {

	private static final Logger logger = LoggerFactory.getLogger(Simulation.class);

	/** A bridge otherwise changes its hardware address as pods come and go. */
	private static final String NETWORK = """
			ip link set lo up
			ip link add pods address 02:00:00:00:00:01 type bridge
			ip address add %s/16 dev pods
			ip link set pods up
			exec "$@"
			""".formatted(Node.ADDRESS);

	/** A JVM remembers addresses for 30 seconds, which would be most of each round. */
	private static final boolean DNS_DEFAULTS = Boolean.getBoolean("kv.pods.dns-defaults");

	private final Path directory;

	private final String classPath;

	private final Path archive;

	private final Path security;

	Simulation(Path directory) throws IOException {
		Node.delete(directory);
		this.directory = directory;
		this.classPath = jars(Files.createDirectories(directory.resolve("image")));
		this.archive = directory.resolve("image").resolve("classes.jsa");
		this.security = Files.write(this.archive.resolveSibling("java.security"), DNS_DEFAULTS ? List.of()
				: List.of("networkaddress.cache.ttl=1", "networkaddress.cache.negative.ttl=1"));
	}

	/** Creates an archive of the classes, which halves the time of later starts. */
	void archiveClasses() throws IOException {
		run("archive", List.of("archive", "", ""), "-XX:ArchiveClassesAtExit=" + this.archive);
	}

	/** The class path of this JVM. Archives require jars instead of directories. */
	private static String jars(Path directory) {
		List<String> jars = new ArrayList<>();
		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
			if (entry.contains("kv-spring-boot-starter-jdbc")) {
				// It would make a database the store of each pod.
				continue;
			}
			if (entry.endsWith(".jar")) {
				jars.add(entry);
			}
			else if (new File(entry).isDirectory() && !Node.files(Path.of(entry)).isEmpty()) {
				String jar = directory.resolve(jars.size() + ".jar").toString();
				ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
				StringWriter output = new StringWriter();
				PrintWriter printer = new PrintWriter(output);
				int exit = tool.run(printer, printer, "--create", "--no-compress", "--file", jar, "-C", entry, ".");
				assertThat(exit).as(output::toString).isZero();
				jars.add(jar);
			}
		}
		return String.join(File.pathSeparator, jars);
	}

	/**
	 * Runs a scenario, and blocks until it has passed. Any thread.
	 * @param name that of the directory with its logs, and after a failure its volumes
	 * @param scenario its name and its two arguments
	 */
	void run(String name, List<String> scenario) {
		try {
			run(name, scenario, Files.exists(this.archive) ? "-XX:SharedArchiveFile=" + this.archive : "-Xshare:auto");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private void run(String name, List<String> scenario, String archiveOption) throws IOException {
		Path own = Files.createDirectories(this.directory.resolve(name));
		List<String> command = new ArrayList<>(List.of("unshare", "--map-root-user", "--net", "--pid", "--fork",
				"--kill-child", "--mount-proc", "sh", "-ec", NETWORK, "node"));
		command.addAll(java());
		command
			.addAll(List.of("-Dlogback.configurationFile=node-logback.xml", Scenarios.class.getName(), own.toString()));
		command.addAll(scenario);
		command.addAll(java());
		command.addAll(List.of(archiveOption, "-Xlog:cds*=off", "-Dspring.main.banner-mode=off",
				"-Dspring.backgroundpreinitializer.ignore=true",
				"-Dlogging.pattern.console=%d{HH:mm:ss.SSS} %-5p %c{0} - %m%n",
				"-Djava.io.tmpdir=" + this.archive.getParent(), "-Djava.security.properties=" + this.security));
		ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
		builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
		Process process = builder.start();
		List<String> output = new ArrayList<>();
		try (BufferedReader lines = process.inputReader(UTF_8);
				BufferedWriter log = Files.newBufferedWriter(own.resolve("node.log"))) {
			for (String line = lines.readLine(); line != null; line = lines.readLine()) {
				log.append(line).append('\n').flush();
				output.add(line);
				if (line.contains(" has passed: ")) {
					logger.info(line.substring(line.indexOf(" - ") + 3));
					output.clear();
				}
			}
			assertThat(process.onExit().join().exitValue())
				.withFailMessage("%s has failed. The logs are in %s%n%s", name, own, String.join("\n", output))
				.isZero();
		}
		finally {
			process.destroyForcibly();
		}
		Node.delete(own.resolve("volumes"));
		Node.delete(own.resolve("pods"));
	}

	/**
	 * Most JVMs end before the second JIT compiler saves any time. But without it, TLS
	 * only reaches a few megabytes a second.
	 */
	private List<String> java() {
		int level = (System.getProperty("kv.pods.megabytes") != null) ? 4 : 1;
		return List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
				"-XX:TieredStopAtLevel=" + level, "-XX:+UseSerialGC", "-XX:-UsePerfData",
				"-XX:+UseTransparentHugePages", "-XX:MetaspaceSize=256m", "-Dkeystore.pkcs12.keyPbeIterationCount=1",
				"-Xms128m", "-Xmx512m", "-cp", this.classPath);
	}

}
