package dev.kvserver.api.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Finds the address at which other machines can reach a server that listens on all
 * interfaces. As in etcd, this is the address of the interface with the default route.
 */
public final class DefaultHost {

	/** Addresses reserved for documentation. No packets are sent to them. */
	private static final List<String> REMOTE_ADDRESSES = List.of("192.0.2.1", "2001:db8::1");

	private static final int ANY_PORT = 9;

	private DefaultHost() {
	}

	/**
	 * Determines the address according to the current routes.
	 * @return the address, or the loopback address if there is no default route
	 */
	public static InetAddress address() {
		for (String target : REMOTE_ADDRESSES) {
			try (DatagramSocket socket = new DatagramSocket()) {
				socket.connect(new InetSocketAddress(target, ANY_PORT));
				InetAddress local = socket.getLocalAddress();
				if (!local.isAnyLocalAddress()) {
					return local;
				}
			}
			catch (IOException | UncheckedIOException ex) {
				// There is no route for this IP version.
			}
		}
		return InetAddress.getLoopbackAddress();
	}

}
