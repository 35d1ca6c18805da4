package dev.kvserver.conformance.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;
import org.jspecify.annotations.Nullable;

/**
 * A member of a cluster in a JVM of its own.
 */
public final class MemberProcess extends RestartableProcess {

	private static final Pattern READY = Pattern.compile("Ready on port (\\d+)");

	private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

	/** The library of Debian's package libfaketime. */
	private static final @Nullable Path CLOCK_LIBRARY = Stream.of("x86_64", "aarch64")
		.map((machine) -> Path.of("/usr/lib", machine + "-linux-gnu", "faketime", "libfaketimeMT.so.1"))
		.filter(Files::exists)
		.findFirst()
		.orElse(null);

	private final String name;

	private final String listenHost;

	private final String initialCluster;

	private boolean joining;

	private boolean debuggable;

	/**
	 * Prepares a member without starting it.
	 * @param name the name of the member
	 * @param listenHost the address to listen on for other members
	 * @param initialCluster the members, in the form of {@code --initial-cluster}
	 * @param hosts the content of the hosts file with which this process resolves names
	 */
	public MemberProcess(String name, String listenHost, String initialCluster, String hosts) {
		super("member-");
		this.name = name;
		this.listenHost = listenHost;
		this.initialCluster = initialCluster;
		write(hostsFile(), hosts);
	}

	private static void write(Path file, String content) {
		try {
			Files.writeString(file, content);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private Path hostsFile() {
		return directory().resolve("hosts");
	}

	/** Whether {@link #moveClock} is possible on this machine. */
	public static boolean canMoveClock() {
		return CLOCK_LIBRARY != null;
	}

	/**
	 * Changes the wall clock of this process within a second. Must also be called before
	 * its first start.
	 * @param ahead the difference from the clock of the machine, may be negative
	 */
	public void moveClock(Duration ahead) {
		write(clockFile(), "%+d\n".formatted(ahead.toSeconds()));
	}

	private Path clockFile() {
		return directory().resolve("clock");
	}

	/** The monotonic clock is not changed. */
	private List<String> withClock() {
		return Files.exists(clockFile())
				? List.of("env", "LD_PRELOAD=" + CLOCK_LIBRARY, "FAKETIME_TIMESTAMP_FILE=" + clockFile(),
						"FAKETIME_CACHE_DURATION=1", "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0")
				: List.of();
	}

	@Override
	public String name() {
		return this.name;
	}

	@Override
	public void start() {
		start(MemberClasses.OPTIONS);
	}

	/** Starts the process with options for its class path. */
	void start(List<String> classes) {
		List<String> command = new ArrayList<>(withClock());
		command.addAll(List.of(ChildProcess.JAVA, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
				"-XX:+ExitOnOutOfMemoryError", "-Djdk.net.hosts.file=" + hostsFile()));
		if (this.debuggable) {
			command.add(HungDisk.option(this.listenHost));
		}
		command.addAll(classes);
		command.addAll(List.of(MemberMain.class.getName(), this.name, dataDirectory().toString(), this.listenHost,
				this.initialCluster, Boolean.toString(this.joining)));
		servesOn(Integer.parseInt(run(command, READY, START_TIMEOUT).group(1)));
	}

	/** Returns the data directory. Tests may create files beside it. */
	public Path dataDirectory() {
		return directory().resolve("data");
	}

	/** Lets the member join an existing cluster when it is started without data. */
	public void join() {
		this.joining = true;
	}

	/**
	 * Deletes the data, so that the next start joins an existing cluster. The process
	 * must not be running.
	 */
	public void loseData() {
		TemporaryDirectory.delete(dataDirectory());
		join();
	}

	/** Sends SIGTERM and blocks until the server is closed and the process has ended. */
	public void terminate() {
		process().terminate();
	}

	/**
	 * Makes all writes to files fail, as on a full disk.
	 * @param full whether writes fail from now on
	 */
	public void fillDisk(boolean full) {
		ChildProcess.of("prlimit", "--pid", pid(), "--fsize=" + (full ? "0" : "unlimited") + ":unlimited")
			.run()
			.expect(0);
	}

	/** Allows {@link #hangDisk()} from the next start on. */
	public void allowHungDisk() {
		this.debuggable = true;
	}

	/**
	 * Lets the syncs of the process hang.
	 * @return what ends this when it is closed
	 */
	public HungDisk hangDisk() {
		return new HungDisk(this.listenHost);
	}

	private String pid() {
		return Long.toString(process().pid());
	}

}
