package dev.kvserver.conformance.process;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import dev.kvserver.testing.Ports;

/**
 * A real etcd, by default with one member. It needs its ports in advance, since it
 * advertises them.
 */
public final class EtcdProcess extends RestartableProcess {

	private static final Pattern READY = Pattern.compile("ready to serve client requests|serving client traffic");

	private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

	private final EtcdBinary binary;

	private final List<String> flags;

	/**
	 * Creates a member without starting it. With {@code --cert-file}, clients have to use
	 * TLS.
	 * @param binary the executable of the server
	 * @param flags further flags, which replace those of this class
	 */
	public EtcdProcess(EtcdBinary binary, String... flags) {
		super("etcd-");
		this.binary = binary;
		this.flags = List.of(flags);
	}

	/**
	 * Starts a member with the cheapest hashes of passwords. It does not sync its files,
	 * if the version supports that. This is faster, and has no other effect on clients.
	 * @param binary the executable of the server
	 * @param flags further flags
	 * @return the running member
	 */
	public static EtcdProcess startFast(EtcdBinary binary, String... flags) {
		List<String> all = new ArrayList<>(List.of("--bcrypt-cost=4"));
		all.addAll(List.of(flags));
		if (binary.isAtLeast(3, 5)) {
			all.add("--unsafe-no-fsync");
		}
		EtcdProcess etcd = new EtcdProcess(binary, all.toArray(String[]::new));
		etcd.start();
		return etcd;
	}

	/**
	 * Prepares a member of a cluster without starting it. Its election timeout is that of
	 * {@link MemberProcess}.
	 * @param name the name of the member
	 * @param host its address for other members
	 * @param initialCluster the members, in the form of {@code --initial-cluster}
	 * @param joining whether it joins an existing cluster
	 * @return the member
	 */
	public static EtcdProcess member(String name, String host, String initialCluster, boolean joining) {
		String url = "http://" + host + ":2380";
		return new EtcdProcess(EtcdBinary.reference(), "--name=" + name, "--listen-peer-urls=" + url,
				"--initial-advertise-peer-urls=" + url, "--initial-cluster=" + initialCluster,
				"--initial-cluster-state=" + (joining ? "existing" : "new"), "--heartbeat-interval=50",
				"--election-timeout=500", "--unsafe-no-fsync");
	}

	/**
	 * Returns the data directory, so that tests can create it before the first start.
	 * @return a directory that does not exist before the first start
	 */
	public Path dataDirectory() {
		return directory().resolve("data");
	}

	@Override
	public String name() {
		return "etcd " + this.binary.version();
	}

	/** Keeps the port of an earlier start, so that clients can reconnect. */
	@Override
	public void start() {
		startAt((port() != 0) ? port() : Ports.reserve());
	}

	/**
	 * Starts the member on a port. Blocks until it is ready.
	 * @param port the port
	 * @throws AssertionError if it is not ready in time, for example because another
	 * process uses the port
	 */
	public void startAt(int port) {
		servesOn(port);
		run(command(port, Ports.reserve()), READY, START_TIMEOUT);
	}

	private List<String> command(int clientPort, int peerPort) {
		boolean tls = this.flags.stream().anyMatch((flag) -> flag.startsWith("--cert-file="));
		String clientUrl = (tls ? "https" : "http") + "://127.0.0.1:" + clientPort;
		String peerUrl = "http://127.0.0.1:" + peerPort;
		List<String> command = new ArrayList<>(
				List.of(this.binary.path().toString(), "--name=default", "--data-dir=" + dataDirectory(),
						"--logger=zap", "--log-outputs=stderr", "--listen-client-urls=" + clientUrl,
						"--advertise-client-urls=" + clientUrl, "--listen-peer-urls=" + peerUrl,
						"--initial-advertise-peer-urls=" + peerUrl, "--initial-cluster=default=" + peerUrl));
		command.addAll(this.flags);
		return command;
	}

}
