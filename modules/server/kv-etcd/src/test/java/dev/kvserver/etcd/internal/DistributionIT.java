package dev.kvserver.etcd.internal;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

/**
 * Compares the jars of the distribution with those that the command can use. It can use
 * each class that one of its classes names, each provider of a service that it names, and
 * so on. The JVM does not need annotations. The class path of this test also has the jars
 * that the distribution leaves out.
 */
class DistributionIT {

	private static final Path DISTRIBUTION = Path.of("target/etcd");

	/** The name of a class, as it is written in a class file. */
	private static final Pattern CLASS_NAME = Pattern.compile("(at|com|dev|io|javax|net|org|software)/[\\w/$]+");

	/** The packages of annotations, and of the types of their values. */
	private static final Pattern ANNOTATION = Pattern.compile("\\.(annotations?|animal_sniffer|checkerframework)\\.");

	/** Thousands of generated classes, which take long and lead to no further jar. */
	private static final Pattern AWS_MESSAGE = Pattern.compile("awssdk\\.services\\.\\w+\\.(model|transform)\\.");

	/** The AWS SDK loads these by reflection, for a pod's role and for logins. */
	private static final List<String> AWS_IDENTITIES = List.of(
			"software.amazon.awssdk.services.sts.internal.StsWebIdentityCredentialsProviderFactory",
			"software.amazon.awssdk.services.signin.auth.LoginProfileCredentialsProviderFactory",
			"software.amazon.awssdk.services.sso.auth.SsoProfileCredentialsProviderFactory",
			"software.amazon.awssdk.services.ssooidc.SsoOidcProfileTokenProviderFactory");

	@Test
	@Tag("integration")
	void noJarIsUnusedAndNoneIsMissing() throws IOException {
		try (Stream<Path> files = Files.list(Path.of("target/etcd/lib")); URLClassLoader classPath = classPath()) {
			assertThat(files.map((file) -> file.getFileName().toString()))
				.filteredOn((name) -> name.endsWith(".jar") && !name.equals("kv-etcd.jar"))
				.containsExactlyInAnyOrderElementsOf(usedJars(classPath));
		}
	}

	@Test
	@Tag("integration")
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "etcd.cmd uses no class archive")
	void aMovedDistributionStartsWithoutWritingAClassArchive(@TempDir Path moved) throws Exception {
		assertThat(Path.of("target/etcd/lib/classes.jsa")).as("the archive of the build").isNotEmptyFile();
		Process process = new ProcessBuilder("sh", "-c", "cp -Rp target/etcd/* \"$0\" && \"$0/bin/etcd\" --version",
				moved.toString())
			.start();
		assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("etcd Version");
		assertThat(process.waitFor()).isZero();
		assertThat(moved.resolve("lib/classes.jsa.for"))
			.hasSameTextualContentAs(Path.of("target/etcd/lib/classes.jsa.for"));
	}

	@ParameterizedTest
	@CsvSource({ "-XX:ActiveProcessorCount=1, G1", "-XX:+UseSerialGC, Serial", "-Xshare:off, G1" })
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "etcd.cmd does not choose a collector")
	void collectorIsG1UnlessAnotherOneIsChosen(String option, String collector) throws IOException {
		Process process = new ProcessBuilder("env", "JAVA_OPTS=-Xlog:gc " + option, "target/etcd/bin/etcd", "--version")
			.start();
		assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("Using " + collector);
	}

	/** The server needs RocksDB's native library for this system. */
	@Test
	@Timeout(value = 300, threadMode = ThreadMode.SEPARATE_THREAD)
	void launcherStartsAServerInPathsWithSpaces(@TempDir Path directory) throws Exception {
		Path copy = directory.resolve("the command");
		try (Stream<Path> files = Files.walk(DISTRIBUTION)) {
			for (Path file : files.toList()) {
				Files.copy(file, copy.resolve(DISTRIBUTION.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
			}
		}
		Process process = launcher(copy, "--data-dir=the data", "--listen-peer-urls=http://127.0.0.1:0",
				"--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://127.0.0.1:0")
			.directory(directory.toFile())
			.start();
		try {
			List<String> log = new ArrayList<>();
			boolean ready = process.inputReader(StandardCharsets.UTF_8)
				.lines()
				.peek(log::add)
				.anyMatch((line) -> line.contains("ready to serve client requests"));
			assertThat(ready).as("%s", log).isTrue();
			assertThat(log).noneMatch((line) -> line.startsWith("WARNING"));
			assertThat(directory.resolve("the data/member/db/CURRENT")).exists();
		}
		finally {
			// On Windows, the JVM is a child of the shell.
			for (ProcessHandle each : Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList()) {
				each.destroyForcibly();
				each.onExit().join();
			}
		}
	}

	/**
	 * No library can be unpacked into a directory below a file, just as none can be
	 * loaded from a directory that is mounted with {@code noexec}. The Unix socket needs
	 * Netty's epoll, the data directory RocksDB, and the backup zstd.
	 */
	@Test
	@EnabledOnOs(OS.LINUX)
	@Timeout(value = 300, threadMode = ThreadMode.SEPARATE_THREAD)
	void nativeLibrariesNeedNoTemporaryDirectory(@TempDir Path directory) throws Exception {
		Path backups = Files.createDirectories(directory.resolve("backups/timelines")).getParent();
		Map<String, String> variables = Map.of("ETCD_BACKUP_LOCATION", "file:" + backups);
		Path log = directory.resolve("log");
		ProcessBuilder launcher = launcher(DISTRIBUTION, "--listen-peer-urls=http://127.0.0.1:0",
				"--listen-client-urls=unix://localhost:1", "--advertise-client-urls=unix://localhost:1",
				"--backup-interval=50ms");
		launcher.environment().putAll(variables);
		// The options that the tests inherit may turn epoll off.
		launcher.environment()
			.put("JAVA_OPTS",
					"-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=/dev/null/tmp -Dio.netty.transport.noNative=false");
		Process process = launcher.directory(directory.toFile()).redirectOutput(log.toFile()).start();
		try {
			await("a backup").until(() -> !process.isAlive() || (Files.exists(directory.resolve("localhost:1"))
					&& Call.of(directory, variables, "backup", "verify").code() == 0));
			assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
		}
		finally {
			process.destroyForcibly().waitFor();
		}
	}

	@Test
	@EnabledOnOs(OS.LINUX)
	@Timeout(value = 300, threadMode = ThreadMode.SEPARATE_THREAD)
	void boringSslIsLoadedFromTheDistribution(@TempDir Path directory) throws Exception {
		Process process = launcher(DISTRIBUTION, "--listen-peer-urls=http://127.0.0.1:0", "--auto-tls",
				"--tls-provider=openssl", "--listen-client-urls=https://127.0.0.1:0",
				"--advertise-client-urls=https://127.0.0.1:0")
			.directory(directory.toFile())
			.start();
		try {
			assertThat(process.inputReader(StandardCharsets.UTF_8)
				.lines()
				.anyMatch((line) -> line.contains("ready to serve client requests"))).isTrue();
			assertThat(Files.readString(Path.of("/proc/" + process.pid() + "/maps")))
				.contains("lib/native/libnetty_tcnative");
		}
		finally {
			process.destroyForcibly().waitFor();
		}
	}

	@Test
	void boringSslComesWithItsLicense() {
		assertThat(DISTRIBUTION.resolve("licenses/netty-tcnative/NOTICE.txt")).isNotEmptyFile();
		assertThat(DISTRIBUTION.resolve("licenses/netty-tcnative/license/LICENSE.boringssl.txt")).isNotEmptyFile();
	}

	@Test
	void launcherPassesOptionsAndTheExitCode() throws Exception {
		ProcessBuilder launcher = launcher(DISTRIBUTION, "backup", "unknown");
		launcher.environment().put("JAVA_OPTS", "-Xlog:gc -XX:+UseParallelGC");
		Process process = launcher.start();
		assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("Using Parallel");
		assertThat(process.waitFor()).isEqualTo(2);
	}

	@ParameterizedTest
	@CsvSource({ "1.8.0_452-b09", "17.0.15+6-Debian-1deb12u1", "24+36" })
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "The older JDK is a shell script")
	void launcherRefusesAnOlderJdkInOneLine(String version, @TempDir Path jdk) throws Exception {
		Path java = Files.createDirectories(jdk.resolve("bin")).resolve("java");
		Files.writeString(java, "#!/bin/sh\necho 'openjdk full version \"%s\"' >&2\n".formatted(version));
		assertThat(java.toFile().setExecutable(true)).isTrue();
		ProcessBuilder launcher = launcher(DISTRIBUTION, "--version");
		launcher.environment().put("JAVA_HOME", jdk.toString());
		Process process = launcher.start();
		assertThat(process.inputReader(StandardCharsets.UTF_8).lines()).singleElement(STRING)
			.contains("Java 25 or later is needed", version);
		assertThat(process.waitFor()).isEqualTo(127);
	}

	private static ProcessBuilder launcher(Path distribution, String... arguments) {
		Path script = distribution.resolve(OS.WINDOWS.isCurrentOs() ? "bin/etcd.cmd" : "bin/etcd");
		ProcessBuilder launcher = new ProcessBuilder(script.toAbsolutePath().toString()).redirectErrorStream(true);
		launcher.command().addAll(List.of(arguments));
		launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
		return launcher;
	}

	/** As on a large machine, where the JVM rejects the AOT cache. */
	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "etcd.cmd uses no class archive")
	void archiveThatDoesNotFitLeavesTheOutputAlone() throws IOException {
		Process process = new ProcessBuilder("env", "JAVA_OPTS=-XX:-UseCompressedOops", "target/etcd/bin/etcd",
				"--version")
			.start();
		assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("etcd Version");
	}

	/** The usual loader would also search each module of the JDK, which is slow. */
	private static URLClassLoader classPath() throws IOException {
		List<URL> urls = new ArrayList<>();
		for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
			urls.add(Path.of(entry).toUri().toURL());
		}
		return new URLClassLoader(urls.toArray(URL[]::new));
	}

	private static Set<String> usedJars(URLClassLoader classPath) throws IOException {
		Set<String> jars = new TreeSet<>();
		Set<String> seen = new HashSet<>();
		Deque<String> names = new ArrayDeque<>(
				List.of(Main.class.getName(), CdsTrainingRun.class.getName(), "org.postgresql.Driver"));
		names.addAll(AWS_IDENTITIES);
		while (!names.isEmpty()) {
			String name = names.pop().replace('/', '.');
			URL file = (seen.add(name) && !AWS_MESSAGE.matcher(name).find())
					? classPath.findResource(name.replace('.', '/') + ".class") : null;
			if (file == null || ANNOTATION.matcher(name).find()) {
				continue;
			}
			URLConnection connection = file.openConnection();
			if (connection instanceof JarURLConnection jar) {
				jars.add(Path.of(jar.getJarFile().getName()).getFileName().toString());
			}
			CLASS_NAME.matcher(read(connection)).results().forEach((match) -> names.push(match.group()));
			for (URL providers : Collections.list(classPath.findResources("META-INF/services/" + name))) {
				read(providers.openConnection()).lines().map(String::strip).forEach(names::push);
			}
		}
		return jars;
	}

	private static String read(URLConnection connection) throws IOException {
		try (InputStream content = connection.getInputStream()) {
			return new String(content.readAllBytes(), StandardCharsets.ISO_8859_1);
		}
	}

}
