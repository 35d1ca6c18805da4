package dev.kvserver.statefulset;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;

import dev.kvserver.testing.Waiting;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * One process of the application, with its readiness probe and its load. The load begins
 * when the application has started, ready or not, and ends before it is stopped.
 * Thread-safe.
 */
final class Container implements WebService.Endpoint {

	private static final Duration INTERVAL = Duration.ofMillis(300);

	private static final int MAX_PROBE_MILLIS = 10_000;

	private static final int MAX_REQUEST_MILLIS = 120_000;

	private final String name;

	private final InetAddress address;

	private final int startupPort;

	private final Process process;

	private final History history;

	private volatile boolean stopped;

	private volatile boolean ready;

	private volatile boolean wasReady;

	private volatile PodStatus status = PodStatus.UNKNOWN;

	/** When the last acknowledged write began. */
	private volatile long writtenNanos = Long.MIN_VALUE;

	Container(String name, InetAddress address, int startupPort, Process process, History history) {
		this.name = name;
		this.address = address;
		this.startupPort = startupPort;
		this.process = process;
		this.history = history;
		repeat(() -> {
			this.ready = probe();
			if (this.ready) {
				this.wasReady = true;
			}
		});
	}

	void startLoad() {
		repeat(() -> this.status = askForStatus());
		repeat(this::use);
	}

	private void repeat(Runnable action) {
		new Thread(() -> {
			while (!this.stopped) {
				action.run();
				Waiting.pause(INTERVAL);
			}
		}, this.name).start();
	}

	private boolean probe() {
		try {
			if (!this.wasReady) {
				new Socket(this.address, this.startupPort).close();
			}
			URI uri = URI.create("http://" + this.address.getHostAddress() + ":" + PodSpec.PROBE_PORT + "/readyz");
			HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
			connection.setConnectTimeout(MAX_PROBE_MILLIS);
			connection.setReadTimeout(MAX_PROBE_MILLIS);
			try {
				return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
			}
			finally {
				connection.disconnect();
			}
		}
		catch (IOException ex) {
			return false;
		}
	}

	private PodStatus askForStatus() {
		try {
			return PodStatus.parse(ask("status"));
		}
		catch (IOException ex) {
			return PodStatus.UNKNOWN;
		}
	}

	private void use() {
		if (!this.status.equals(PodStatus.UNKNOWN)) {
			use("write " + this.history.nextNumber(), true);
			use("read", false);
		}
	}

	private void use(String request, boolean write) {
		long begin = System.nanoTime();
		try {
			String[] words = ask(request).get(0).split(" ", 2);
			this.history.add(new History.Operation(this.name, write, Long.parseLong(words[0]), Long.parseLong(words[1]),
					begin, System.nanoTime()));
			if (write) {
				this.writtenNanos = begin;
			}
		}
		catch (IOException ex) {
			if (!this.stopped) {
				this.history.fail(this.name + ", " + request + ": " + ex.getMessage());
			}
		}
	}

	/**
	 * Sends a request to {@link PodApplication}, and blocks until it has the response.
	 * @throws IOException if the request has failed, or may have
	 */
	List<String> ask(String request) throws IOException {
		try (Socket socket = new Socket(Proxy.NO_PROXY)) {
			socket.connect(new InetSocketAddress(this.address, PodApplication.PORT), MAX_REQUEST_MILLIS);
			socket.setSoTimeout(MAX_REQUEST_MILLIS);
			socket.getOutputStream().write((request + "\n").getBytes(UTF_8));
			List<String> lines = new String(socket.getInputStream().readAllBytes(), UTF_8).lines().toList();
			if (lines.isEmpty() || !lines.get(lines.size() - 1).equals(PodApplication.DONE)) {
				throw new IOException(String.join(" ", lines));
			}
			return lines.subList(0, lines.size() - 1);
		}
	}

	/** Whether the application takes requests, which can be later than its readiness. */
	boolean responds() {
		try {
			return !ask("read").isEmpty();
		}
		catch (IOException ex) {
			return false;
		}
	}

	boolean isReady() {
		return this.ready && !this.stopped;
	}

	@Override
	public boolean hasBeenReady() {
		return this.wasReady && !this.stopped;
	}

	@Override
	public InetAddress address() {
		return this.address;
	}

	PodStatus status() {
		return this.stopped ? PodStatus.UNKNOWN : this.status;
	}

	boolean hasWrittenSince(long nanos) {
		return this.writtenNanos > nanos;
	}

	boolean isAlive() {
		return this.process.isAlive();
	}

	/** Whether it was told to end. */
	@Override
	public boolean isStopped() {
		return this.stopped;
	}

	/** Sends SIGTERM. */
	void terminate() {
		this.stopped = true;
		this.process.destroy();
	}

	/** Sends SIGKILL, and blocks until the process has ended. */
	void kill() {
		this.stopped = true;
		this.process.destroyForcibly().onExit().join();
	}

}
