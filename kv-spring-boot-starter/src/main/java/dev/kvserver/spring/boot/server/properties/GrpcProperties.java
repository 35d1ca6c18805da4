package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.PortTransport;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;

import org.springframework.util.unit.DataSize;

/**
 * gRPC properties of the embedded server.
 */
public class GrpcProperties {

	private static final String PREFIX = "kv.server.grpc";

	/**
	 * Maximum size of a request (etcd: --max-request-bytes). Messages on the wire may be
	 * 512KB larger.
	 */
	private DataSize maxRequestSize = DataSize.ofKilobytes(1536);

	/**
	 * Maximum size of the metadata of a call.
	 */
	private DataSize maxMetadataSize = DataSize.ofKilobytes(64);

	/**
	 * Maximum number of concurrent calls per connection (etcd: --max-concurrent-streams).
	 * Unlimited when 0.
	 */
	private int maxConcurrentStreams;

	/**
	 * Maximum number of operations in a transaction (etcd: --max-txn-ops).
	 */
	private int maxTxnOps = 128;

	/**
	 * Maximum number of pending calls that a client may reset on one connection within 30
	 * seconds before it has to use a new connection. Unlimited when 0.
	 */
	private int maxResets = 10000;

	private final Keepalive keepalive = new Keepalive();

	/**
	 * Native or Java network transport.
	 */
	private PortTransport transport = PortTransport.AUTO;

	/**
	 * Number of threads that serve connections. When 0, one thread per core.
	 */
	private int eventLoopThreads;

	/**
	 * Whether to enable gRPC server reflection. It does not require authentication.
	 */
	private boolean reflection;

	/**
	 * Names of the application's gRPC service beans that the client port serves, or '*'
	 * for all. The application's own gRPC server still serves them too, unless it is
	 * disabled with 'spring.grpc.server.factory.enabled=false'.
	 */
	@Setting(Treatment.ORDINARY)
	private List<String> services = new ArrayList<>();

	public List<String> getServices() {
		return this.services;
	}

	public void setServices(List<String> services) {
		this.services = services;
	}

	public DataSize getMaxRequestSize() {
		return this.maxRequestSize;
	}

	public void setMaxRequestSize(DataSize maxRequestSize) {
		this.maxRequestSize = maxRequestSize;
	}

	public DataSize getMaxMetadataSize() {
		return this.maxMetadataSize;
	}

	public void setMaxMetadataSize(DataSize maxMetadataSize) {
		this.maxMetadataSize = maxMetadataSize;
	}

	public int getMaxConcurrentStreams() {
		return this.maxConcurrentStreams;
	}

	public void setMaxConcurrentStreams(int maxConcurrentStreams) {
		this.maxConcurrentStreams = maxConcurrentStreams;
	}

	public int getMaxTxnOps() {
		return this.maxTxnOps;
	}

	public void setMaxTxnOps(int maxTxnOps) {
		this.maxTxnOps = maxTxnOps;
	}

	public int getMaxResets() {
		return this.maxResets;
	}

	public void setMaxResets(int maxResets) {
		this.maxResets = maxResets;
	}

	public Keepalive getKeepalive() {
		return this.keepalive;
	}

	public PortTransport getTransport() {
		return this.transport;
	}

	public void setTransport(PortTransport transport) {
		this.transport = transport;
	}

	public int getEventLoopThreads() {
		return this.eventLoopThreads;
	}

	public void setEventLoopThreads(int eventLoopThreads) {
		this.eventLoopThreads = eventLoopThreads;
	}

	public boolean isReflection() {
		return this.reflection;
	}

	public void setReflection(boolean reflection) {
		this.reflection = reflection;
	}

	void applyTo(KvServerOptions.Builder server, PortOptions.Builder port) {
		OptionsMapper.of(PREFIX, server).set("max-txn-ops", this.maxTxnOps, KvServerOptions.Builder::maxTxnOps);
		OptionsMapper.of(PREFIX, port)
			.set("reflection", this.reflection, PortOptions.Builder::reflection)
			.set("max-request-size", this.maxRequestSize, (options, size) -> options.maxRequestBytes(bytes(size)))
			.set("max-metadata-size", this.maxMetadataSize, (options, size) -> options.maxMetadataBytes(bytes(size)))
			.set("max-concurrent-streams", this.maxConcurrentStreams, PortOptions.Builder::maxConcurrentStreams)
			.set("max-resets", this.maxResets, PortOptions.Builder::maxResets)
			.set("transport", this.transport, PortOptions.Builder::transport)
			.set("event-loop-threads", this.eventLoopThreads, PortOptions.Builder::eventLoopThreads);
	}

	private static int bytes(DataSize size) {
		if (size.toBytes() > Integer.MAX_VALUE) {
			throw new IllegalArgumentException("It must not exceed " + Integer.MAX_VALUE + " bytes");
		}
		return (int) size.toBytes();
	}

	/**
	 * Keepalive pings, and the lifetime of connections.
	 */
	public static class Keepalive {

		/**
		 * Time without traffic after which the server pings a client (etcd:
		 * --grpc-keepalive-interval). Disabled when 0.
		 */
		private Duration time = Duration.ofHours(2);

		/**
		 * Time to wait for the response to a ping before the connection is closed (etcd:
		 * --grpc-keepalive-timeout).
		 */
		private Duration timeout = Duration.ofSeconds(20);

		private final Permit permit = new Permit();

		private final Connection connection = new Connection();

		public Connection getConnection() {
			return this.connection;
		}

		public Permit getPermit() {
			return this.permit;
		}

		public Duration getTime() {
			return this.time;
		}

		public void setTime(Duration time) {
			this.time = time;
		}

		public Duration getTimeout() {
			return this.timeout;
		}

		public void setTimeout(Duration timeout) {
			this.timeout = timeout;
		}

		public KeepaliveOptions options() {
			return OptionsMapper.of(PREFIX + ".keepalive", KeepaliveOptions.builder())
				.set("permit.time", this.permit.time, KeepaliveOptions.Builder::permitTime)
				.set("permit.without-calls", this.permit.withoutCalls, KeepaliveOptions.Builder::permitWithoutCalls)
				.set("time", this.time, KeepaliveOptions.Builder::time)
				.set("timeout", this.timeout, KeepaliveOptions.Builder::timeout)
				.set("connection.max-age", this.connection.maxAge, KeepaliveOptions.Builder::connectionMaxAge)
				.set("connection.grace-period", this.connection.gracePeriod,
						KeepaliveOptions.Builder::connectionGracePeriod)
				.set("connection.max-idle-time", this.connection.maxIdleTime,
						KeepaliveOptions.Builder::connectionMaxIdleTime)
				.get()
				.build();
		}

		/**
		 * How long the connections of the client port may last.
		 */
		public static class Connection {

			/**
			 * Time after which a client is asked to use a new connection, plus or minus
			 * 10%. Unlimited when 0.
			 */
			private Duration maxAge = Duration.ZERO;

			/**
			 * Time for which calls may continue on a connection that has reached its
			 * maximum age.
			 */
			private Duration gracePeriod = Duration.ofSeconds(30);

			/**
			 * Time without calls after which a connection is closed. Unlimited when 0.
			 */
			private Duration maxIdleTime = Duration.ZERO;

			public Duration getMaxAge() {
				return this.maxAge;
			}

			public void setMaxAge(Duration maxAge) {
				this.maxAge = maxAge;
			}

			public Duration getGracePeriod() {
				return this.gracePeriod;
			}

			public void setGracePeriod(Duration gracePeriod) {
				this.gracePeriod = gracePeriod;
			}

			public Duration getMaxIdleTime() {
				return this.maxIdleTime;
			}

			public void setMaxIdleTime(Duration maxIdleTime) {
				this.maxIdleTime = maxIdleTime;
			}

		}

		/**
		 * The pings that clients may send.
		 */
		public static class Permit {

			/**
			 * Minimum time between a client's pings (etcd: --grpc-keepalive-min-time).
			 * Connections with more frequent pings are closed.
			 */
			private Duration time = Duration.ofSeconds(5);

			/**
			 * Whether clients may ping while they have no active calls. etcd does not
			 * permit this.
			 */
			private boolean withoutCalls = true;

			public Duration getTime() {
				return this.time;
			}

			public void setTime(Duration time) {
				this.time = time;
			}

			public boolean isWithoutCalls() {
				return this.withoutCalls;
			}

			public void setWithoutCalls(boolean withoutCalls) {
				this.withoutCalls = withoutCalls;
			}

		}

	}

}
