package dev.kvserver.server.options;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.options.PortAddress.Encryption;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;

/**
 * Options of the port. Immutable. Defaults are etcd's where etcd has the option
 * (etcd-contract section 2.1).
 *
 * @param listenAddresses where to listen; port 0 chooses a free one. Unix sockets need
 * epoll. The file of a unix socket is replaced if no process listens on it, and deleted
 * when the port is closed. Default {@code localhost:2379}
 * @param http whether HTTP/1 is served at the addresses for gRPC. Default {@code true}
 * @param httpAccess which requests of browsers are allowed. Default
 * {@link HttpAccess#SAME_ORIGIN}
 * @param tls how TLS is used; {@code null}, the default, for no TLS
 * @param limits limits for clients
 * @param keepalive pings on HTTP/2 connections
 * @param sockets how sockets are opened and served
 * @param handshakeTimeout how long a client can take until its protocol is known and its
 * HTTP/2 settings have arrived; with TLS, also for the TLS handshake before that. Above
 * 0. Default 10 seconds
 * @param httpIdleTimeout how long an HTTP/1 connection can take from a response to the
 * end of the next request; above 0. Default 5 minutes
 * @param reflection whether gRPC's reflection service is available. Default {@code false}
 */
public record PortOptions(List<PortAddress> listenAddresses, boolean http, HttpAccess httpAccess,
		@Nullable TlsOptions tls, PortLimits limits, KeepaliveOptions keepalive, SocketOptions sockets,
		Duration handshakeTimeout, Duration httpIdleTimeout, boolean reflection) {

	/** How much larger a message can be than the request in it: 512 KiB, as in etcd. */
	public static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

	/**
	 * Checks every value.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public PortOptions {
		listenAddresses = List.copyOf(listenAddresses);
		Checks.positive(handshakeTimeout, "handshakeTimeout");
		Checks.positive(httpIdleTimeout, "httpIdleTimeout");
	}

	/**
	 * The same options for other addresses.
	 * @param others the addresses
	 * @return the options
	 */
	public PortOptions withListenAddresses(List<PortAddress> others) {
		return new PortOptions(others, this.http, this.httpAccess, this.tls, this.limits, this.keepalive, this.sockets,
				this.handshakeTimeout, this.httpIdleTimeout, this.reflection);
	}

	/**
	 * The network addresses that serve something.
	 * @param serves what is served
	 * @return the addresses in their order, without unix sockets
	 */
	public List<PortAddress> listenAddresses(Serves serves) {
		return this.listenAddresses.stream()
			.filter((address) -> address.serves() == serves && address.isInNetwork())
			.toList();
	}

	/**
	 * The network addresses that serve gRPC.
	 * @return the addresses in their order, without unix sockets
	 */
	public List<InetSocketAddress> addresses() {
		return listenAddresses(Serves.ALL).stream().map((address) -> (InetSocketAddress) address.address()).toList();
	}

	/**
	 * Whether TLS is available at an address.
	 * @param address one of the addresses
	 * @return {@code true} also if clients can choose
	 */
	public boolean acceptsTls(PortAddress address) {
		return this.tls != null && address.encryption() != Encryption.NONE;
	}

	/**
	 * Whether clients without TLS are served at an address.
	 * @param address one of the addresses
	 * @return {@code true} also if clients can choose
	 */
	public boolean acceptsPlaintext(PortAddress address) {
		return this.tls == null || this.tls.plaintextToo() || address.encryption() != Encryption.DEFAULT;
	}

	/**
	 * Whether only clients with a trusted certificate are served at an address.
	 * @param address one of the addresses
	 * @return {@code false} if anyone is
	 */
	public boolean requiresCertificate(PortAddress address) {
		return this.tls != null && this.tls.clientAuth() == ClientAuthentication.REQUIRE && !acceptsPlaintext(address);
	}

	/**
	 * Whether any address serves clients without a certificate, if only on this machine.
	 * @return {@code false} if there is no address
	 */
	public boolean acceptsClientsWithoutCertificate() {
		return !this.listenAddresses.stream().allMatch(this::requiresCertificate);
	}

	/**
	 * The addresses for gRPC to which other machines can connect without a certificate.
	 * @return the addresses in their order
	 */
	public List<InetSocketAddress> unprotectedAddresses() {
		return listenAddresses(Serves.ALL).stream()
			.filter((address) -> !requiresCertificate(address))
			.map((address) -> (InetSocketAddress) address.address())
			.filter((address) -> address.isUnresolved() || !address.getAddress().isLoopbackAddress())
			.toList();
	}

	/**
	 * Whether HTTP/1 is served at the addresses for gRPC.
	 * @return {@code false} if HTTP/1 is disabled or has addresses of its own
	 */
	public boolean servesHttpBesideGrpc() {
		return this.http && listenAddresses(Serves.HTTP).isEmpty();
	}

	/**
	 * Returns the addresses that serve HTTP.
	 * @return some of {@link #listenAddresses()}; may be empty
	 */
	public List<PortAddress> httpAddresses() {
		return servesHttpBesideGrpc()
				? listenAddresses().stream().filter((address) -> address.serves() == Serves.ALL).toList()
				: listenAddresses(Serves.HTTP);
	}

	/**
	 * The size of the largest gRPC message.
	 * @return bytes
	 */
	public int maxMessageBytes() {
		return this.limits.maxRequestBytes() + MESSAGE_OVERHEAD_BYTES;
	}

	/**
	 * Creates a builder with the defaults.
	 * @return a new builder
	 */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * Collects options. Not thread-safe; {@link #build()} checks the values.
	 */
	public static final class Builder {

		private List<PortAddress> listenAddresses = List
			.of(new PortAddress(new InetSocketAddress("localhost", 2379), Serves.ALL, Encryption.DEFAULT));

		private boolean http = true;

		private HttpAccess httpAccess = HttpAccess.SAME_ORIGIN;

		private @Nullable TlsOptions tls;

		private PortLimits limits = PortLimits.DEFAULTS;

		private KeepaliveOptions keepalive = KeepaliveOptions.DEFAULTS;

		private SocketOptions sockets = SocketOptions.DEFAULTS;

		private Duration handshakeTimeout = Duration.ofSeconds(10);

		private Duration httpIdleTimeout = Duration.ofMinutes(5);

		private boolean reflection;

		private Builder() {
		}

		/** Sets {@link PortOptions#listenAddresses()}. */
		public Builder listenAddresses(List<PortAddress> value) {
			this.listenAddresses = value;
			return this;
		}

		/**
		 * Sets the addresses for gRPC, with TLS if it is enabled.
		 * @param value the addresses, replacing all earlier ones
		 * @return this builder
		 */
		public Builder addresses(List<InetSocketAddress> value) {
			return listenAddresses(List.of()).more(Serves.ALL, value);
		}

		/**
		 * Adds addresses, with TLS if it is enabled.
		 * @param serves what is served there
		 * @param value the addresses or unix sockets
		 * @return this builder
		 */
		public Builder more(Serves serves, List<? extends SocketAddress> value) {
			List<PortAddress> next = new ArrayList<>(this.listenAddresses);
			value.forEach((address) -> next.add(new PortAddress(address, serves, Encryption.DEFAULT)));
			return listenAddresses(next);
		}

		/** Sets {@link PortOptions#http()}. */
		public Builder http(boolean value) {
			this.http = value;
			return this;
		}

		/** Sets {@link PortOptions#httpAccess()}. */
		public Builder httpAccess(HttpAccess value) {
			this.httpAccess = value;
			return this;
		}

		/**
		 * Sets {@link PortOptions#tls()}.
		 * @param value the options of TLS, {@code null} for no TLS
		 * @return this builder
		 */
		public Builder tls(@Nullable TlsOptions value) {
			this.tls = value;
			return this;
		}

		/** Sets {@link PortOptions#limits()}. */
		public Builder limits(PortLimits value) {
			this.limits = value;
			return this;
		}

		/** Sets {@link PortOptions#keepalive()}. */
		public Builder keepalive(KeepaliveOptions value) {
			this.keepalive = value;
			return this;
		}

		/** Sets {@link PortOptions#sockets()}. */
		public Builder sockets(SocketOptions value) {
			this.sockets = value;
			return this;
		}

		/** Sets {@link PortOptions#handshakeTimeout()}. */
		public Builder handshakeTimeout(Duration value) {
			this.handshakeTimeout = value;
			return this;
		}

		/** Sets {@link PortOptions#httpIdleTimeout()}. */
		public Builder httpIdleTimeout(Duration value) {
			this.httpIdleTimeout = value;
			return this;
		}

		/** Sets {@link PortOptions#reflection()}. */
		public Builder reflection(boolean value) {
			this.reflection = value;
			return this;
		}

		/**
		 * Creates the options.
		 * @return the options
		 * @throws IllegalArgumentException naming the option and the value
		 */
		public PortOptions build() {
			return new PortOptions(this.listenAddresses, this.http, this.httpAccess, this.tls, this.limits,
					this.keepalive, this.sockets, this.handshakeTimeout, this.httpIdleTimeout, this.reflection);
		}

	}

}
