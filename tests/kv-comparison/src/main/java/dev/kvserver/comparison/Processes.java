package dev.kvserver.comparison;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

import org.springframework.util.FileSystemUtils;

/** The processes of one set-up, with their logs and data in one directory. */
final class Processes implements AutoCloseable {

	static final String HOST = "127.0.0.1";

	/**
	 * The heap is resident from the start, so that any growth is outside of it. Compiler
	 * threads never end, so that their time is known. Hazelcast asks for the packages.
	 */
	private static final String JVM_OPTIONS = """
			-Xms1g -Xmx1g -XX:+AlwaysPreTouch -XX:+UseG1GC -XX:-UseDynamicNumberOfCompilerThreads
			--add-modules java.se --add-exports java.base/jdk.internal.ref=ALL-UNNAMED
			--add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED
			--add-opens java.management/sun.management=ALL-UNNAMED
			--add-opens jdk.management/com.sun.management.internal=ALL-UNNAMED""";

	private final Path directory;

	private final Path data;

	private final List<Process> all = new CopyOnWriteArrayList<>();

	private final List<Instance> jvms = new ArrayList<>();

	private final List<Process> redis = new ArrayList<>();

	private final Set<Integer> ports = new HashSet<>();

	Processes(Path directory) throws IOException {
		FileSystemUtils.deleteRecursively(directory);
		this.directory = directory.toAbsolutePath();
		this.data = Files.createDirectories(this.directory.resolve("data"));
		Runtime.getRuntime().addShutdownHook(new Thread(() -> this.all.forEach(Process::destroyForcibly)));
	}

	int freePort() throws IOException {
		try (ServerSocket socket = new ServerSocket(0)) {
			if (this.ports.add(socket.getLocalPort())) {
				return socket.getLocalPort();
			}
		}
		return freePort();
	}

	Path newDirectory() throws IOException {
		return Files.createTempDirectory(this.data, "");
	}

	/** Starts the application with properties such as {@code a=b}. Does not wait. */
	Instance application(String profile, String... properties) throws IOException {
		Path log = this.directory.resolve("application-" + this.all.size() + ".log");
		List<String> command = new ArrayList<>();
		command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
		command.addAll(List.of(JVM_OPTIONS.split("\\s+")));
		command.addAll(List.of("-cp", System.getProperty("java.class.path"), ComparisonApplication.class.getName(),
				"--spring.profiles.active=" + profile, "--logging.file.name=" + log,
				"--comparison.database=" + this.data.resolve("database").toUri()));
		for (String property : properties) {
			command.add("--" + property);
		}
		Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
			.start();
		this.all.add(process);
		this.jvms.add(new Instance(process));
		return new Instance(process);
	}

	/** Starts Redis or a sentinel with lines of configuration, and returns its port. */
	int redis(boolean sentinel, String configuration) throws IOException {
		int port = freePort();
		Path home = newDirectory();
		Files.writeString(home.resolve("redis.conf"), "bind %s\nport %d\n%s\n".formatted(HOST, port, configuration));
		List<String> command = sentinel ? List.of("redis-server", "redis.conf", "--sentinel")
				: List.of("redis-server", "redis.conf");
		Process process = new ProcessBuilder(command).directory(home.toFile())
			.redirectErrorStream(true)
			.redirectOutput(this.directory.resolve("redis-" + this.all.size() + ".log").toFile())
			.start();
		this.all.add(process);
		this.redis.add(process);
		while (!listens(port)) {
			if (!process.isAlive()) {
				throw new IOException("Redis has exited");
			}
			Load.pause(Duration.ofMillis(20).toNanos());
		}
		return port;
	}

	private static boolean listens(int port) {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			return socket.isConnected();
		}
		catch (IOException ex) {
			return false;
		}
	}

	/** All JVMs, including an external KV Server. */
	List<Instance> jvms() {
		return this.jvms;
	}

	/** The primary, which was started first. */
	Process redisPrimary() {
		return this.redis.get(0);
	}

	/** The processor time of all processes so far, without that of JIT compilers. */
	long cpuNanos() throws IOException {
		long nanos = 0;
		for (Process process : this.all) {
			nanos += process.info().totalCpuDuration().orElseThrow().toNanos();
			try (DirectoryStream<Path> threads = Files
				.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
				for (Path thread : threads) {
					nanos -= compilerNanos(thread);
				}
			}
		}
		return nanos;
	}

	private static long compilerNanos(Path thread) throws IOException {
		try {
			if (!Files.readString(thread.resolve("comm")).contains(" CompilerThre")) {
				return 0;
			}
		}
		catch (IOException ex) {
			return 0; // the thread has ended
		}
		String times = Files.readString(thread.resolve("schedstat"));
		return Long.parseLong(times.substring(0, times.indexOf(' ')));
	}

	/** The resident memory of all processes, without mapped files. */
	long residentBytes() throws IOException {
		long kilobytes = 0;
		for (Process process : this.all) {
			for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
				kilobytes += line.startsWith("RssAnon:") ? Long.parseLong(line.replaceAll("\\D", "")) : 0;
			}
		}
		return kilobytes << 10;
	}

	/** Kills the processes and deletes their data. The logs remain. */
	@Override
	public void close() throws IOException {
		for (Process process : this.all) {
			List<ProcessHandle> forks = process.descendants().toList();
			process.destroyForcibly().onExit().join();
			forks.forEach(ProcessHandle::destroyForcibly);
		}
		FileSystemUtils.deleteRecursively(this.data);
	}

}
