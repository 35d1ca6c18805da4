package dev.kvserver.server.internal.engine.serving;

import java.net.InetAddress;
import java.net.InetSocketAddress;

import dev.kvserver.api.internal.DefaultHost;
import io.netty.util.NetUtil;

/** The default client URLs, derived from the addresses of the port. */
final class AdvertisedUrls {

	private AdvertisedUrls() {
	}

	/**
	 * Returns the URL for an address of the port. Uses the {@link DefaultHost} if the
	 * port listens on all interfaces.
	 * @param scheme http or https
	 * @param address the address, with the real port number
	 */
	static String of(String scheme, InetSocketAddress address) {
		return scheme + "://" + NetUtil.toSocketAddressString(reachable(address.getHostString()), address.getPort());
	}

	private static String reachable(String host) {
		InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
		return (literal != null && literal.isAnyLocalAddress()) ? DefaultHost.address().getHostAddress() : host;
	}

}
