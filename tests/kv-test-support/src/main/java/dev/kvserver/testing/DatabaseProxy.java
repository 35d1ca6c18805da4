package dev.kvserver.testing;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import org.jspecify.annotations.Nullable;

/**
 * The network between instances and a database, with its faults. It listens on the
 * loopback interface. A fault is triggered by a text in what an instance sends, such as
 * the value of a put, so the connections must not use TLS. Thread-safe.
 */
public final class DatabaseProxy implements AutoCloseable {

	private final ServerSocket listener;

	private final Set<Closeable> sockets = ConcurrentHashMap.newKeySet();

	private final AtomicReference<@Nullable Trigger> trigger = new AtomicReference<>();

	private volatile int target;

	private volatile Duration delay = Duration.ZERO;

	/** Incomplete while no bytes pass. */
	private volatile CompletableFuture<Boolean> thawed = CompletableFuture.completedFuture(true);

	/** Begins to forward connections to a port of the loopback interface. */
	public DatabaseProxy(int target) {
		this.target = target;
		try {
			this.listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		inBackground(() -> {
			while (!this.listener.isClosed()) {
				Socket client = this.listener.accept();
				inBackground(() -> new Link(client).forward());
			}
		});
	}

	public int port() {
		return this.listener.getLocalPort();
	}

	/** Closes all connections, and forwards new ones to another port. */
	public void redirect(int port) {
		this.target = port;
		cut();
	}

	/** Forwards new connections to another port, and keeps those that are open. */
	public void move(int port) {
		this.target = port;
	}

	/** Closes all connections. */
	public void cut() {
		this.sockets.forEach(this::close);
	}

	/** Adds a time to each round trip. */
	public void delay(Duration roundTrip) {
		this.delay = roundTrip;
	}

	/** Lets no bytes pass, without closing any connection. */
	public void freeze() {
		this.thawed = new CompletableFuture<>();
	}

	/** Lets all bytes pass that {@link #freeze()} or a fault has held back. */
	public void thaw() {
		this.thawed.complete(true);
	}

	/**
	 * Closes the connection in place of the answer to the next statement with a text.
	 * @return completes when the database has answered
	 */
	public CompletableFuture<Boolean> cutAfter(String text) {
		return arm(text, -1);
	}

	/**
	 * Holds back the end of the next statement with a text, as if its sender was paused,
	 * and freezes. The end reaches the database after {@link #thaw()}, even if the sender
	 * has given up the connection by then.
	 * @param bytes how many bytes are held back, at most those of one read
	 * @return completes when the bytes before were sent
	 */
	public CompletableFuture<Boolean> freezeWithin(String text, int bytes) {
		return arm(text, bytes);
	}

	private CompletableFuture<Boolean> arm(String text, int heldBytes) {
		Trigger next = new Trigger(text, heldBytes, new CompletableFuture<>());
		this.trigger.set(next);
		return next.reached();
	}

	private void close(Closeable socket) {
		this.sockets.remove(socket);
		try {
			socket.close();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void close() {
		close(this.listener);
		thaw();
		cut();
	}

	private static void inBackground(SocketTask task) {
		Thread thread = new Thread(() -> {
			try {
				task.run();
			}
			catch (IOException ex) {
				// A socket was closed.
			}
		}, "database-proxy");
		thread.setDaemon(true);
		thread.start();
	}

	private interface SocketTask {

		void run() throws IOException;

	}

	/** A fault that waits for its text. A negative number of bytes stands for a cut. */
	private record Trigger(String text, int heldBytes, CompletableFuture<Boolean> reached) {

		/** The driver of MySQL sends bytes in hexadecimal. */
		boolean isIn(String sent) {
			String hex = HexFormat.of().formatHex(this.text.getBytes(StandardCharsets.ISO_8859_1));
			return sent.contains(this.text) || sent.toLowerCase(Locale.ROOT).contains(hex);
		}

	}

	/** The two sockets of a connection. */
	private final class Link {

		private final Socket client;

		private final Socket server = new Socket();

		/** Whether a statement was sent since the last answer. */
		private final AtomicBoolean waiting = new AtomicBoolean();

		private volatile @Nullable Trigger cutting;

		Link(Socket client) {
			this.client = client;
		}

		void forward() throws IOException {
			DatabaseProxy.this.sockets.addAll(List.of(this.client, this.server));
			try {
				this.server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), DatabaseProxy.this.target));
				this.server.setTcpNoDelay(true);
				this.client.setTcpNoDelay(true);
			}
			catch (IOException ex) {
				close(this.client);
				close(this.server);
				throw ex;
			}
			inBackground(this::answers);
			statements();
		}

		private void statements() throws IOException {
			byte[] bytes = new byte[1 << 16];
			try {
				for (int count; (count = this.client.getInputStream().read(bytes)) > 0;) {
					DatabaseProxy.this.thawed.join();
					this.waiting.set(true);
					send(bytes, count);
				}
			}
			finally {
				this.server.shutdownOutput();
			}
		}

		private void send(byte[] bytes, int count) throws IOException {
			Trigger fault = DatabaseProxy.this.trigger.get();
			int sent = 0;
			if (fault != null && fault.isIn(new String(bytes, 0, count, StandardCharsets.ISO_8859_1))
					&& DatabaseProxy.this.trigger.compareAndSet(fault, null)) {
				if (fault.heldBytes() < 0) {
					this.cutting = fault;
				}
				else {
					sent = Math.max(0, count - fault.heldBytes());
					freeze();
					this.server.getOutputStream().write(bytes, 0, sent);
					fault.reached().complete(true);
					DatabaseProxy.this.thawed.join();
				}
			}
			this.server.getOutputStream().write(bytes, sent, count - sent);
		}

		private void answers() throws IOException {
			byte[] bytes = new byte[1 << 16];
			try {
				for (int count; (count = this.server.getInputStream().read(bytes)) > 0;) {
					Trigger fault = this.cutting;
					if (fault != null) {
						fault.reached().complete(true);
						return;
					}
					DatabaseProxy.this.thawed.join();
					// The rest of a long answer is on its way already.
					if (this.waiting.getAndSet(false)) {
						delay();
					}
					this.client.getOutputStream().write(bytes, 0, count);
				}
			}
			finally {
				close(this.client);
				close(this.server);
			}
		}

		/** A sleep of the thread would be rounded to milliseconds. */
		private void delay() {
			long end = System.nanoTime() + DatabaseProxy.this.delay.toNanos();
			for (long rest; (rest = end - System.nanoTime()) > 0;) {
				LockSupport.parkNanos(rest);
			}
		}

	}

}
