package dev.kvserver.conformance.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A real etcd, by default with one member. It needs its ports in advance, since it
 * advertises them. If another process takes one of them, others are tried.
 */
public final class EtcdProcess extends RestartableProcess {

	private static final Pattern READY = Pattern.compile("ready to serve client requests|serving client traffic");

	private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

	private static final int START_ATTEMPTS = 5;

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

	@Override
	public void start() {
		for (int attempt = 1;; attempt++) {
			List<Integer> ports = freePorts();
			servesOn(ports.get(0));
			try {
				run(command(ports.get(0), ports.get(1)), READY, START_TIMEOUT);
				return;
			}
			catch (AssertionError ex) {
				boolean taken = String.join("\n", output()).contains("address already in use");
				if (!taken || attempt == START_ATTEMPTS) {
					throw ex;
				}
			}
		}
	}

	/**
	 * Restarts the member on its last port, so that clients can reconnect.
	 * @throws AssertionError see {@link #startAt}
	 */
	public void startAgain() {
		startAt(port());
	}

	/**
	 * Starts the member on a port. Blocks until it is ready.
	 * @param port the port
	 * @throws AssertionError if it is not ready in time, for example because another
	 * process uses the port
	 */
	public void startAt(int port) {
		servesOn(port);
		run(command(port, freePorts().get(1)), READY, START_TIMEOUT);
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

	/** Returns ports that were free a moment ago. */
	static List<Integer> freePorts() {
		InetAddress loopback = InetAddress.getLoopbackAddress();
		try (ServerSocket client = new ServerSocket(0, 1, loopback);
				ServerSocket peer = new ServerSocket(0, 1, loopback)) {
			return List.of(client.getLocalPort(), peer.getLocalPort());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
