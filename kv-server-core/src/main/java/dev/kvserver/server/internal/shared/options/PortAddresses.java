package dev.kvserver.server.internal.shared.options;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Encryption;
import dev.kvserver.server.options.PortAddress.Serves;

/** Turns the URLs of flags and properties into the addresses of a port. */
public final class PortAddresses {

	private static final int MAX_PORT = 0xffff;

	private PortAddresses() {
	}

	/**
	 * Converts the URLs to listen on. URLs with and without TLS may have the same
	 * address, in which case TLS is optional at that address.
	 * @param urls the URLs; the host {@code *} stands for all interfaces
	 * @param serves what is available there
	 * @return the addresses without duplicates
	 * @throws IllegalArgumentException if a host is unknown or a port is invalid
	 */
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
		if (!name.matches("\\d{1,5}") || Integer.parseInt(name) > MAX_PORT) {
			throw new IllegalArgumentException("listen tcp: address " + name + ": invalid port");
		}
		return Integer.parseInt(name);
	}

}
