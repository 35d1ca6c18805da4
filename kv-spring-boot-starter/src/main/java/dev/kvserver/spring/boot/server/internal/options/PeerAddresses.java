package dev.kvserver.spring.boot.server.internal.options;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Encryption;
import dev.kvserver.server.options.PortAddress.Serves;
import io.netty.util.NetUtil;

/**
 * Derives the addresses on which a member listens for other members. Used if no property
 * specifies these addresses. Blocks on DNS lookups.
 */
final class PeerAddresses {

	private PeerAddresses() {
	}

	/**
	 * Returns the listen addresses for this member's peer URLs. If a host name does not
	 * resolve to an address of this machine, the member listens on all interfaces, since
	 * the name may belong to a proxy, or may not be in DNS yet.
	 * @param own the URLs of this member
	 * @param all the URLs of each member
	 * @throws IllegalArgumentException if a URL has no host or no port
	 */
	static List<PortAddress> of(List<String> own, Collection<List<String>> all) {
		List<PortAddress> addresses = new ArrayList<>();
		for (String url : own) {
			InetSocketAddress named = EtcdUrl.address(url)
				.orElseThrow(() -> new IllegalArgumentException("The URL " + url + " needs a host and a port"));
			Encryption encryption = isSecure(url) ? Encryption.DEFAULT : Encryption.NONE;
			List<InetAddress> hosts = hosts(named.getHostString(), all);
			if (hosts.isEmpty()) {
				addresses.add(new PortAddress(new InetSocketAddress(named.getPort()), Serves.ALL, encryption));
			}
			hosts.forEach((host) -> addresses
				.add(new PortAddress(new InetSocketAddress(host, named.getPort()), Serves.ALL, encryption)));
		}
		return addresses.stream().distinct().toList();
	}

	static boolean isSecure(String url) {
		return url.regionMatches(true, 0, "https:", 0, 6);
	}

	private static List<InetAddress> hosts(String host, Collection<List<String>> all) {
		if ("localhost".equalsIgnoreCase(host)) {
			return List.of(InetAddress.getLoopbackAddress());
		}
		if (NetUtil.createByteArrayFromIpAddressString(host) != null) {
			return resolve(host);
		}
		// Some systems resolve their own name to a loopback address, which is useless
		// for members on other machines.
		return resolve(host).stream()
			.filter(PeerAddresses::isLocal)
			.filter((address) -> !address.isLoopbackAddress() || areOnLoopback(all))
			.toList();
	}

	private static boolean areOnLoopback(Collection<List<String>> members) {
		return members.stream()
			.flatMap(List::stream)
			.flatMap((url) -> EtcdUrl.address(url).stream())
			.allMatch((named) -> resolve(named.getHostString()).stream().anyMatch(InetAddress::isLoopbackAddress));
	}

	static List<InetAddress> resolve(String host) {
		try {
			return List.of(InetAddress.getAllByName(host));
		}
		catch (UnknownHostException ex) {
			return List.of();
		}
	}

	private static boolean isLocal(InetAddress address) {
		try {
			return (address instanceof Inet4Address && address.isLoopbackAddress())
					|| NetworkInterface.getByInetAddress(address) != null;
		}
		catch (SocketException ex) {
			return false;
		}
	}

}
