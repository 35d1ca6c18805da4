package dev.kvserver.api.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The address by which other machines reach this one if a server listens on all
 * interfaces: the address of the interface with the default route, as in etcd.
 */
public final class DefaultHost {

	/** Addresses reserved for documentation. No packets are sent to them. */
	private static final List<String> REMOTE_ADDRESSES = List.of("192.0.2.1", "2001:db8::1");

	private static final int ANY_PORT = 9;

	private DefaultHost() {
	}

	/**
	 * Determines the address according to the current routes.
	 * @return the address, or that of the loopback interface if there is no default route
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
				// There is no route for this protocol version.
			}
		}
		return InetAddress.getLoopbackAddress();
	}

}
