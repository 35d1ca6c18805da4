package dev.kvserver.server.options;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvOptions;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.PortAddress.Serves;
import org.jspecify.annotations.Nullable;

/**
 * Options of a server, with etcd's defaults where etcd has the option. Immutable.
 */
public final class KvServerOptions extends KvOptions<KvServerOptions.Builder> {

	private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+\\.\\d+");

	private static final Duration MAX_COMPACTION_PAUSE = Duration.ofHours(1);

	private KvServerOptions(Builder builder) {
		super(builder);
		Checks.require(!name().isEmpty(), "name", name(), "not empty");
		Checks.require(VERSION.matcher(version()).matches(), "version", version(), "major.minor.patch");
		Checks.require(inProcessName() == null || !inProcessName().isBlank(), "inProcessName", inProcessName(),
				"not empty");
		Checks.require(
				inProcessName() != null || port().servesOnlyMetrics()
						|| port().listenAddresses().stream().anyMatch((address) -> address.serves() == Serves.ALL),
				"addresses", port().listenAddresses(), "at least one for gRPC");
		PeerOptions peers = cluster().peers();
		boolean member = (peers != null) ? (peers.autopilot() == null || peers.initialMembers().containsKey(name()))
				: cluster().growth() != null;
		Checks.require(!member || store().dataDirectory() != null, "cluster", cluster().peerUrls(),
				"members only together with dataDirectory");
		Checks.require(store().database() == null || !cluster().hasPeers(), "database", store().database(),
				"not together with a cluster or a peer port");
		KvBackup backup = store().backup();
		Checks.require(backup == null || !backup.restoresIfEmpty() || peers == null || peers.autopilot() != null,
				"backup", backup, "an automatic restore only for a single server, or with the autopilot");
		if (backup != null && backup.restoresIfEmpty() && peers == null) {
			// Do not let this server grow into a cluster. If it later lost its data, it
			// would restore a backup without knowing about its peers.
			this.values.cluster = cluster().toBuilder().growth(null).build();
		}
		Checks.require(memoryBytes() > 0, "memoryBytes", memoryBytes(), "above 0");
		Checks.notNegative(maxFormatLevel(), "maxFormatLevel");
		Checks.require(maxTxnOps() > 0, "maxTxnOps", maxTxnOps(), "above 0");
		OptionValues.positive(watchProgressNotifyInterval(), "watchProgressNotifyInterval");
		OptionValues.notNegative(shutdownGrace(), "shutdownGrace");
		Checks.require(maxLogEntries() >= 0, "maxEntries", maxLogEntries(), ">= 0");
		Checks.require(maxLogFiles() >= 0, "maxFiles", maxLogFiles(), ">= 0");
		Checks.require(compactionBatchLimit() > 0, "compaction.batchLimit", compactionBatchLimit(), "above 0");
		Checks.require(!compactionPause().isNegative() && compactionPause().compareTo(MAX_COMPACTION_PAUSE) <= 0,
				"compaction.pause", compactionPause(), "0 to an hour");
		Checks.require(leaseCheckpoint() || !leaseCheckpointPersist(), "checkpointPersist", true,
				"only together with checkpoint");
		OptionValues.positive(recoveryTimeout(), "recoveryTimeout");
		OptionValues.positive(slowApply(), "slowApply");
		OptionValues.positive(slowCall(), "slowCall");
	}

	/** Returns a builder with the defaults. */
	public static Builder builder() {
		return new Builder();
	}

	/** The name of the member. */
	public String name() {
		return this.values.name;
	}

	/** The version of etcd to report, as {@code major.minor.patch}. */
	public String version() {
		return this.values.version;
	}

	/** The cluster options, which determine the cluster id and the member id. */
	public ClusterOptions cluster() {
		return this.values.cluster;
	}

	/**
	 * Where and how to listen. The port's request size limit also applies to the embedded
	 * store.
	 */
	public PortOptions port() {
		return this.values.port;
	}

	/**
	 * The in-process server name; {@code null} for none. While the port is open, gRPC
	 * channels in the same JVM can reach the services under this name.
	 */
	public @Nullable String inProcessName() {
		return this.values.inProcessName;
	}

	/**
	 * The client URLs to advertise; if the list is empty, the port's addresses are
	 * advertised.
	 */
	public List<String> advertisedUrls() {
		return this.values.advertisedUrls;
	}

	/** Where the data is stored. */
	public StoreOptions store() {
		return this.values.store;
	}

	/**
	 * Whether the store continues above the revisions of any store that it may replace,
	 * at a revision that is derived from the time and has 14 digits. A new store begins
	 * there, and a restored snapshot continues there with its history compacted. A store
	 * without other members or backups also skips to that revision at each start, and
	 * keeps its history. By default, revisions begin at 1 and have no gaps, as in etcd.
	 */
	public boolean continueRevisions() {
		return this.values.continueRevisions;
	}

	/**
	 * Whether an existing store whose revisions do not come from the clock keeps them
	 * when it starts, in spite of {@link #continueRevisions()}. A start that would
	 * otherwise skip logs a warning instead. New stores and restored snapshots still
	 * continue at the clock. The default is {@code false}.
	 */
	public boolean keepSmallRevisions() {
		return this.values.keepSmallRevisions;
	}

	/**
	 * When the write-ahead log is synced to the disk. By default, it is synced for each
	 * write.
	 */
	public SyncPolicy sync() {
		return this.values.sync;
	}

	/**
	 * The number of log entries after which the store is flushed. A flush allows the
	 * earlier part of the log to be deleted. The default, 0, means no limit. The store is
	 * always flushed after 64 MiB of log, an amount that takes seconds to replay at
	 * startup. Under load, a low limit creates many small files that the store has to
	 * merge. This is true even for etcd's default of 10,000.
	 */
	public int maxLogEntries() {
		return this.values.maxLogEntries;
	}

	/**
	 * The number of log files above which the store is flushed, 0 for no limit. The
	 * default of 5 is only reached if the disk is too slow.
	 */
	public int maxLogFiles() {
		return this.values.maxLogFiles;
	}

	/** Which revisions are compacted automatically. By default none. */
	public CompactionPolicy compactionPolicy() {
		return this.values.compactionPolicy;
	}

	/**
	 * The number of revisions that a compaction removes in one step; above 0. Default
	 * 1,000.
	 */
	public int compactionBatchLimit() {
		return this.values.compactionBatchLimit;
	}

	/**
	 * The pause after each step of a compaction; at most an hour. By default none. Pauses
	 * are skipped as far as the compaction would fall behind the writes.
	 */
	public Duration compactionPause() {
		return this.values.compactionPause;
	}

	/**
	 * Whether history is also compacted when it fills the quota or the heap. The quota
	 * then only limits the current keys and values, the database is defragmented as
	 * needed, and the NOSPACE alarm is cleared when there is space again.
	 */
	public boolean earlyCompaction() {
		return this.values.earlyCompaction;
	}

	/**
	 * Whether the remaining time of long leases is written to the log from time to time.
	 * Otherwise each lease has its full time to live after a restart.
	 */
	public boolean leaseCheckpoint() {
		return this.values.leaseCheckpoint;
	}

	/**
	 * Whether the remaining time of leases is also stored with the data. Otherwise the
	 * remaining time is lost when the log is truncated. It is always stored if the
	 * reported version is 3.6 or later, as in etcd. Requires {@link #leaseCheckpoint()}.
	 */
	public boolean leaseCheckpointPersist() {
		return this.values.leaseCheckpointPersist;
	}

	/** Which paths are served over HTTP. */
	public HttpEndpoints endpoints() {
		return this.values.endpoints;
	}

	/**
	 * Whether {@code grpc.health.v1.Health} is available, as it is by default. Calls to a
	 * disabled service fail with UNIMPLEMENTED over gRPC, and with status 404 over the
	 * JSON gateway.
	 */
	public boolean healthService() {
		return this.values.healthService;
	}

	/** Whether {@code v3electionpb.Election} is available, as it is by default. */
	public boolean electionService() {
		return this.values.electionService;
	}

	/** Whether {@code v3lockpb.Lock} is available, as it is by default. */
	public boolean lockService() {
		return this.values.lockService;
	}

	/** The largest number of operations in a transaction; above 0. */
	public int maxTxnOps() {
		return this.values.maxTxnOps;
	}

	/**
	 * Interval at which idle watchers receive the current revision; above 0, at most 100
	 * years.
	 */
	public Duration watchProgressNotifyInterval() {
		return this.values.watchProgressNotifyInterval;
	}

	/**
	 * What to do when the disk or one of the server's threads has failed. By default, the
	 * server is reopened.
	 */
	public FailurePolicy onFailure() {
		return this.values.onFailure;
	}

	/**
	 * With {@link FailurePolicy#REOPEN}, how long the server can be down before it is
	 * reported as not live; above 0, at most 100 years. Attempts to reopen it continue
	 * after that. Default 5 minutes.
	 */
	public Duration recoveryTimeout() {
		return this.values.recoveryTimeout;
	}

	/**
	 * The time that applying a request may take before the request is counted and logged
	 * as slow; above 0. Logging is limited to read requests, logins, and requests that
	 * change keys or leases. Only the member that received a request logs it. Default 100
	 * ms.
	 */
	public Duration slowApply() {
		return this.values.slowApply;
	}

	/** How long a unary call can take before it is logged; above 0. Default 300 ms. */
	public Duration slowCall() {
		return this.values.slowCall;
	}

	/** How long a drain waits for unary calls; at most 100 years. */
	public Duration shutdownGrace() {
		return this.values.shutdownGrace;
	}

	/** How users are authenticated once auth is enabled. */
	public AuthOptions auth() {
		return this.values.auth;
	}

	/** The source of time. */
	public Clock clock() {
		return this.values.clock;
	}

	/**
	 * The amount of heap that the server may use; by default half of the heap. The server
	 * divides this amount into shares.
	 */
	public long memoryBytes() {
		return this.values.memoryBytes;
	}

	/**
	 * The highest format level that this member allows its cluster to activate. An
	 * explicit level applies even if the previous deployment cannot read it. The default,
	 * 0, selects the highest level that the previous deployment can read. This setting
	 * never lowers the active level.
	 */
	public int maxFormatLevel() {
		return this.values.maxFormatLevel;
	}

	@Override
	protected List<?> namesAndValues() {
		return Arrays.asList("name", name(), "version", version(), "cluster", cluster(), "port", port(),
				"inProcessName", inProcessName(), "advertisedUrls", advertisedUrls(), "store", store(),
				"continueRevisions", continueRevisions(), "keepSmallRevisions", keepSmallRevisions(), "sync", sync(),
				"maxLogEntries", maxLogEntries(), "maxLogFiles", maxLogFiles(), "compactionPolicy", compactionPolicy(),
				"compactionBatchLimit", compactionBatchLimit(), "compactionPause", compactionPause(), "earlyCompaction",
				earlyCompaction(), "leaseCheckpoint", leaseCheckpoint(), "leaseCheckpointPersist",
				leaseCheckpointPersist(), "endpoints", endpoints(), "healthService", healthService(), "electionService",
				electionService(), "lockService", lockService(), "maxTxnOps", maxTxnOps(),
				"watchProgressNotifyInterval", watchProgressNotifyInterval(), "onFailure", onFailure(),
				"recoveryTimeout", recoveryTimeout(), "slowApply", slowApply(), "slowCall", slowCall(), "shutdownGrace",
				shutdownGrace(), "auth", auth(), "clock", clock(), "memoryBytes", memoryBytes(), "maxFormatLevel",
				maxFormatLevel());
	}

	/** Collects the settings. Not thread-safe; {@link #build()} checks the values. */
	public static final class Builder extends KvOptions.AbstractBuilder {

		private String name = "default";

		private String version = "3.7.0";

		private ClusterOptions cluster = ClusterOptions.DEFAULTS;

		private PortOptions port = PortOptions.builder().build();

		private @Nullable String inProcessName;

		private List<String> advertisedUrls = List.of();

		private StoreOptions store = StoreOptions.DEFAULTS;

		private boolean continueRevisions;

		private boolean keepSmallRevisions;

		private SyncPolicy sync = SyncPolicy.ALWAYS;

		private int maxLogEntries;

		private int maxLogFiles = 5;

		private CompactionPolicy compactionPolicy = new CompactionPolicy.None();

		private int compactionBatchLimit = 1_000;

		private Duration compactionPause = Duration.ZERO;

		private boolean earlyCompaction;

		private boolean leaseCheckpoint;

		private boolean leaseCheckpointPersist;

		private HttpEndpoints endpoints = HttpEndpoints.DEFAULTS;

		private boolean healthService = true;

		private boolean electionService = true;

		private boolean lockService = true;

		private int maxTxnOps = 128;

		private Duration watchProgressNotifyInterval = Duration.ofMinutes(10);

		private FailurePolicy onFailure = FailurePolicy.REOPEN;

		private Duration recoveryTimeout = Duration.ofMinutes(5);

		private Duration slowApply = Duration.ofMillis(100);

		private Duration slowCall = Duration.ofMillis(300);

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

		/** Sets {@link KvServerOptions#inProcessName()}. */
		public Builder inProcessName(@Nullable String value) {
			this.inProcessName = value;
			return this;
		}

		/** Sets {@link KvServerOptions#advertisedUrls()}. */
		public Builder advertisedUrls(List<String> value) {
			this.advertisedUrls = List.copyOf(value);
			return this;
		}

		/** Sets {@link KvServerOptions#continueRevisions()}. */
		public Builder continueRevisions(boolean value) {
			this.continueRevisions = value;
			return this;
		}

		/** Sets {@link KvServerOptions#keepSmallRevisions()}. */
		public Builder keepSmallRevisions(boolean value) {
			this.keepSmallRevisions = value;
			return this;
		}

		/** Sets {@link KvServerOptions#sync()}. */
		public Builder sync(SyncPolicy value) {
			this.sync = value;
			return this;
		}

		/** Sets {@link KvServerOptions#maxLogEntries()}. */
		public Builder maxLogEntries(int value) {
			this.maxLogEntries = value;
			return this;
		}

		/** Sets {@link KvServerOptions#maxLogFiles()}. */
		public Builder maxLogFiles(int value) {
			this.maxLogFiles = value;
			return this;
		}

		/** Sets {@link KvServerOptions#compactionPolicy()}. */
		public Builder compactionPolicy(CompactionPolicy value) {
			this.compactionPolicy = value;
			return this;
		}

		/** Sets {@link KvServerOptions#compactionBatchLimit()}. */
		public Builder compactionBatchLimit(int value) {
			this.compactionBatchLimit = value;
			return this;
		}

		/** Sets {@link KvServerOptions#compactionPause()}. */
		public Builder compactionPause(Duration value) {
			this.compactionPause = value;
			return this;
		}

		/** Sets {@link KvServerOptions#earlyCompaction()}. */
		public Builder earlyCompaction(boolean value) {
			this.earlyCompaction = value;
			return this;
		}

		/** Sets {@link KvServerOptions#leaseCheckpoint()}. */
		public Builder leaseCheckpoint(boolean value) {
			this.leaseCheckpoint = value;
			return this;
		}

		/** Sets {@link KvServerOptions#leaseCheckpointPersist()}. */
		public Builder leaseCheckpointPersist(boolean value) {
			this.leaseCheckpointPersist = value;
			return this;
		}

		/** Sets {@link KvServerOptions#endpoints()}. */
		public Builder endpoints(HttpEndpoints value) {
			this.endpoints = value;
			return this;
		}

		/** Sets {@link KvServerOptions#healthService()}. */
		public Builder healthService(boolean value) {
			this.healthService = value;
			return this;
		}

		/** Sets {@link KvServerOptions#electionService()}. */
		public Builder electionService(boolean value) {
			this.electionService = value;
			return this;
		}

		/** Sets {@link KvServerOptions#lockService()}. */
		public Builder lockService(boolean value) {
			this.lockService = value;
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

		/** Sets {@link KvServerOptions#recoveryTimeout()}. */
		public Builder recoveryTimeout(Duration value) {
			this.recoveryTimeout = value;
			return this;
		}

		/** Sets {@link KvServerOptions#slowApply()}. */
		public Builder slowApply(Duration value) {
			this.slowApply = value;
			return this;
		}

		/** Sets {@link KvServerOptions#slowCall()}. */
		public Builder slowCall(Duration value) {
			this.slowCall = value;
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
		 * Sets {@link KvServerOptions#store()}. If the given options have no data
		 * directory, the builder keeps its current data directory, log directory and
		 * restore options.
		 * @param value the options
		 * @return this builder
		 */
		public Builder store(StoreOptions value) {
			StoreOptions before = this.store;
			this.store = (value.dataDirectory() != null || before.dataDirectory() == null) ? value
					: value.toBuilder()
						.dataDirectory(before.dataDirectory())
						.walDirectory(before.walDirectory())
						.restore(before.restore())
						.build();
			return this;
		}

		/**
		 * Stores the data in a directory. This is a shortcut for setting
		 * {@link StoreOptions#dataDirectory()}.
		 * @param value the data directory, {@code null} for memory
		 * @return this builder
		 */
		public Builder dataDirectory(@Nullable Path value) {
			this.store = this.store.toBuilder()
				.dataDirectory(value)
				.walDirectory((value != null) ? this.store.walDirectory() : null)
				.build();
			return this;
		}

		/**
		 * Creates the data from a snapshot if the data directory is empty. This is a
		 * shortcut for setting {@link StoreOptions#restore()}. Call this method only
		 * after setting a data directory.
		 * @param value the snapshot, {@code null} for none
		 * @return this builder
		 */
		public Builder restore(@Nullable RestoreOptions value) {
			this.store = this.store.toBuilder().restore(value).build();
			return this;
		}

		/**
		 * Enables backups. This is a shortcut for setting {@link StoreOptions#backup()}.
		 * @param value the backup settings, {@code null} for none
		 * @return this builder
		 */
		public Builder backup(@Nullable KvBackup value) {
			this.store = this.store.toBuilder().backup(value).build();
			return this;
		}

		@Override
		public KvServerOptions build() {
			return new KvServerOptions(this);
		}

	}

}
