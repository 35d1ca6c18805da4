package dev.kvserver.spring.boot.server.internal.ports;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

import io.netty.util.NetUtil;

/**
 * An address at which clients reach the store.
 *
 * @param socket a network address with its real port number, or a unix socket
 * @param server the server that listens there, as a readable name
 * @param protocols {@code grpc}, {@code http} or {@code grpc+http}
 * @param tls whether clients can connect with TLS
 * @param plaintext whether clients can connect without TLS
 */
public record ServedAddress(SocketAddress socket, String server, String protocols, boolean tls, boolean plaintext) {

	/** The value of {@link #server()} for the addresses in {@code kv.server.listen}. */
	public static final String CLIENT_PORT = "the client port";

	/** Returns the host and the port, with {@code *} for all interfaces. */
	public String text() {
		if (!(this.socket instanceof InetSocketAddress network)) {
			return "unix:" + this.socket;
		}
		return network.getAddress().isAnyLocalAddress() ? "*:" + network.getPort()
				: NetUtil.toSocketAddressString(network.getHostString(), network.getPort());
	}

	/** Whether a client's endpoint names this address, or its port on this machine. */
	public boolean isAt(String endpoint) {
		String address = endpoint.replaceAll("(?i)^https?://|/$", "");
		return address.equals(text()) || (this.socket instanceof InetSocketAddress network
				&& address.matches("(localhost|127\\.0\\.0\\.1|\\[::1]):" + network.getPort()));
	}

	/** Returns {@code tls}, {@code insecure}, or {@code tls and insecure}. */
	public String security() {
		if (!this.tls) {
			return "insecure";
		}
		return this.plaintext ? "tls and insecure" : "tls";
	}

	/** Whether other machines can connect without encryption. */
	public boolean isExposed() {
		return this.plaintext && this.socket instanceof InetSocketAddress network
				&& !network.getAddress().isLoopbackAddress();
	}

}
