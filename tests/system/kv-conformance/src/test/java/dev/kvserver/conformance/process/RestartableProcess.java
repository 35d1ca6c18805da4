package dev.kvserver.conformance.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.testing.ChildProcess;
import org.jspecify.annotations.Nullable;

/**
 * The base class of all servers under test. Their directory remains when the process is
 * restarted.
 */
abstract class RestartableProcess implements ServerUnderTest {

	private final TemporaryDirectory directory;

	private @Nullable ChildProcess process;

	private int port;

	RestartableProcess(String directoryPrefix) {
		this.directory = new TemporaryDirectory(directoryPrefix);
	}

	final Path directory() {
		return this.directory.path();
	}

	/**
	 * Starts the process and blocks until it has written the line that shows that it is
	 * ready.
	 */
	final Matcher run(List<String> command, Pattern readyLine, Duration timeout) {
		// The flags of another etcd in the environment must not be used.
		this.process = ChildProcess.of(command)
			.directory(workingDirectory())
			.withoutVariables("ETCD_")
			.withoutVariables("ETCDCTL_")
			.timeout(timeout)
			.start();
		Matcher ready = readyLine.matcher("");
		this.process.readUntil((line) -> ready.reset(line).find());
		return ready;
	}

	Path workingDirectory() {
		return directory();
	}

	/** Returns the process that was started last. */
	final ChildProcess process() {
		return Objects.requireNonNull(this.process);
	}

	final void servesOn(int port) {
		this.port = port;
	}

	@Override
	public final int port() {
		return this.port;
	}

	@Override
	public final void kill() {
		if (this.process != null) {
			this.process.close();
		}
	}

	@Override
	public List<String> output() {
		return (this.process != null) ? this.process.output().lines().toList() : List.of();
	}

	@Override
	public void close() {
		kill();
		this.directory.delete();
	}

	/** Returns the resident memory of the running process. Needs Linux. */
	public long residentBytes() throws IOException {
		String status = Files.readString(Path.of("/proc", Long.toString(process().pid()), "status"));
		return Long.parseLong(status.replaceFirst("(?s).*VmRSS:\\s*(\\d+) kB.*", "$1")) << 10;
	}

	/** Stops the process (SIGSTOP), which keeps its connections. */
	public void suspend() {
		process().signal("STOP");
	}

	/** Continues a suspended process. */
	public void resume() {
		process().signal("CONT");
	}

}
