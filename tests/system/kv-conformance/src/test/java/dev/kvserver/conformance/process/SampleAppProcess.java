package dev.kvserver.conformance.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;

/** The sample application in docs/cluster-sample, started from its jar on free ports. */
public final class SampleAppProcess extends RestartableProcess {

	private static final Pattern PORT = Pattern.compile("KV server started on \\S+?:(\\d+)");

	/**
	 * The server accepts connections before this line, but unknown paths return 503 until
	 * then.
	 */
	private static final Pattern READY = Pattern.compile("Started \\w+ in ");

	private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

	private static final Pattern SPRINGS_PORT = Pattern.compile("gRPC Server started, listening on .*port: (\\d+)");

	private final List<String> arguments;

	/** Finds the port that the clients of a test use. */
	private final Pattern portLine;

	private List<String> javaOptions = List.of();

	/**
	 * Creates the application without starting it.
	 * @param arguments further arguments
	 */
	public SampleAppProcess(String... arguments) {
		this(PORT, List.of(arguments));
	}

	private SampleAppProcess(Pattern portLine, List<String> arguments) {
		super("sample-");
		this.portLine = portLine;
		this.arguments = arguments;
	}

	/** Creates an application whose {@link #port()} is that of Spring's gRPC server. */
	public static SampleAppProcess onSpringsServer(Duration progressInterval, String... arguments) {
		Stream<String> exposing = Stream.of("--kv.server.grpc.expose-on-application-server=true",
				"--spring.grpc.server.address=127.0.0.1", "--spring.grpc.server.port=0",
				"--kv.server.watch.progress-notify-interval=" + progressInterval.toMillis() + "ms");
		return new SampleAppProcess(SPRINGS_PORT, Stream.concat(exposing, Stream.of(arguments)).toList());
	}

	/** Limits the heap to a size such as {@code 256m}. */
	public SampleAppProcess withHeap(String size) {
		this.javaOptions = List.of("-Xmx" + size);
		return this;
	}

	@Override
	public String name() {
		return "sample application";
	}

	@Override
	public void start() {
		List<String> command = new ArrayList<>(
				List.of(ChildProcess.JAVA, "--server.port=0", "--kv.server.listen.addresses=127.0.0.1:0",
						"--kv.server.http.allowed-origins=*", "--kv.server.auth.bcrypt-cost=4",
						"--sample.coordination.enabled=false", "--kv.server.interceptors.audit=false"));
		// The responses are compared with those of etcd, which begins at revision 1.
		command.add("--kv.server.store.continue-revisions=false");
		command.addAll(1, classes());
		command.addAll(1, this.javaOptions);
		command.addAll(this.arguments);
		run(command, READY, START_TIMEOUT);
		servesOn(output().stream()
			.map(this.portLine::matcher)
			.filter(Matcher::find)
			.map((port) -> Integer.parseInt(port.group(1)))
			.findFirst()
			.orElseThrow());
	}

	/**
	 * The AOT cache of the profile "aot" halves the time of a start. The JVM only uses it
	 * in the directory of the training run, and with the same native access.
	 */
	private static List<String> classes() {
		return hasCache() ? List.of("-XX:AOTCache=app.aot", "--enable-native-access=ALL-UNNAMED", "-jar",
				jar().getFileName().toString()) : List.of("-jar", jar().toString());
	}

	@Override
	Path workingDirectory() {
		return hasCache() ? jar().resolveSibling("app") : directory();
	}

	private static boolean hasCache() {
		return jar().resolveSibling("app/app.aot").toFile().lastModified() >= jar().toFile().lastModified();
	}

	private static Path jar() {
		Path target = Path.of(System.getProperty("basedir", "."), "../../../docs/cluster-sample/target").normalize();
		try (Stream<Path> files = Files.list(target)) {
			return files.filter((file) -> file.getFileName().toString().matches("cluster-sample-.*\\.jar"))
				.findFirst()
				.orElseThrow(() -> new AssertionError("No jar in " + target + ": run ./mvnw package"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Build the cluster sample with ./mvnw package", ex);
		}
	}

}
