package dev.kvserver.server.internal.engine.serving;

import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;

/**
 * The addresses of an open port, with the configured host names and real port numbers.
 * They are unresolved.
 *
 * @param all the addresses for gRPC, and for HTTP/1 unless it has addresses of its own
 * @param http the addresses that only serve HTTP/1
 * @param metrics the addresses that only serve metrics and health
 */
public record ListenAddresses(List<InetSocketAddress> all, List<InetSocketAddress> http,
		List<InetSocketAddress> metrics) {

	/** Returns the options with these addresses. */
	public PortOptions in(PortOptions options) {
		Map<Serves, Iterator<InetSocketAddress>> bound = Map.of(Serves.ALL, this.all.iterator(), Serves.HTTP,
				this.http.iterator(), Serves.METRICS, this.metrics.iterator());
		return options.toBuilder()
			.listenAddresses(options.listenAddresses()
				.stream()
				.map((address) -> (address.address() instanceof InetSocketAddress)
						? new PortAddress(resolved(Objects.requireNonNull(bound.get(address.serves())).next()),
								address.serves(), address.encryption())
						: address)
				.toList())
			.build();
	}

	private static InetSocketAddress resolved(InetSocketAddress address) {
		return new InetSocketAddress(address.getHostString(), address.getPort());
	}

}
