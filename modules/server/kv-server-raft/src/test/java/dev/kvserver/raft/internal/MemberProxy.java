package dev.kvserver.raft.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.testing.Waiting;

/**
 * Listens at the peer URL of a member of a {@link ServerCluster}, and forwards to its
 * actual address. It affects the connections that others open to this member.
 */
final class MemberProxy implements AutoCloseable {

	private final InetSocketAddress target;

	private final Duration delay;

	private final ServerSocket server = new ServerSocket();

	private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

	/** What was received and not forwarded yet. */
	private final AtomicLong heldBytes = new AtomicLong();

	/** Completes when data may pass. */
	private volatile CompletableFuture<Boolean> passing = CompletableFuture.completedFuture(true);

	/** Forwards data after a delay in each direction. */
	MemberProxy(ServerCluster cluster, int member, Duration delay) throws IOException {
		this.target = otherPort(cluster.address(member));
		this.delay = delay;
		this.server.bind(cluster.address(member));
		start(() -> {
			while (true) {
				Socket client = this.server.accept();
				start(() -> forward(client));
			}
		});
	}

	/** Makes a member listen where a proxy forwards to, and not at its URL. */
	static KvServerOptions.Builder behindProxy(KvServerOptions.Builder options) {
		ClusterOptions own = options.build().cluster();
		PortOptions port = PortOptions.builder()
			.addresses(List.of(otherPort(own.port().addresses().get(0))))
			.tls(own.port().tls())
			.build();
		return options.cluster(ClusterOptions.builder()
			.peerUrls(own.peerUrls())
			.token(own.token())
			.port(port)
			.peers(own.peers())
			.build());
	}

	private static InetSocketAddress otherPort(InetSocketAddress address) {
		return new InetSocketAddress(address.getAddress(), address.getPort() + 1);
	}

	private void forward(Socket client) throws IOException {
		try (client; Socket member = new Socket()) {
			this.sockets.add(client);
			member.connect(this.target);
			start(() -> copy(member, client));
			copy(client, member);
		}
	}

	private void copy(Socket source, Socket destination) throws IOException {
		destination.setTcpNoDelay(true);
		BlockingQueue<Data> queue = new LinkedBlockingQueue<>();
		start(() -> write(queue, destination));
		try {
			byte[] buffer = new byte[1 << 16];
			InputStream in = source.getInputStream();
			for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
				this.heldBytes.addAndGet(count);
				queue.add(new Data(Arrays.copyOf(buffer, count), System.nanoTime()));
			}
		}
		finally {
			queue.add(new Data(new byte[0], System.nanoTime()));
		}
	}

	private void write(BlockingQueue<Data> queue, Socket destination) throws IOException, InterruptedException {
		try (destination) {
			for (Data data = queue.take(); data.bytes.length > 0; data = queue.take()) {
				Duration rest = this.delay.minusNanos(System.nanoTime() - data.receivedNanos);
				if (!rest.isNegative()) {
					Waiting.pause(rest);
				}
				this.passing.join();
				this.heldBytes.addAndGet(-data.bytes.length);
				destination.getOutputStream().write(data.bytes);
			}
		}
	}

	private static void start(Task task) {
		ToyCluster.THREADS.execute(() -> {
			try {
				task.run();
			}
			catch (IOException | InterruptedException ex) {
				// A socket was closed.
			}
		});
	}

	/** Keeps all data, as a firewall that drops packets does. */
	void hold() {
		this.heldBytes.set(0);
		this.passing = new CompletableFuture<>();
	}

	void pass() {
		this.passing.complete(true);
	}

	/** How much was sent since {@link #hold()}. */
	long heldBytes() {
		return this.heldBytes.get();
	}

	/** Refuses new connections. */
	void refuseNew() throws IOException {
		this.server.close();
	}

	/** Closes all connections, and refuses new ones. */
	void refuse() throws IOException {
		refuseNew();
		pass();
		for (Socket socket : this.sockets) {
			socket.close();
		}
	}

	@Override
	public void close() throws IOException {
		refuse();
	}

	private interface Task {

		void run() throws IOException, InterruptedException;

	}

	@SuppressWarnings("ArrayRecordComponent") // never compared
	private record Data(byte[] bytes, long receivedNanos) {
	}

}
