package dev.kvserver.conformance.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;

import static dev.kvserver.testing.Waiting.await;

/** The command of the distribution, with the credentials for an {@link S3Process}. */
public final class CommandProcess extends RestartableProcess {

	/** The script that starts the command. */
	public static final Path EXECUTABLE = Path.of("../../../modules/server/kv-etcd/target/etcd/bin/etcd")
		.toAbsolutePath();

	private final String host;

	private final List<String> flags;

	private String javaOptions = "";

	/**
	 * Creates a server without starting it.
	 * @param host its name and its address, on which it has etcd's usual ports
	 * @param flags further flags
	 */
	public CommandProcess(String host, List<String> flags) {
		super("command-");
		this.host = host;
		this.flags = flags;
		servesOn(2379);
	}

	/** Sets the maximum heap, such as {@code 128m}. The JVM exits if it is full. */
	public CommandProcess withHeap(String size) {
		this.javaOptions = " -Xmx" + size;
		return this;
	}

	/** Returns the command line for these arguments. */
	public static List<String> command(List<String> arguments) {
		return command(arguments, "");
	}

	private static List<String> command(List<String> arguments, String javaOptions) {
		List<String> command = new ArrayList<>(List.of("env", "JAVA_OPTS=-XX:TieredStopAtLevel=1" + javaOptions));
		command.addAll(S3Process.CREDENTIALS);
		command.add(EXECUTABLE.toString());
		command.addAll(arguments);
		return command;
	}

	@Override
	public String name() {
		return this.host + ":" + port();
	}

	/** Does not wait until the server is ready, since that can need other members. */
	@Override
	public void start() {
		List<String> command = command(this.flags, this.javaOptions);
		command.addAll(List.of("--name=" + this.host, "--listen-client-urls=http://" + name(),
				"--advertise-client-urls=http://" + name()));
		if (this.flags.stream().noneMatch((flag) -> flag.startsWith("--database-url="))) {
			command.addAll(List.of("--data-dir=data", "--listen-peer-urls=http://" + this.host + ":2380"));
		}
		run(command, Pattern.compile("^"), Duration.ofMinutes(2));
	}

	@Override
	public void awaitListening() {
		awaitLog("ready to serve client requests");
	}

	@Override
	public String host() {
		return this.host;
	}

	/** Returns the directory in which it runs. */
	@Override
	public Path workingDirectory() {
		return directory();
	}

	/** Blocks until the log has this text. */
	public void awaitLog(String text) {
		await(text).until(() -> String.join("\n", output()), (log) -> log.contains(text));
	}

	/** Returns the number of its sockets, including those that listen. Needs Linux. */
	public long openSockets() throws IOException {
		try (Stream<Path> files = Files.list(Path.of("/proc", Long.toString(process().pid()), "fd"))) {
			return files.filter(CommandProcess::isSocket).count();
		}
	}

	private static boolean isSocket(Path descriptor) {
		try {
			return Files.readSymbolicLink(descriptor).toString().startsWith("socket:");
		}
		catch (IOException ex) {
			// It was closed meanwhile.
			return false;
		}
	}

	/**
	 * Makes the writes to its files fail beyond a size, as on a full disk. Needs Linux.
	 */
	public void limitFiles(long bytes) {
		ChildProcess.of("prlimit", "--pid=" + process().pid(), "--fsize=" + bytes).run().expect(0);
	}

	/** Kills the server, and deletes its data. */
	public void lose() {
		kill();
		TemporaryDirectory.delete(directory().resolve("data"));
	}

}
