package dev.kvserver.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Addresses for servers that cannot listen on port 0, since others must know the address
 * in advance, or since they return to it after a restart. Thread-safe.
 * <p>
 * A port that the operating system has assigned can be assigned again as soon as it is
 * closed. These ports are below that range. To keep tests in other JVMs away from one,
 * this JVM holds the UDP port with the same number until it ends.
 */
public final class Ports {

	private static final int FIRST = 10_000;

	/** The published {@code KvTestCluster} uses the ports from here on. */
	private static final int END = 20_000;

	/** Keeps the sockets from being closed by the garbage collector. */
	private static final Map<Integer, DatagramSocket> reservations = new HashMap<>();

	private Ports() {
	}

	/**
	 * Reserves a TCP port until this JVM ends.
	 * @return a port on which nothing listens, and which no other test receives
	 */
	public static synchronized int reserve() {
		int start = ThreadLocalRandom.current().nextInt(END - FIRST);
		for (int i = 0; i < END - FIRST; i++) {
			int port = FIRST + (start + i) % (END - FIRST);
			if (!reservations.containsKey(port) && tryReserve(port)) {
				return port;
			}
		}
		throw new IllegalStateException("All ports from " + FIRST + " to " + END + " are in use");
	}

	private static boolean tryReserve(int port) {
		// The probe does not listen. A process that is being started holds a copy of each
		// socket for a moment, and the copy of a listening one would occupy the port.
		try (Socket probe = new Socket()) {
			reservations.put(port, new DatagramSocket(port, InetAddress.getLoopbackAddress()));
			probe.setReuseAddress(true);
			probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
			return true;
		}
		catch (BindException ex) {
			return false;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/**
	 * Reserves 254 loopback addresses until this JVM ends, for servers with fixed ports.
	 * On macOS, this skips the test.
	 * @return their common beginning, such as {@code 127.40.7.}
	 */
	public static String reserveNetwork() {
		Platform.assumeLoopbackNetwork();
		int unique = reserve();
		return "127." + (unique / 256) + "." + (unique % 256) + ".";
	}

}
