package dev.kvserver.conformance.process;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.LeakCheck;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;
import org.jspecify.annotations.Nullable;

/** This server, without Spring, in its own JVM. */
public final class OursProcess extends RestartableProcess {

	private static final Pattern READY = Pattern.compile("Ready on port (\\d+), for members on \\[(?:.*:(\\d+))?]");

	private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

	private final boolean durable;

	private final Duration progressNotifyInterval;

	private final String authToken;

	private String heap = "1g";

	private int maxFiles;

	private boolean tls;

	private boolean oneProcessor;

	private boolean member;

	private int peerPort;

	private boolean interceptors;

	private boolean consoleAndV2;

	private @Nullable Postgres postgres;

	/** The URL of the database that has the store, if there is one. */
	private @Nullable String database;

	/**
	 * The address of its peer port if it is a replica with autopilot, otherwise empty.
	 */
	private String replica = "";

	/** The member to which it forwards calls. */
	private @Nullable OursProcess upstream;

	/**
	 * Creates a server without starting it.
	 * @param durable whether it stores its data in a directory, otherwise in memory
	 * @param progressNotifyInterval the interval of progress notifications
	 * @param authToken the value of the flag {@code --auth-token}
	 */
	public OursProcess(boolean durable, Duration progressNotifyInterval, String authToken) {
		super("kv-");
		this.durable = durable;
		this.progressNotifyInterval = progressNotifyInterval;
		this.authToken = authToken;
	}

	/**
	 * Limits the heap, and the direct memory to the same size.
	 * @param size the size in the format of {@code -Xmx}
	 * @return this
	 */
	public OursProcess withHeap(String size) {
		this.heap = size;
		return this;
	}

	/**
	 * Limits the number of open files, including connections.
	 * @param count the number, 0 for the limit of this process
	 * @return this
	 */
	public OursProcess withFiles(int count) {
		this.maxFiles = count;
		return this;
	}

	/**
	 * Also accepts connections with TLS.
	 * @return this
	 */
	public OursProcess withTls() {
		this.tls = true;
		return this;
	}

	/**
	 * Makes a durable server the only member of a cluster, with a peer port.
	 * @return this
	 */
	public OursProcess withPeerPort() {
		this.member = true;
		return this;
	}

	/**
	 * Adds the audit log, and an interceptor that may block.
	 * @return this
	 */
	public OursProcess withInterceptors() {
		this.interceptors = true;
		return this;
	}

	/**
	 * Also serves the console and the v2 API.
	 * @return this
	 */
	public OursProcess withConsoleAndV2() {
		this.consoleAndV2 = true;
		return this;
	}

	/**
	 * Keeps the store in PostgreSQL, which runs until this server is closed.
	 * @return this
	 */
	public OursProcess onPostgres() {
		this.postgres = Postgres.create("fsync=off");
		this.database = this.postgres.url(this.postgres.createDatabase());
		return this;
	}

	/**
	 * Makes a durable server a replica that forwards calls to a member in another
	 * process, which has the same heap and runs until this one is closed.
	 * @return this
	 */
	public OursProcess forwarding() {
		String network = Ports.reserveNetwork();
		this.upstream = new OursProcess(true, this.progressNotifyInterval, this.authToken);
		this.upstream.replica = network + 1;
		this.replica = network + 2;
		return this;
	}

	/**
	 * Returns the port for other members.
	 * @return the port on 127.0.0.1, or 0 if there is none
	 */
	public int peerPort() {
		return this.peerPort;
	}

	/** Lets the JVM see one processor, so that all connections share an event loop. */
	public OursProcess withOneProcessor() {
		this.oneProcessor = true;
		return this;
	}

	@Override
	public String name() {
		return this.durable ? "ours, durable" : "ours, in memory";
	}

	@Override
	public void start() {
		if (this.upstream != null && this.upstream.port() == 0) {
			this.upstream.withHeap(this.heap).start();
		}

		String data = this.durable ? directory().resolve("data").toString() : "memory";
		List<String> command = new ArrayList<>();
		if (this.maxFiles > 0) {
			command.addAll(List.of("sh", "-c", "ulimit -n " + this.maxFiles + "; exec \"$0\" \"$@\""));
		}
		command.addAll(List.of(ChildProcess.JAVA, "-Xmx" + this.heap, "-XX:MaxDirectMemorySize=" + this.heap,
				"-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"));
		if (this.oneProcessor) {
			command.add("-XX:ActiveProcessorCount=1");
		}
		command.addAll(MemberClasses.OPTIONS);
		command.addAll(List.of(OursMain.class.getName(), (this.database != null) ? this.database : data,
				Long.toString(this.progressNotifyInterval.toMillis()), this.authToken, Boolean.toString(this.tls),
				Boolean.toString(this.member), Boolean.toString(this.interceptors), this.replica,
				Boolean.toString(this.consoleAndV2)));
		Matcher ready = run(command, READY, START_TIMEOUT);
		servesOn(Integer.parseInt(ready.group(1)));
		this.peerPort = (this.member && this.replica.isEmpty()) ? Integer.parseInt(ready.group(2)) : 0;
	}

	/**
	 * Notes the state of the running server, and of the member to which it forwards.
	 * @return the check that they return to this state
	 */
	public LeakCheck leakCheck() {
		return (this.upstream != null) ? LeakCheck.of(process().pid(), this.upstream.process().pid())
				: LeakCheck.of(process().pid());
	}

	public long pid() {
		return process().pid();
	}

	/** Returns the ids of this process, and of the member to which it forwards. */
	public List<Long> pids() {
		return (this.upstream != null) ? List.of(pid(), this.upstream.pid()) : List.of(pid());
	}

	@Override
	public List<String> output() {
		return (this.upstream == null) ? super.output()
				: Stream.concat(this.upstream.output().stream(), super.output().stream()).toList();
	}

	@Override
	public void close() {
		super.close();
		if (this.upstream != null) {
			this.upstream.close();
		}
		if (this.postgres != null) {
			this.postgres.close();
		}
	}

}
