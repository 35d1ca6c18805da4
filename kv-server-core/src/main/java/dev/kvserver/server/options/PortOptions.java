package dev.kvserver.server.options;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.server.options.PortAddress.Encryption;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;

/**
 * Options of the port. Immutable. Defaults are etcd's where etcd has the option
 * (etcd-contract section 2.1).
 */
public final class PortOptions extends KvOptions<PortOptions.Builder> {

	/** How much larger a message can be than the request in it: 512 KiB, as in etcd. */
	public static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

	/** HTTP/2's default window, 64 KiB - 1. A smaller window would delay puts. */
	private static final int MIN_WINDOW_BYTES = 65_535;

	private PortOptions(Builder builder) {
		super(builder);
		OptionValues.positive(handshakeTimeout(), "handshakeTimeout");
		OptionValues.positive(httpIdleTimeout(), "httpIdleTimeout");
		int limit = Integer.MAX_VALUE - MESSAGE_OVERHEAD_BYTES;
		Checks.require(maxRequestBytes() > 0 && maxRequestBytes() <= limit, "maxRequestBytes", maxRequestBytes(),
				"1 to " + limit);
		Checks.require(maxMetadataBytes() > 0, "maxMetadataBytes", maxMetadataBytes(), "above 0");
		Checks.notNegative(maxConcurrentStreams(), "maxConcurrentStreams");
		Checks.notNegative(maxConnections(), "maxConnections");
		Checks.notNegative(maxResets(), "maxResets");
		Checks.notNegative(maxBufferedBytes(), "maxBufferedBytes");
		Checks.require(windowBytes() >= MIN_WINDOW_BYTES, "windowBytes", windowBytes(), MIN_WINDOW_BYTES + " or more");
		Checks.notNegative(eventLoopThreads(), "eventLoopThreads");
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/**
	 * Where to listen; port 0 selects a free port. Unix sockets need epoll. A unix socket
	 * file is replaced if no process listens on it, and deleted when the port is closed.
	 * Default {@code localhost:2379}.
	 */
	public List<PortAddress> listenAddresses() {
		return this.values.listenAddresses;
	}

	/** Whether the gRPC addresses also serve HTTP/1. Default {@code true}. */
	public boolean http() {
		return this.values.http;
	}

	/** Which browser requests are allowed. Default {@link HttpAccess#SAME_ORIGIN}. */
	public HttpAccess httpAccess() {
		return this.values.httpAccess;
	}

	/** How TLS is used; {@code null}, the default, for no TLS. */
	public @Nullable TlsOptions tls() {
		return this.values.tls;
	}

	/**
	 * The maximum request size. A gRPC message may exceed this size by
	 * {@link #MESSAGE_OVERHEAD_BYTES}. Default 1.5 MiB.
	 */
	public int maxRequestBytes() {
		return this.values.maxRequestBytes;
	}

	/**
	 * The maximum size of a request's gRPC metadata or HTTP/1 headers. Default 64 KiB.
	 */
	public int maxMetadataBytes() {
		return this.values.maxMetadataBytes;
	}

	/** Concurrent calls per connection; 0, the default, for no limit. */
	public int maxConcurrentStreams() {
		return this.values.maxConcurrentStreams;
	}

	/**
	 * The maximum number of concurrent connections; 0 for no limit. At the limit, a new
	 * connection evicts an unauthenticated connection. If there is none to evict, the new
	 * connection is closed. The default is half of the process's open file limit, at most
	 * 16,384.
	 */
	public int maxConnections() {
		return this.values.maxConnections;
	}

	/**
	 * The maximum number of unanswered calls that a client may reset on one connection
	 * within 30 seconds; 0 for no limit. Above the limit, the connection accepts no new
	 * calls. A stream that has had a response, such as a watch, does not count. The
	 * default is 10,000, because a legitimate client can reset that many calls when all
	 * its deadlines expire at once. An attack exceeds that number almost immediately.
	 */
	public int maxResets() {
		return this.values.maxResets;
	}

	/**
	 * The memory for responses in flight. A value above 0 overrides the share of the
	 * server's memory that is reserved for responses, and the share for data changes
	 * accordingly. With 0, the default, the server chooses the share.
	 */
	public long maxBufferedBytes() {
		return this.values.maxBufferedBytes;
	}

	/** HTTP/2 flow-control window per connection and per stream. Default 1 MiB. */
	public int windowBytes() {
		return this.values.windowBytes;
	}

	/** The options for pings on HTTP/2 connections. */
	public KeepaliveOptions keepalive() {
		return this.values.keepalive;
	}

	/**
	 * Whether to set {@code SO_REUSEPORT}, so that other processes can listen on the same
	 * addresses.
	 */
	public boolean reusePort() {
		return this.values.reusePort;
	}

	/** Whether the JVM can exit while the port is open. Default {@code false}. */
	public boolean daemon() {
		return this.values.daemon;
	}

	/** The socket implementation. */
	public PortTransport transport() {
		return this.values.transport;
	}

	/** Number of threads that serve connections; 0 for one per core. */
	public int eventLoopThreads() {
		return this.values.eventLoopThreads;
	}

	/**
	 * How long the server waits for a new connection to reveal its protocol and send its
	 * HTTP/2 settings. With TLS, the same timeout also applies to the preceding TLS
	 * handshake. Above 0. Default 10 seconds.
	 */
	public Duration handshakeTimeout() {
		return this.values.handshakeTimeout;
	}

	/**
	 * How long the server waits for the next complete request on an HTTP/1 connection,
	 * measured from the previous response; above 0. Default 5 minutes.
	 */
	public Duration httpIdleTimeout() {
		return this.values.httpIdleTimeout;
	}

	/** Whether gRPC's reflection service is available. Default {@code false}. */
	public boolean reflection() {
		return this.values.reflection;
	}

	/**
	 * The network addresses of one kind.
	 * @param serves what is served
	 * @return the addresses in their order, without unix sockets
	 */
	public List<PortAddress> listenAddresses(Serves serves) {
		return listenAddresses().stream()
			.filter((address) -> address.serves() == serves && address.isNetworkAddress())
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
	 * @return {@code true} if the address accepts TLS, with or without plaintext
	 */
	public boolean acceptsTls(PortAddress address) {
		return tls() != null && address.encryption() != Encryption.NONE;
	}

	/**
	 * Whether clients without TLS are served at an address.
	 * @param address one of the addresses
	 * @return {@code true} if the address accepts plaintext, with or without TLS
	 */
	public boolean acceptsPlaintext(PortAddress address) {
		return tls() == null || tls().allowPlaintext() || address.encryption() != Encryption.DEFAULT;
	}

	/**
	 * Whether only clients with a trusted certificate are served at an address.
	 * @param address one of the addresses
	 * @return {@code false} if clients without a certificate are also served
	 */
	public boolean requiresCertificate(PortAddress address) {
		return tls() != null && tls().clientAuth() == ClientAuthentication.REQUIRE && !acceptsPlaintext(address);
	}

	/**
	 * Whether any address serves clients without a certificate, even if that address is
	 * reachable only from this machine.
	 * @return {@code false} if there is no address
	 */
	public boolean acceptsClientsWithoutCertificate() {
		return !listenAddresses().stream().allMatch(this::requiresCertificate);
	}

	/**
	 * The gRPC addresses to which other machines can connect without a certificate.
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
	 * Whether the gRPC addresses also serve HTTP/1.
	 * @return {@code false} if HTTP/1 is disabled or has dedicated addresses
	 */
	public boolean servesHttpBesideGrpc() {
		return http() && listenAddresses(Serves.HTTP).isEmpty();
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
	 * Whether the port has addresses, and all of them only serve metrics and health.
	 * @return {@code true} if the port serves no data
	 */
	public boolean servesOnlyMetrics() {
		return !listenAddresses().isEmpty()
				&& listenAddresses().stream().allMatch((address) -> address.serves() == Serves.METRICS);
	}

	/**
	 * The size of the largest gRPC message.
	 * @return bytes
	 */
	public int maxMessageBytes() {
		return maxRequestBytes() + MESSAGE_OVERHEAD_BYTES;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("listenAddresses", listenAddresses(), "http", http(), "httpAccess", httpAccess(), "tls",
				tls(), "maxRequestBytes", maxRequestBytes(), "maxMetadataBytes", maxMetadataBytes(),
				"maxConcurrentStreams", maxConcurrentStreams(), "maxConnections", maxConnections(), "maxResets",
				maxResets(), "maxBufferedBytes", maxBufferedBytes(), "windowBytes", windowBytes(), "keepalive",
				keepalive(), "reusePort", reusePort(), "transport", transport(), "eventLoopThreads", eventLoopThreads(),
				"handshakeTimeout", handshakeTimeout(), "httpIdleTimeout", httpIdleTimeout(), "reflection",
				reflection(), "daemon", daemon());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private List<PortAddress> listenAddresses = List
			.of(new PortAddress(new InetSocketAddress("localhost", 2379), Serves.ALL, Encryption.DEFAULT));

		private boolean http = true;

		private HttpAccess httpAccess = HttpAccess.SAME_ORIGIN;

		private @Nullable TlsOptions tls;

		private int maxRequestBytes = 1536 * 1024;

		private int maxMetadataBytes = 64 * 1024;

		private int maxConcurrentStreams;

		private int maxConnections = OpenFiles.CONNECTIONS;

		private int maxResets = 10_000;

		private long maxBufferedBytes;

		private int windowBytes = 1024 * 1024;

		private KeepaliveOptions keepalive = KeepaliveOptions.DEFAULTS;

		private boolean reusePort;

		private boolean daemon;

		private PortTransport transport = PortTransport.AUTO;

		private int eventLoopThreads;

		private Duration handshakeTimeout = Duration.ofSeconds(10);

		private Duration httpIdleTimeout = Duration.ofMinutes(5);

		private boolean reflection;

		private Builder() {
		}

		/** Sets {@link PortOptions#listenAddresses()}. */
		public Builder listenAddresses(List<PortAddress> value) {
			this.listenAddresses = List.copyOf(value);
			return this;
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

		/** Sets {@link PortOptions#tls()}. */
		public Builder tls(@Nullable TlsOptions value) {
			this.tls = value;
			return this;
		}

		/** Sets {@link PortOptions#maxRequestBytes()}. */
		public Builder maxRequestBytes(int value) {
			this.maxRequestBytes = value;
			return this;
		}

		/** Sets {@link PortOptions#maxMetadataBytes()}. */
		public Builder maxMetadataBytes(int value) {
			this.maxMetadataBytes = value;
			return this;
		}

		/** Sets {@link PortOptions#maxConcurrentStreams()}. */
		public Builder maxConcurrentStreams(int value) {
			this.maxConcurrentStreams = value;
			return this;
		}

		/** Sets {@link PortOptions#maxConnections()}. */
		public Builder maxConnections(int value) {
			this.maxConnections = value;
			return this;
		}

		/** Sets {@link PortOptions#maxResets()}. */
		public Builder maxResets(int value) {
			this.maxResets = value;
			return this;
		}

		/** Sets {@link PortOptions#maxBufferedBytes()}. */
		public Builder maxBufferedBytes(long value) {
			this.maxBufferedBytes = value;
			return this;
		}

		/** Sets {@link PortOptions#windowBytes()}. */
		public Builder windowBytes(int value) {
			this.windowBytes = value;
			return this;
		}

		/** Sets {@link PortOptions#keepalive()}. */
		public Builder keepalive(KeepaliveOptions value) {
			this.keepalive = value;
			return this;
		}

		/** Sets {@link PortOptions#reusePort()}. */
		public Builder reusePort(boolean value) {
			this.reusePort = value;
			return this;
		}

		/** Sets {@link PortOptions#daemon()}. */
		public Builder daemon(boolean value) {
			this.daemon = value;
			return this;
		}

		/** Sets {@link PortOptions#transport()}. */
		public Builder transport(PortTransport value) {
			this.transport = value;
			return this;
		}

		/** Sets {@link PortOptions#eventLoopThreads()}. */
		public Builder eventLoopThreads(int value) {
			this.eventLoopThreads = value;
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
		 * Sets the addresses for gRPC, with TLS if it is enabled.
		 * @param value the addresses, replacing all earlier ones
		 * @return this builder
		 */
		public Builder addresses(List<InetSocketAddress> value) {
			return listenAddresses(
					value.stream().map((address) -> new PortAddress(address, Serves.ALL, Encryption.DEFAULT)).toList());
		}

		@Override
		public PortOptions build() {
			return new PortOptions(this);
		}

	}

}
