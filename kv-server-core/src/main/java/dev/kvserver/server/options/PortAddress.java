package dev.kvserver.server.options;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.api.KvSpi;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;

/**
 * An address on which a port listens.
 *
 * @param address an {@link InetSocketAddress} or a {@link UnixDomainSocketAddress}
 * @param serves what is available there
 * @param encryption whether TLS is used there
 */
public record PortAddress(SocketAddress address, Serves serves, Encryption encryption) {

	private static final int PORT_MAX = 0xffff;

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
	 * Converts the URLs to listen on. URLs with and without TLS may have the same
	 * address, where clients can then choose.
	 * @param urls the URLs; the host {@code *} stands for all interfaces
	 * @param serves what is available there
	 * @return the addresses without duplicates
	 * @throws IllegalArgumentException if a host is unknown or a port is invalid
	 */
	@KvSpi
	public static List<PortAddress> of(List<EtcdUrl> urls, Serves serves) {
		Map<SocketAddress, Encryption> found = new LinkedHashMap<>();
		for (EtcdUrl url : urls) {
			found.merge(url.isFile() ? file(url) : network(url), url.isSecure() ? Encryption.DEFAULT : Encryption.NONE,
					(one, other) -> (one == other) ? one : Encryption.OPTIONAL);
		}
		return found.entrySet()
			.stream()
			.map((each) -> new PortAddress(each.getKey(), serves, each.getValue()))
			.toList();
	}

	private static SocketAddress file(EtcdUrl url) {
		if (url.file().isEmpty()) {
			throw new IllegalArgumentException("listen unix: the path is missing");
		}
		return UnixDomainSocketAddress.of(url.file());
	}

	private static SocketAddress network(EtcdUrl url) {
		String host = url.hostName();
		int port = port(url.portName());
		InetSocketAddress address = host.equals("*") ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
		if (host.isEmpty() || address.isUnresolved()) {
			throw new IllegalArgumentException("listen tcp: lookup " + host + ": no such host");
		}
		return address;
	}

	private static int port(String name) {
		if (name.isEmpty()) {
			return 0;
		}
		if (!name.matches("\\d{1,5}") || Integer.parseInt(name) > PORT_MAX) {
			throw new IllegalArgumentException("listen tcp: address " + name + ": invalid port");
		}
		return Integer.parseInt(name);
	}

	/**
	 * Whether it is a network address.
	 * @return {@code false} for a unix socket
	 */
	public boolean isInNetwork() {
		return this.address instanceof InetSocketAddress;
	}

	/** What is available at an address. */
	public enum Serves {

		/** gRPC, and HTTP/1 unless it is disabled or has addresses of its own. */
		ALL,

		/** HTTP/1 only. The addresses for gRPC do not serve HTTP/1 then. */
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
