package dev.kvserver.conformance.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * Forwards the connections that one member opens to another. Closing it closes them, and
 * further ones are refused.
 */
final class PeerProxy implements AutoCloseable {

	private static final int MAX_CHUNK_BYTES = 1 << 16;

	/** For each direction of a connection. Beyond this, the sender is blocked. */
	private static final int MAX_CHUNKS_IN_TRANSIT = 128;

	private static final Chunk END = new Chunk(new byte[0]);

	private final ServerSocket listener = new ServerSocket();

	private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

	private final Thread acceptor;

	private final InetSocketAddress target;

	private final LongConsumer forth;

	private final LongConsumer back;

	/**
	 * Starts to listen.
	 * @param address where to listen
	 * @param target where to connect to
	 * @param forth blocks until bytes that were sent at a {@code nanoTime} reach the
	 * target
	 * @param back the same for the bytes from the target
	 */
	PeerProxy(InetSocketAddress address, InetSocketAddress target, LongConsumer forth, LongConsumer back)
			throws IOException {
		this.target = target;
		this.forth = forth;
		this.back = back;
		this.listener.setReuseAddress(true);
		this.listener.bind(address);
		this.acceptor = start(() -> {
			while (true) {
				Socket client = this.listener.accept();
				start(() -> forward(client));
			}
		});
	}

	private void forward(Socket client) throws IOException, InterruptedException {
		this.clients.add(client);
		try (client; Socket server = new Socket()) {
			this.forth.accept(System.nanoTime());
			if (this.listener.isClosed()) {
				return;
			}
			server.connect(this.target);
			server.setTcpNoDelay(true);
			client.setTcpNoDelay(true);
			start(() -> copy(server, client, this.back));
			copy(client, server, this.forth);
		}
		finally {
			this.clients.remove(client);
		}
	}

	/** Another thread reads, so that a delay does not limit the throughput. */
	private static void copy(Socket source, Socket sink, LongConsumer path) throws IOException, InterruptedException {
		BlockingQueue<Chunk> transit = new ArrayBlockingQueue<>(MAX_CHUNKS_IN_TRANSIT);
		start(() -> read(source, transit));
		try (source; sink) {
			for (Chunk chunk = transit.take(); chunk.bytes.length > 0; chunk = transit.take()) {
				path.accept(chunk.sentNanos);
				sink.getOutputStream().write(chunk.bytes);
			}
		}
		finally {
			transit.clear();
		}
	}

	private static void read(Socket source, BlockingQueue<Chunk> transit) throws IOException, InterruptedException {
		byte[] buffer = new byte[MAX_CHUNK_BYTES];
		try {
			InputStream input = source.getInputStream();
			for (int count = input.read(buffer); count >= 0; count = input.read(buffer)) {
				transit.put(new Chunk(Arrays.copyOf(buffer, count)));
			}
		}
		finally {
			transit.put(END);
		}
	}

	private static Thread start(Task task) {
		Thread thread = new Thread(() -> {
			try {
				task.run();
			}
			catch (IOException | InterruptedException ex) {
				// One side has closed its connection. The other side is closed as well.
			}
		}, "peer-network");
		thread.setDaemon(true);
		thread.start();
		return thread;
	}

	@Override
	public void close() {
		try {
			this.listener.close();
			// The address is only free when no thread waits for a connection.
			this.acceptor.join();
			for (Socket client : this.clients) {
				client.close();
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Bytes in transit. */
	private static final class Chunk {

		private final long sentNanos = System.nanoTime();

		private final byte[] bytes;

		Chunk(byte[] bytes) {
			this.bytes = bytes;
		}

	}

	/** A task of a thread of the proxy. */
	@FunctionalInterface
	private interface Task {

		void run() throws IOException, InterruptedException;

	}

}
