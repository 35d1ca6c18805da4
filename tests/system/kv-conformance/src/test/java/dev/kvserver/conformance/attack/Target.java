package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import com.sun.management.UnixOperatingSystemMXBean;

/**
 * The server under attack, and the connections of the attackers. The responses are
 * ignored.
 */
final class Target {

	private static final int TIMEOUT_MILLIS = 5_000;

	private static final int PAUSE_MILLIS = 20;

	/** A socket takes this much even if the server does not read. */
	private static final int BUFFERED_BYTES = 32 << 10;

	private final int port;

	private final Set<Socket> open = ConcurrentHashMap.newKeySet();

	private final CountDownLatch attacked = new CountDownLatch(1);

	private final CountDownLatch off = new CountDownLatch(1);

	Target(int port) {
		this.port = port;
	}

	/** The limit of open files of this process, and of the servers that it starts. */
	static long maxFiles() {
		return ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getMaxFileDescriptorCount();
	}

	boolean isOn() {
		return this.off.getCount() > 0;
	}

	/** Blocks until the attack ends. */
	void awaitOff() throws InterruptedException {
		this.off.await();
	}

	/**
	 * Waits for a moment, to simulate a slow client. Returns whether the attack
	 * continues.
	 */
	boolean pause() throws InterruptedException {
		return !this.off.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
	}

	/** Closes the connections of a round. */
	void close(Iterable<Socket> sockets) throws IOException {
		for (Socket socket : sockets) {
			socket.close();
			this.open.remove(socket);
		}
	}

	/** Sends bytes on each connection. Blocks if the server stops reading. */
	void write(List<Socket> sockets, byte[] bytes) throws IOException {
		int first = Math.min(bytes.length, BUFFERED_BYTES);
		for (Socket socket : sockets) {
			socket.getOutputStream().write(bytes, 0, first);
		}
		this.attacked.countDown();
		for (Socket socket : sockets) {
			socket.getOutputStream().write(bytes, first, bytes.length - first);
		}
	}

	/** Blocks until the first bytes of the attack have been sent. */
	void awaitAttack() throws InterruptedException {
		this.attacked.await();
	}

	/** Connects. The connection is closed at the end of the attack, if not before. */
	Socket connect() throws IOException {
		Socket socket = new Socket();
		this.open.add(socket);
		socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), this.port), TIMEOUT_MILLIS);
		socket.setTcpNoDelay(true);
		// An orderly close would wait behind data that the server does not read.
		socket.setSoLinger(true, 0);

		if (!isOn()) {
			socket.close();
		}
		return socket;
	}

	/**
	 * Sends bytes on a new connection, and reads until the server closes it. Without
	 * reading, the attack would only measure how fast connections can be made.
	 */
	void send(byte[] bytes) throws IOException {
		try (Socket socket = connect()) {
			socket.setSoTimeout(TIMEOUT_MILLIS);
			write(List.of(socket), bytes);
			socket.shutdownOutput();
			socket.getInputStream().transferTo(OutputStream.nullOutputStream());
		}
		finally {
			this.open.removeIf(Socket::isClosed);
		}
	}

	void send(String text) throws IOException {
		send(text.getBytes(StandardCharsets.ISO_8859_1));
	}

	/** Ends the attack and closes its connections. */
	void off() throws IOException {
		this.off.countDown();
		for (Socket socket : this.open) {
			socket.close();
		}
	}

}
