package dev.kvserver.spring.boot.server.internal.ports;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import dev.kvserver.api.internal.DefaultHost;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.server.internal.options.ServerOptionsMapper;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;

/**
 * The addresses at which clients reach the store, on the client port and on the
 * application's gRPC servers. Thread-safe.
 */
public final class ServedAddresses {

	private final KvServer server;

	private final @Nullable String podHost;

	private final boolean advertisesOthers;

	/** Guarded by this. */
	private final Map<Object, List<ServedAddress>> otherServerAddresses = new LinkedHashMap<>();

	private volatile List<ServedAddress> clientPortAddresses = List.of();

	public ServedAddresses(KvServer server, KvServerProperties properties, KvClusterProperties cluster) {
		this.server = server;
		this.podHost = ServerOptionsMapper.podHost(server.options(), cluster);
		// As in etcd, nothing is added to explicitly advertised URLs. In a pod, the
		// options may contain default URLs, so only the property shows whether URLs are
		// explicit.
		this.advertisesOthers = (this.podHost != null) ? properties.getListen().getAdvertise().isEmpty()
				: server.options().advertisedUrls().isEmpty();
	}

	/** Returns all addresses, starting with the client port's. */
	public synchronized List<ServedAddress> all() {
		return Stream.concat(this.clientPortAddresses.stream(), others()).toList();
	}

	private Stream<ServedAddress> others() {
		return this.otherServerAddresses.values().stream().flatMap(List::stream);
	}

	/** Reads the addresses of the client port, which must be open. */
	public void clientPortOpened() {
		PortOptions port = this.server.options().port();
		String protocols = port.servesHttpBesideGrpc() ? "grpc+http" : "grpc";
		Iterator<InetSocketAddress> boundForGrpc = this.server.addresses().iterator();
		Iterator<InetSocketAddress> boundForHttp = this.server.httpAddresses().iterator();
		List<ServedAddress> addresses = new ArrayList<>();
		for (PortAddress address : port.listenAddresses()) {
			if (address.serves() == Serves.ALL) {
				addresses.add(clientPortAddresses(address, protocols, boundForGrpc));
			}
			else if (address.serves() == Serves.HTTP) {
				addresses.add(clientPortAddresses(address, "http", boundForHttp));
			}
		}
		this.clientPortAddresses = List.copyOf(addresses);
	}

	private ServedAddress clientPortAddresses(PortAddress address, String protocols,
			Iterator<InetSocketAddress> bound) {
		PortOptions port = this.server.options().port();
		SocketAddress socket = (address.address() instanceof InetSocketAddress network)
				? new InetSocketAddress(network.getAddress(), bound.next().getPort()) : address.address();
		return new ServedAddress(socket, ServedAddress.CLIENT_PORT, protocols, port.acceptsTls(address),
				port.acceptsPlaintext(address));
	}

	/**
	 * Records the addresses of one of the application's servers, and advertises them in
	 * the member list unless URLs are advertised explicitly.
	 * @param owner identifies that server, which may have other addresses after a restart
	 */
	public synchronized void serverStarted(Object owner, List<ServedAddress> addresses) {
		this.otherServerAddresses.put(owner, addresses);
		if (this.advertisesOthers) {
			ServerInternals.of(this.server).advertiseOtherServers(others().flatMap(this::url).toList());
		}
	}

	private Stream<String> url(ServedAddress address) {
		if (!(address.socket() instanceof InetSocketAddress network)) {
			return Stream.empty();
		}
		String host = network.getAddress().isAnyLocalAddress()
				? Objects.requireNonNullElseGet(this.podHost, () -> DefaultHost.address().getHostAddress())
				: network.getHostString();
		return Stream
			.of((address.tls() ? "https://" : "http://") + NetUtil.toSocketAddressString(host, network.getPort()));
	}

}
