package dev.kvserver.server.internal.transport.port;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import io.netty.channel.Channel;

/**
 * The listening sockets of a port. Not thread-safe while sockets are added, and immutable
 * afterwards.
 */
final class Sockets implements AutoCloseable {

	private final List<Channel> all = new ArrayList<>();

	private final Map<Serves, List<SocketAddress>> addresses = new EnumMap<>(Serves.class);

	void add(PortAddress listenAddress, Channel channel) {
		this.all.add(channel);
		if (listenAddress.isNetworkAddress()) {
			this.addresses.computeIfAbsent(listenAddress.serves(), (any) -> new ArrayList<>())
				.add(channel.localAddress());
		}
	}

	/** The network addresses of the given kind, with the actual port numbers. */
	List<SocketAddress> addresses(Serves serves) {
		return List.copyOf(this.addresses.getOrDefault(serves, List.of()));
	}

	/** Stops listening. Open connections are not affected. Blocks briefly. */
	@Override
	public void close() {
		this.all.forEach((channel) -> channel.close().awaitUninterruptibly());
	}

}
