package dev.kvserver.conformance.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

import dev.kvserver.testing.Waiting;

/**
 * The network between the members of a cluster, which can lose and delay messages in each
 * direction. There is a proxy for each pair of members; a hosts file leads each member to
 * its own proxies. Members have numbers from 0.
 */
public final class PeerNetwork implements AutoCloseable {

	/** The port of all members and proxies. */
	public static final int PORT = 2380;

	private static final int BUFFER_BYTES = 1 << 16;

	private static final int ATTEMPTS = 20;

	private final int members;

	/** The first three numbers of all addresses. */
	private final String prefix;

	private final List<ServerSocket> proxies = new ArrayList<>();

	/** Guarded by this. */
	private final boolean[][] cut;

	private volatile Duration delay = Duration.ZERO;

	private PeerNetwork(int members, String prefix) throws IOException {
		this.members = members;
		this.prefix = prefix;
		this.cut = new boolean[members][members];
		try {
			for (int from = 0; from < members; from++) {
				for (int to = 0; to < members; to++) {
					if (from != to) {
						open(from, to);
					}
				}
			}
		}
		catch (IOException ex) {
			close();
			throw ex;
		}
	}

	public static PeerNetwork open(int members) {
		for (int attempt = 1;; attempt++) {
			ThreadLocalRandom random = ThreadLocalRandom.current();
			try {
				return new PeerNetwork(members, "127." + random.nextInt(1, 255) + "." + random.nextInt(255) + ".");
			}
			catch (IOException ex) {
				if (attempt == ATTEMPTS) {
					throw new UncheckedIOException(ex);
				}
			}
		}
	}

	/** Returns the address on which a member listens for the others. */
	public String host(int member) {
		return this.prefix + (member + 1);
	}

	/** Returns the address at which a member reaches another one. */
	public String proxy(int from, int to) {
		return this.prefix + (10 * (from + 1) + to + 1);
	}

	static String name(int member) {
		return "m" + member;
	}

	/** Returns the members in the form of {@code --initial-cluster}. */
	String initialCluster() {
		List<String> urls = new ArrayList<>();
		for (int i = 0; i < this.members; i++) {
			urls.add(name(i) + "=" + url(i));
		}
		return String.join(",", urls);
	}

	static String url(int member) {
		return "http://" + name(member) + ":" + PORT;
	}

	/** Returns the hosts file of a member. */
	String hosts(int member) {
		StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
		for (int i = 0; i < this.members; i++) {
			hosts.append((i == member) ? host(i) : proxy(member, i)).append(' ').append(name(i)).append('\n');
		}
		return hosts.toString();
	}

	private void open(int from, int to) throws IOException {
		ServerSocket proxy = new ServerSocket();
		this.proxies.add(proxy);
		proxy.bind(new InetSocketAddress(InetAddress.getByName(proxy(from, to)), PORT));
		start(() -> {
			while (true) {
				Socket client = proxy.accept();
				start(() -> forward(client, from, to));
			}
		});
	}

	private void forward(Socket client, int from, int to) throws IOException {
		try (client; Socket server = new Socket()) {
			awaitPath(from, to);
			server.connect(new InetSocketAddress(InetAddress.getByName(host(to)), PORT));
			server.setTcpNoDelay(true);
			client.setTcpNoDelay(true);
			start(() -> copy(server, client, to, from));
			copy(client, server, from, to);
		}
	}

	private void copy(Socket source, Socket target, int from, int to) throws IOException {
		byte[] buffer = new byte[BUFFER_BYTES];
		try (source; target) {
			InputStream input = source.getInputStream();
			for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
				awaitPath(from, to);
				target.getOutputStream().write(buffer, 0, count);
			}
		}
	}

	private void awaitPath(int from, int to) {
		Waiting.pause(this.delay);
		synchronized (this) {
			while (this.cut[from][to]) {
				try {
					wait();
				}
				catch (InterruptedException ex) {
					throw new IllegalStateException(ex);
				}
			}
		}
	}

	private static void start(Task task) {
		Thread thread = new Thread(() -> {
			try {
				task.run();
			}
			catch (IOException ex) {
				// One side has closed its connection. The other side is closed as well.
			}
		}, "peer-network");
		thread.setDaemon(true);
		thread.start();
	}

	/**
	 * Holds back the data that one member sends to another, in requests and responses. It
	 * is delivered after {@link #heal()}, as with TCP.
	 */
	synchronized void cut(int from, int to) {
		this.cut[from][to] = true;
	}

	/** Disconnects a member from all others, in both directions. */
	public void isolate(int member) {
		for (int i = 0; i < this.members; i++) {
			cut(i, member);
			cut(member, i);
		}
	}

	/** Delays all messages. */
	void delay(Duration delay) {
		this.delay = delay;
	}

	/** Ends all disturbances. */
	public synchronized void heal() {
		this.delay = Duration.ZERO;
		for (boolean[] targets : this.cut) {
			Arrays.fill(targets, false);
		}
		notifyAll();
	}

	@Override
	public void close() {
		heal();
		for (ServerSocket proxy : this.proxies) {
			try {
				proxy.close();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}
	}

	/** A task of a thread of the network. */
	@FunctionalInterface
	private interface Task {

		void run() throws IOException;

	}

}
