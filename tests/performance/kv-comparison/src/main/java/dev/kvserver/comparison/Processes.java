package dev.kvserver.comparison;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;
import org.jspecify.annotations.Nullable;

import org.springframework.util.FileSystemUtils;

import static java.util.Objects.requireNonNull;

/** The processes of one set-up, with their logs and data in one directory. */
final class Processes implements AutoCloseable {

	static final String HOST = "127.0.0.1";

	/**
	 * The heap is resident from the start. Compiler threads never end, so that their time
	 * is known, and keep their queues during a pause. Less inlining shortens the warm-up.
	 * Hazelcast asks for the packages.
	 */
	private static final String JVM_OPTIONS = """
			-Xms1g -Xmx1g -XX:+AlwaysPreTouch -XX:+UseG1GC -XX:-UseDynamicNumberOfCompilerThreads
			-XX:TieredCompileTaskTimeout=600000 -XX:+UseTransparentHugePages
			-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000
			--add-modules java.se --add-exports java.base/jdk.internal.ref=ALL-UNNAMED
			--add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED
			--add-opens java.management/sun.management=ALL-UNNAMED
			--add-opens jdk.management/com.sun.management.internal=ALL-UNNAMED""";

	private final Path directory;

	private final Path data;

	private final List<ChildProcess> all = new ArrayList<>();

	private final List<ChildProcess> jvms = new ArrayList<>();

	private final List<ChildProcess> redis = new ArrayList<>();

	private final List<Path> compilers = new ArrayList<>();

	private final Map<ProcessHandle, Duration> cpuTimes = new HashMap<>();

	/** The first process of PostgreSQL, whose children do all the work. */
	private final List<ProcessHandle> databases = new ArrayList<>();

	private final List<Runnable> cleanUps = new CopyOnWriteArrayList<>();

	private final List<String> jvmOptions;

	private @Nullable DelayedDatabase delayedDatabase;

	Processes(Path directory, String... jvmOptions) throws IOException {
		this.jvmOptions = List.of(jvmOptions);
		FileSystemUtils.deleteRecursively(directory);
		this.directory = directory.toAbsolutePath();
		this.data = Files.createDirectories(this.directory.resolve("data"));
		Runtime.getRuntime().addShutdownHook(new Thread(() -> this.cleanUps.forEach(Runnable::run)));
	}

	Path newDirectory() throws IOException {
		return Files.createTempDirectory(this.data, "");
	}

	/** Starts the application with properties such as {@code a=b}. Does not wait. */
	Instance application(String profile, String... properties) throws IOException {
		Path log = this.directory.resolve("application-" + this.all.size() + ".log");
		String[] options = Stream.concat(Stream.of(JVM_OPTIONS.split("\\s+")), this.jvmOptions.stream())
			.toArray(String[]::new);
		ChildProcess process = ChildProcess.java(ComparisonApplication.class, options)
			.arguments("--spring.profiles.active=" + profile, "--logging.file.name=" + log,
					"--comparison.database=" + this.data.resolve("database").toUri())
			.arguments(Stream.of(properties).map((property) -> "--" + property).toList())
			.errorsTo(log)
			.timeout(Duration.ofHours(1))
			.start();
		this.all.add(process);
		this.jvms.add(process);
		return new Instance(process);
	}

	/** Starts Redis or a sentinel with lines of configuration, and returns its port. */
	int redis(boolean sentinel, String configuration) throws IOException {
		int port = Ports.reserve();
		Path home = newDirectory();
		Files.writeString(home.resolve("redis.conf"), "bind %s\nport %d\n%s\n".formatted(HOST, port, configuration));
		List<String> command = sentinel ? List.of("redis-server", "redis.conf", "--sentinel")
				: List.of("redis-server", "redis.conf");
		ChildProcess process = ChildProcess.of(command)
			.directory(home)
			.logTo(this.directory.resolve("redis-" + this.all.size() + ".log"))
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

	/** Starts a member of etcd. Does not wait. */
	void etcd(String name, String clientUrl, String peerUrl, String cluster) throws IOException {
		this.all.add(
				ChildProcess
					.of("../../system/kv-conformance/etcd/bin/etcd", "--name=" + name, "--data-dir=" + newDirectory(),
							"--listen-client-urls=" + clientUrl, "--advertise-client-urls=" + clientUrl,
							"--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl,
							"--initial-cluster=" + cluster)
					.logTo(this.directory.resolve("etcd-" + name + ".log"))
					.start());
	}

	/**
	 * Starts PostgreSQL with its defaults, and returns the JDBC URL of an empty database.
	 */
	String postgres() {
		Postgres server = startPostgres();
		return server.url(server.createDatabase());
	}

	/**
	 * Like {@link #postgres()}, but each round trip to that URL is delayed.
	 * @param settings what differs from PostgreSQL's defaults, such as {@code a=b}
	 */
	String delayedPostgres(String... settings) {
		DelayedDatabase database = new DelayedDatabase(startPostgres(settings));
		this.cleanUps.add(database::close);
		this.delayedDatabase = database;
		return database.url();
	}

	DelayedDatabase delayedDatabase() {
		return requireNonNull(this.delayedDatabase, "The set-up has no delayed database");
	}

	private Postgres startPostgres(String... settings) {
		List<ProcessHandle> others = ProcessHandle.current().children().toList();
		Postgres server = Postgres.create(settings);
		this.cleanUps.add(server::close);
		ProcessHandle.current().children().filter((child) -> !others.contains(child)).forEach(this.databases::add);
		return server;
	}

	private static boolean listens(int port) {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
			return socket.isConnected();
		}
		catch (IOException ex) {
			return false;
		}
	}

	/** The number of JVMs, including an external KV Server. */
	int jvmCount() {
		return this.jvms.size();
	}

	/** The primary, which was started first. */
	ChildProcess redisPrimary() {
		return this.redis.get(0);
	}

	/** Whether a fork of Redis writes a snapshot. */
	boolean isRedisSaving() {
		return this.redis.stream().anyMatch((process) -> process.handle().children().findAny().isPresent());
	}

	/**
	 * The processor time of all processes so far. Those that have ended, such as a worker
	 * of the database, count with the time that was last seen.
	 */
	long cpuNanos() {
		Stream
			.concat(this.all.stream().map(ChildProcess::handle),
					this.databases.stream().flatMap(ProcessHandle::children))
			.forEach((process) -> process.info()
				.totalCpuDuration()
				.ifPresent((time) -> this.cpuTimes.put(process, time)));
		return this.cpuTimes.values().stream().mapToLong(Duration::toNanos).sum();
	}

	/** The part of the processor time that JIT compilers have used. */
	long compilerNanos() throws IOException {
		if (this.compilers.isEmpty()) {
			for (ChildProcess jvm : this.jvms) {
				try (Stream<Path> threads = Files.list(Path.of("/proc/" + jvm.pid() + "/task"))) {
					threads.filter((thread) -> contains(thread.resolve("comm"), " CompilerThre"))
						.forEach(this.compilers::add);
				}
			}
		}
		long nanos = 0;
		for (Path thread : this.compilers) {
			String times = Files.readString(thread.resolve("schedstat"));
			nanos += Long.parseLong(times.substring(0, times.indexOf(' ')));
		}
		return nanos;
	}

	/** Whether a compiler has work, even if it waits for a processor. */
	boolean isCompiling() {
		return this.compilers.stream().anyMatch((thread) -> contains(thread.resolve("stat"), ") R "));
	}

	private static boolean contains(Path fileOfThread, String text) {
		try {
			return Files.readString(fileOfThread).contains(text);
		}
		catch (IOException ex) {
			return false; // the thread has ended
		}
	}

	/**
	 * Ends the processes and deletes their data. A profiler has time to write its file.
	 */
	@Override
	public void close() throws IOException {
		this.jvms.forEach((jvm) -> jvm.handle().destroy());
		for (ChildProcess jvm : this.jvms) {
			jvm.handle().onExit().completeOnTimeout(jvm.handle(), 5, TimeUnit.SECONDS).join();
		}
		for (ChildProcess process : this.all) {
			List<ProcessHandle> forks = process.handle().descendants().toList();
			process.close();
			forks.forEach(ProcessHandle::destroyForcibly);
		}
		this.cleanUps.forEach(Runnable::run);
		this.cleanUps.clear();
		FileSystemUtils.deleteRecursively(this.data);
	}

}
