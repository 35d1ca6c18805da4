package dev.kvserver.testing;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * The network between clients and a server, with faults that are independent of each
 * other: it can {@link #delay delay} or {@link #hold() hold} bytes, {@link #cut() cut}
 * the open connections, and {@link #refuse() refuse} or {@link #move move} new ones. As
 * with TCP, bytes are only lost together with their connection. A new connection is
 * delayed and held like a request. Thread-safe.
 */
public final class TcpProxy implements AutoCloseable {

	private static final int MAX_CHUNK_BYTES = 1 << 16;

	/** For each direction of a connection. Beyond this, the sender is blocked. */
	private static final int MAX_TRANSIT_BYTES = 8 << 20;

	private final Set<Link> links = ConcurrentHashMap.newKeySet();

	private final Map<Direction, Duration> delays = new ConcurrentHashMap<>();

	/** Guarded by itself. */
	private final Set<Direction> held = EnumSet.noneOf(Direction.class);

	private final AtomicLong heldBytes = new AtomicLong();

	private final AtomicLong nextMaxResponseBytes = new AtomicLong(Long.MAX_VALUE);

	private final AtomicReference<@Nullable Trigger> trigger = new AtomicReference<>();

	private volatile InetSocketAddress target;

	private volatile Listener listener;

	/** Forwards from a free port to another port of the loopback interface. */
	public TcpProxy(int target) {
		this(loopback(target));
	}

	/** Forwards from a free port of the loopback interface. */
	public TcpProxy(InetSocketAddress target) {
		this(loopback(0), target);
	}

	/** Forwards from an address that the test has reserved. */
	public TcpProxy(InetSocketAddress address, InetSocketAddress target) {
		this.target = target;
		this.listener = bind(address);
	}

	public int port() {
		return this.listener.socket().getLocalPort();
	}

	/** Sets how long bytes travel in one direction. It does not limit the throughput. */
	public void delay(Direction direction, Duration delay) {
		this.delays.put(direction, delay);
	}

	/** Lets no bytes pass until {@link #release()}, without closing any connection. */
	public void hold() {
		hold(Direction.REQUESTS);
		hold(Direction.RESPONSES);
	}

	/** The same for one direction. */
	public void hold(Direction direction) {
		synchronized (this.held) {
			this.heldBytes.set(0);
			this.held.add(direction);
		}
	}

	/**
	 * Begins to {@link #hold()} within the next matching request, as if its sender was
	 * paused. The end of the request reaches the server after {@link #release()}, even if
	 * the sender has given up the connection by then.
	 * @param request tests the bytes of one read
	 * @param bytes how many of these bytes are held back at most
	 * @return completes when the bytes before were sent
	 */
	public CompletableFuture<Boolean> holdWithin(Predicate<byte[]> request, int bytes) {
		return arm(request, (link, chunk, reached) -> {
			int sent = Math.max(0, chunk.length - bytes);
			hold();
			link.server.getOutputStream().write(chunk, 0, sent);
			reached.complete(true);
			awaitRelease(Direction.REQUESTS);
			link.server.getOutputStream().write(chunk, sent, chunk.length - sent);
		});
	}

	/** Returns how many bytes both sides have sent since the last {@link #hold()}. */
	public long heldBytes() {
		return this.heldBytes.get();
	}

	/** Delivers the bytes that were held, and lets further ones pass. */
	public void release() {
		synchronized (this.held) {
			this.held.clear();
			this.held.notifyAll();
		}
	}

	/** Closes the open connections on both sides, and drops their bytes in transit. */
	public void cut() {
		this.links.forEach(Link::close);
	}

	/**
	 * Closes the connection of the next matching request in place of the response.
	 * @param request tests the bytes of one read
	 * @return completes when the server has responded
	 */
	public CompletableFuture<Boolean> cutAfter(Predicate<byte[]> request) {
		return arm(request, (link, chunk, reached) -> {
			link.cutAtResponse = reached;
			link.server.getOutputStream().write(chunk);
		});
	}

	/** Closes the next new connection when its client has received this many bytes. */
	public void cutNextConnectionAfter(long responseBytes) {
		this.nextMaxResponseBytes.set(responseBytes);
	}

	/** Refuses new connections until {@link #listen()}, and keeps those that are open. */
	public synchronized void refuse() {
		close(this.listener.socket());
		try {
			// The address is only free when no thread waits for a connection.
			this.listener.acceptor().join();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/** Accepts new connections again. The test must have reserved the address. */
	public synchronized void listen() {
		if (this.listener.socket().isClosed()) {
			this.listener = bind(new InetSocketAddress(this.listener.socket().getInetAddress(), port()));
		}
	}

	/** Forwards new connections to another port, and keeps those that are open. */
	public void move(int port) {
		this.target = new InetSocketAddress(this.target.getAddress(), port);
	}

	/** Combines {@link #move} and {@link #cut()}. */
	public void redirect(int port) {
		move(port);
		cut();
	}

	@Override
	public void close() {
		refuse();
		cut();
		release();
	}

	private static InetSocketAddress loopback(int port) {
		return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
	}

	private Listener bind(InetSocketAddress address) {
		try {
			ServerSocket socket = new ServerSocket(address.getPort(), 0, address.getAddress());
			return new Listener(socket, start(() -> {
				while (true) {
					Link link = new Link(socket.accept());
					this.links.add(link);
					start(link::forward);
				}
			}));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private CompletableFuture<Boolean> arm(Predicate<byte[]> request, Fault fault) {
		Trigger next = new Trigger(request, fault, new CompletableFuture<>());
		this.trigger.set(next);
		return next.reached();
	}

	private void awaitArrival(Direction direction, long sentNanos) throws InterruptedException {
		// A sleep of the thread would be rounded to milliseconds.
		long end = sentNanos + this.delays.getOrDefault(direction, Duration.ZERO).toNanos();
		for (long rest; (rest = end - System.nanoTime()) > 0;) {
			LockSupport.parkNanos(rest);
		}
		awaitRelease(direction);
	}

	private void awaitRelease(Direction direction) throws InterruptedException {
		synchronized (this.held) {
			while (this.held.contains(direction)) {
				this.held.wait();
			}
		}
	}

	private static Thread start(Task task) {
		Thread thread = new Thread(() -> {
			try {
				task.run();
			}
			catch (IOException | InterruptedException ex) {
				// A socket was closed.
			}
		}, "tcp-proxy");
		thread.setDaemon(true);
		thread.start();
		return thread;
	}

	private static void close(Closeable socket) {
		try {
			socket.close();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Requests come from the side that has opened the connection. */
	public enum Direction {

		REQUESTS, RESPONSES

	}

	/** The two sockets of a connection. */
	private final class Link {

		private final Socket client;

		private final Socket server = new Socket();

		private final long maxResponseBytes = TcpProxy.this.nextMaxResponseBytes.getAndSet(Long.MAX_VALUE);

		private volatile @Nullable CompletableFuture<Boolean> cutAtResponse;

		Link(Socket client) {
			this.client = client;
		}

		void forward() throws IOException, InterruptedException {
			try (Transit requests = new Transit(Direction.REQUESTS, this.client, Long.MAX_VALUE)) {
				connect();
				start(this::forwardResponses);
				try {
					for (byte[] chunk = requests.take(); chunk.length > 0; chunk = requests.take()) {
						send(chunk);
					}
				}
				finally {
					// The server may still respond before it closes its side.
					this.server.shutdownOutput();
				}
			}
		}

		private void connect() throws IOException, InterruptedException {
			try {
				awaitArrival(Direction.REQUESTS, System.nanoTime());
				this.server.connect(TcpProxy.this.target);
				this.server.setTcpNoDelay(true);
				this.client.setTcpNoDelay(true);
			}
			catch (IOException ex) {
				close();
				throw ex;
			}
		}

		private void send(byte[] chunk) throws IOException, InterruptedException {
			Trigger armed = TcpProxy.this.trigger.get();
			if (armed != null && armed.request().test(chunk) && TcpProxy.this.trigger.compareAndSet(armed, null)) {
				armed.fault().send(this, chunk, armed.reached());
			}
			else {
				this.server.getOutputStream().write(chunk);
			}
		}

		private void forwardResponses() throws IOException, InterruptedException {
			try (Transit responses = new Transit(Direction.RESPONSES, this.server, this.maxResponseBytes)) {
				for (byte[] chunk = responses.take(); chunk.length > 0; chunk = responses.take()) {
					CompletableFuture<Boolean> cut = this.cutAtResponse;
					if (cut != null) {
						cut.complete(true);
						return;
					}
					this.client.getOutputStream().write(chunk);
				}
			}
			finally {
				close();
			}
		}

		void close() {
			TcpProxy.this.links.remove(this);
			TcpProxy.close(this.client);
			TcpProxy.close(this.server);
		}

	}

	/** The bytes on their way in one direction, which a thread of its own reads ahead. */
	private final class Transit implements AutoCloseable {

		private final BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>();

		private final Semaphore room = new Semaphore(MAX_TRANSIT_BYTES);

		private final Direction direction;

		private final Thread reader;

		Transit(Direction direction, Socket source, long maxBytes) {
			this.direction = direction;
			this.reader = start(() -> read(source, maxBytes));
		}

		private void read(Socket source, long maxBytes) throws IOException, InterruptedException {
			byte[] buffer = new byte[MAX_CHUNK_BYTES];
			try {
				long rest = maxBytes;
				for (int count; rest > 0 && (count = source.getInputStream().read(buffer)) > 0; rest -= count) {
					Chunk chunk = new Chunk(Arrays.copyOf(buffer, (int) Math.min(count, rest)), System.nanoTime());
					TcpProxy.this.heldBytes.addAndGet(count);
					this.room.acquire(chunk.bytes().length);
					this.chunks.add(chunk);
				}
			}
			finally {
				this.chunks.add(new Chunk(new byte[0], 0));
			}
		}

		/** Waits until the next bytes arrive. There are none at the end of the stream. */
		byte[] take() throws InterruptedException {
			Chunk chunk = this.chunks.take();
			if (chunk.bytes().length > 0) {
				awaitArrival(this.direction, chunk.sentNanos());
				this.room.release(chunk.bytes().length);
			}
			return chunk.bytes();
		}

		@Override
		public void close() {
			this.reader.interrupt();
		}

	}

	private interface Task {

		void run() throws IOException, InterruptedException;

	}

	/** Sends the request that has triggered it. */
	private interface Fault {

		void send(Link link, byte[] chunk, CompletableFuture<Boolean> reached) throws IOException, InterruptedException;

	}

	private record Trigger(Predicate<byte[]> request, Fault fault, CompletableFuture<Boolean> reached) {
	}

	private record Listener(ServerSocket socket, Thread acceptor) {
	}

	@SuppressWarnings("ArrayRecordComponent") // never compared
	private record Chunk(byte[] bytes, long sentNanos) {
	}

}
