package dev.kvserver.server.options;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;

import dev.kvserver.api.internal.Checks;

/**
 * An address on which a port listens.
 *
 * @param address an {@link InetSocketAddress} or a {@link UnixDomainSocketAddress}
 * @param serves what is available there
 * @param encryption whether TLS is used there
 */
public record PortAddress(SocketAddress address, Serves serves, Encryption encryption) {

	/**
	 * Checks the address.
	 * @throws IllegalArgumentException if the address has another type, or is a unix
	 * socket that does not serve gRPC
	 */
	public PortAddress {
		boolean file = address instanceof UnixDomainSocketAddress && serves == Serves.ALL;
		Checks.require(file || address instanceof InetSocketAddress, "address", address,
				"a network address, or a unix socket for gRPC");
	}

	/**
	 * Whether it is a network address.
	 * @return {@code false} for a unix socket
	 */
	public boolean isNetworkAddress() {
		return this.address instanceof InetSocketAddress;
	}

	/** What is available at an address. */
	public enum Serves {

		/**
		 * Both gRPC and HTTP/1. HTTP/1 is not served here if it is disabled or has
		 * dedicated addresses.
		 */
		ALL,

		/**
		 * HTTP/1 only. If a port has an address of this kind, its gRPC addresses do not
		 * serve HTTP/1.
		 */
		HTTP,

		/** Only metrics and health, over HTTP/1. */
		METRICS

	}

	/** Whether TLS is used at an address. */
	public enum Encryption {

		/** TLS if the port has TLS options. */
		DEFAULT,

		/** No TLS. */
		NONE,

		/** Clients can choose. */
		OPTIONAL

	}

}
