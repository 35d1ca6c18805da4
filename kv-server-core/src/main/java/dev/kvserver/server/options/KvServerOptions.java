package dev.kvserver.server.options;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.Clock;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.options.PortAddress.Serves;

/**
 * Options of a server, with etcd's defaults where etcd has the option. Immutable.
 *
 * @param name the name of the member
 * @param version the version of etcd to report, as {@code major.minor.patch}
 * @param cluster determines the ids of cluster and member
 * @param port where and how to listen; its limit for requests also applies to embedded
 * use
 * @param inProcessName the name by which gRPC channels in the same JVM reach the services
 * while the port is open, {@code null} for none
 * @param advertisedUrls the client URLs to advertise; empty for the addresses of the port
 * @param store where the data is stored
 * @param log when writes reach the disk
 * @param compaction how history is compacted
 * @param lease what remains of leases after a restart
 * @param endpoints which paths are served over HTTP
 * @param services which of the optional gRPC services are available
 * @param maxTxnOps the largest number of operations in a transaction; above 0
 * @param watchProgressNotifyInterval interval at which idle watchers receive the current
 * revision; above 0, at most 100 years
 * @param onFailure what to do when a thread of the server or its disk has failed
 * @param requestLog which requests are logged
 * @param shutdownGrace how long a drain waits for unary calls; at most 100 years
 * @param auth how users are authenticated once auth is enabled
 * @param clock the source of time
 * @param memoryBytes the heap that the server may use, which its {@link MemoryPlan}
 * divides; by default half of the heap
 * @param maxFormatLevel the highest format level that this member lets its cluster
 * activate; 0, the default, for no limit. It does not lower a level that is active
 */
public record KvServerOptions(String name, String version, ClusterOptions cluster, PortOptions port,
		@Nullable String inProcessName, List<String> advertisedUrls, StoreOptions store, LogOptions log,
		CompactionOptions compaction, LeaseOptions lease, HttpEndpoints endpoints, OptionalServices services,
		int maxTxnOps, Duration watchProgressNotifyInterval, FailurePolicy onFailure, RequestLogOptions requestLog,
		Duration shutdownGrace, AuthOptions auth, Clock clock, long memoryBytes, int maxFormatLevel) {

	private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+\\.\\d+");

	/**
	 * Checks every value.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public KvServerOptions {
		Checks.require(!name.isEmpty(), "name", name, "not empty");
		Checks.require(VERSION.matcher(version).matches(), "version", version, "major.minor.patch");
		Checks.require(inProcessName == null || !inProcessName.isBlank(), "inProcessName", inProcessName, "not empty");
		Checks.require(
				inProcessName != null || cluster.autopilot() != null
						|| port.listenAddresses().stream().anyMatch((address) -> address.serves() == Serves.ALL),
				"addresses", port.listenAddresses(), "at least one for gRPC");
		PeerOptions peers = cluster.peers();
		boolean member = (peers != null) ? (peers.autopilot() == null || peers.initialMembers().containsKey(name))
				: cluster.growth() != null;
		Checks.require(!member || store.dataDirectory() != null, "cluster", cluster.peerUrls(),
				"members only together with dataDirectory");
		KvBackup backup = store.backup();
		Checks.require(backup == null || !backup.restoresIfEmpty() || peers == null || peers.autopilot() != null,
				"backup", backup, "an automatic restore only for a single server, or with the autopilot");
		if (backup != null && backup.restoresIfEmpty() && peers == null) {
			// Disable growth: after a data loss, it would restore unaware of its peers.
			cluster = cluster.withGrowth(null);
		}
		Checks.require(memoryBytes > 0, "memoryBytes", memoryBytes, "above 0");
		Checks.notNegative(maxFormatLevel, "maxFormatLevel");
		Checks.require(maxTxnOps > 0, "maxTxnOps", maxTxnOps, "above 0");
		Checks.positive(watchProgressNotifyInterval, "watchProgressNotifyInterval");
		Checks.notNegative(shutdownGrace, "shutdownGrace");
		advertisedUrls = List.copyOf(advertisedUrls);
	}

	/**
	 * Returns the same options with another cluster.
	 * @param value the cluster
	 * @return the options
	 */
	public KvServerOptions withCluster(ClusterOptions value) {
		return with(value, this.store);
	}

	/**
	 * Returns the same options without restoring a snapshot.
	 * @return the options
	 */
	public KvServerOptions withoutRestore() {
		return withRestore(null);
	}

	/**
	 * Returns the same options with another snapshot to restore.
	 * @param value the snapshot, {@code null} for none
	 * @return the options
	 */
	public KvServerOptions withRestore(@Nullable RestoreOptions value) {
		return with(this.cluster, this.store.withRestore(value));
	}

	/**
	 * Returns the same options with other backups.
	 * @param value makes the backups, {@code null} for none
	 * @return the options
	 */
	public KvServerOptions withBackup(@Nullable KvBackup value) {
		return with(this.cluster, this.store.withBackup(value));
	}

	private KvServerOptions with(ClusterOptions nextCluster, StoreOptions nextStore) {
		return new KvServerOptions(this.name, this.version, nextCluster, this.port, this.inProcessName,
				this.advertisedUrls, nextStore, this.log, this.compaction, this.lease, this.endpoints, this.services,
				this.maxTxnOps, this.watchProgressNotifyInterval, this.onFailure, this.requestLog, this.shutdownGrace,
				this.auth, this.clock, this.memoryBytes, this.maxFormatLevel);
	}

	/**
	 * Creates a builder with the defaults.
	 * @return a new builder
	 */
	public static Builder builder() {
		return new Builder();
	}

	/** Collects options. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder {

		private String name = "default";

		private String version = "3.7.0";

		private ClusterOptions cluster = ClusterOptions.DEFAULTS;

		private PortOptions port = PortOptions.builder().build();

		private @Nullable String inProcessName;

		private List<String> advertisedUrls = List.of();

		private StoreOptions store = StoreOptions.DEFAULTS;

		private LogOptions log = LogOptions.DEFAULTS;

		private CompactionOptions compaction = CompactionOptions.DEFAULTS;

		private LeaseOptions lease = LeaseOptions.DEFAULTS;

		private HttpEndpoints endpoints = HttpEndpoints.DEFAULTS;

		private OptionalServices services = OptionalServices.ALL;

		private int maxTxnOps = 128;

		private Duration watchProgressNotifyInterval = Duration.ofMinutes(10);

		private FailurePolicy onFailure = FailurePolicy.DEFAULT;

		private RequestLogOptions requestLog = RequestLogOptions.DEFAULTS;

		private Duration shutdownGrace = Duration.ofSeconds(5);

		private AuthOptions auth = AuthOptions.DEFAULTS;

		private Clock clock = Clock.system();

		private long memoryBytes = MemoryPlan.inApplication(MemoryPlan.heapBytes());

		private int maxFormatLevel;

		private Builder() {
		}

		/** Sets {@link KvServerOptions#name()}. */
		public Builder name(String value) {
			this.name = value;
			return this;
		}

		/** Sets {@link KvServerOptions#version()}. */
		public Builder version(String value) {
			this.version = value;
			return this;
		}

		/** Sets {@link KvServerOptions#cluster()}. */
		public Builder cluster(ClusterOptions value) {
			this.cluster = value;
			return this;
		}

		/** Sets {@link KvServerOptions#port()}. */
		public Builder port(PortOptions value) {
			this.port = value;
			return this;
		}

		/**
		 * Sets {@link KvServerOptions#inProcessName()}.
		 * @param value the name, {@code null} for none
		 * @return this builder
		 */
		public Builder inProcessName(@Nullable String value) {
			this.inProcessName = value;
			return this;
		}

		/** Sets {@link KvServerOptions#advertisedUrls()}. */
		public Builder advertisedUrls(List<String> value) {
			this.advertisedUrls = value;
			return this;
		}

		/**
		 * Sets {@link KvServerOptions#store()}. Options without a data directory leave
		 * the one that was set before, and its snapshot.
		 * @param value the options
		 * @return this builder
		 */
		public Builder store(StoreOptions value) {
			StoreOptions before = this.store;
			this.store = (value.dataDirectory() != null || before.dataDirectory() == null) ? value
					: value.withDirectories(before.dataDirectory(), before.walDirectory())
						.withRestore(before.restore());
			return this;
		}

		/** Sets {@link KvServerOptions#log()}. */
		public Builder log(LogOptions value) {
			this.log = value;
			return this;
		}

		/** Sets {@link KvServerOptions#compaction()}. */
		public Builder compaction(CompactionOptions value) {
			this.compaction = value;
			return this;
		}

		/** Sets {@link KvServerOptions#lease()}. */
		public Builder lease(LeaseOptions value) {
			this.lease = value;
			return this;
		}

		/** Sets {@link KvServerOptions#endpoints()}. */
		public Builder endpoints(HttpEndpoints value) {
			this.endpoints = value;
			return this;
		}

		/** Sets {@link KvServerOptions#services()}. */
		public Builder services(OptionalServices value) {
			this.services = value;
			return this;
		}

		/** Sets {@link KvServerOptions#maxTxnOps()}. */
		public Builder maxTxnOps(int value) {
			this.maxTxnOps = value;
			return this;
		}

		/** Sets {@link KvServerOptions#watchProgressNotifyInterval()}. */
		public Builder watchProgressNotifyInterval(Duration value) {
			this.watchProgressNotifyInterval = value;
			return this;
		}

		/** Sets {@link KvServerOptions#onFailure()}. */
		public Builder onFailure(FailurePolicy value) {
			this.onFailure = value;
			return this;
		}

		/** Sets {@link KvServerOptions#requestLog()}. */
		public Builder requestLog(RequestLogOptions value) {
			this.requestLog = value;
			return this;
		}

		/** Sets {@link KvServerOptions#shutdownGrace()}. */
		public Builder shutdownGrace(Duration value) {
			this.shutdownGrace = value;
			return this;
		}

		/** Sets {@link KvServerOptions#auth()}. */
		public Builder auth(AuthOptions value) {
			this.auth = value;
			return this;
		}

		/** Sets {@link KvServerOptions#clock()}. */
		public Builder clock(Clock value) {
			this.clock = value;
			return this;
		}

		/** Sets {@link KvServerOptions#memoryBytes()}. */
		public Builder memoryBytes(long value) {
			this.memoryBytes = value;
			return this;
		}

		/** Sets {@link KvServerOptions#maxFormatLevel()}. */
		public Builder maxFormatLevel(int value) {
			this.maxFormatLevel = value;
			return this;
		}

		/**
		 * Stores the data in a directory; shorthand for the option of {@link #store}.
		 * @param value the data directory, {@code null} for memory
		 * @return this builder
		 */
		public Builder dataDirectory(@Nullable Path value) {
			this.store = this.store.withDirectories(value, (value != null) ? this.store.walDirectory() : null);
			return this;
		}

		/**
		 * Creates the data from a snapshot if the data directory is empty; shorthand for
		 * the option of {@link #store}. Only after a data directory has been set.
		 * @param value the snapshot, {@code null} for none
		 * @return this builder
		 */
		public Builder restore(@Nullable RestoreOptions value) {
			this.store = this.store.withRestore(value);
			return this;
		}

		/**
		 * Creates the options.
		 * @return the options
		 * @throws IllegalArgumentException naming the option and the value
		 */
		public KvServerOptions build() {
			return new KvServerOptions(this.name, this.version, this.cluster, this.port, this.inProcessName,
					this.advertisedUrls, this.store, this.log, this.compaction, this.lease, this.endpoints,
					this.services, this.maxTxnOps, this.watchProgressNotifyInterval, this.onFailure, this.requestLog,
					this.shutdownGrace, this.auth, this.clock, this.memoryBytes, this.maxFormatLevel);
		}

	}

}
