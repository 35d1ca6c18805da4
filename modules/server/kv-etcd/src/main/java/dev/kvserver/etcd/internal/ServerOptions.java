package dev.kvserver.etcd.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FeatureGates;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoDuration;
import dev.kvserver.server.internal.shared.flags.GoText;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.PortAddresses;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MetricsLevel;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts etcd's flags to server options, and identifies the flags that have no effect.
 */
final class ServerOptions {

	/**
	 * The release of etcd that this command replaces.
	 */
	static final String ETCD_VERSION = "3.7.5";

	private static final Logger logger = LoggerFactory.getLogger(ServerOptions.class);

	/** More streams than any connection can have. */
	private static final long MAX_STREAMS = Integer.MAX_VALUE;

	private static final Duration MIN_PROGRESS = Duration.ofMillis(100);

	/** The pause that etcd uses if the flag has its default value of 0. */
	private static final Duration COMPACTION_PAUSE_DEFAULT = Duration.ofMillis(10);

	private final FlagValues values;

	private final @Nullable EtcdDirectories directories;

	ServerOptions(FlagValues values, @Nullable EtcdDirectories directories) {
		this.values = values;
		this.directories = directories;
	}

	/**
	 * Creates the options.
	 * @param values the flags, checked
	 * @param directories the location of the data, {@code null} with --database-url or in
	 * memory
	 * @param database the database of etcd to import, {@code null} for none
	 * @return the options
	 * @throws FlagException for an invalid value that etcd only rejects at startup
	 */
	static KvServerOptions of(FlagValues values, @Nullable EtcdDirectories directories, @Nullable Path database)
			throws FlagException {
		return new ServerOptions(values, directories)
			.options((database != null) ? RestoreOptions.of(database) : AutopilotFlags.restore(values));
	}

	/**
	 * Returns the help text's note for a flag that has no effect in this server, or an
	 * empty string for other flags.
	 */
	static String effect(EtcdFlag flag) {
		return switch (flag) {
			case INITIAL_ELECTION_TICK_ADVANCE, RAFT_READ_TIMEOUT, RAFT_WRITE_TIMEOUT, DISCOVERY_KEEPALIVE_TIME,
					DISCOVERY_KEEPALIVE_TIMEOUT, DISCOVERY_FALLBACK, V2_DEPRECATION, CLIENT_CERT_FILE, CLIENT_KEY_FILE,
					ENABLE_DISTRIBUTED_TRACING, DISTRIBUTED_TRACING_ADDRESS, DISTRIBUTED_TRACING_SERVICE_NAME,
					DISTRIBUTED_TRACING_INSTANCE_ID, DISTRIBUTED_TRACING_SAMPLING_RATE, COMPACT_HASH_CHECK_TIME,
					DOWNGRADE_CHECK_TIME ->
				"No effect.";
			case MAX_SNAPSHOTS, MEMORY_MLOCK, BACKEND_BBOLT_FREELIST_TYPE, BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES ->
				"No effect, since this server uses another database.";
			case BACKEND_BATCH_INTERVAL, BACKEND_BATCH_LIMIT -> "No effect, since this server has no fixed batches.";
			case ENABLE_PPROF -> "No effect. Use jcmd for thread dumps, heap histograms and recordings.";
			case SOCKET_REUSE_ADDRESS, PRE_VOTE -> "No effect, since it is always enabled.";
			default -> "";
		};
	}

	private KvServerOptions options(@Nullable RestoreOptions restore) throws FlagException {
		long memoryBytes = this.values.number(EtcdFlag.MEMORY_BYTES);
		// The v2 API needs lease checkpoints, or each restart would reset its TTLs.
		boolean v2 = this.values.bool(EtcdFlag.ENABLE_V2);
		// Clients of the v2 API request no compactions, and on a database, the history
		// can fill the small quota before a client such as Kubernetes requests one.
		boolean compactsByDefault = v2 || DatabaseFlags.isUsed(this.values);
		try {
			ClusterOptions cluster = cluster(restore);
			StoreOptions store = location().restore(restore)
				.discardedBranches(discardedBranches())
				.backup(BackupFlags.options(this.values))
				.quotaBytes(this.values.number(EtcdFlag.QUOTA_BACKEND_BYTES))
				.build();
			CompactionPolicy compaction = (compactsByDefault && !this.values.isSet(EtcdFlag.AUTO_COMPACTION_RETENTION))
					? CompactionPolicy.standard(store) : compactionPolicy();
			KvServerOptions options = KvServerOptions.builder()
				.name(this.values.text(EtcdFlag.NAME))
				.version(ETCD_VERSION)
				.port(port())
				.advertisedUrls(EtcdUrl.texts(this.values.urls(EtcdFlag.ADVERTISE_CLIENT_URLS)))
				.cluster(cluster)
				.store(store)
				.endpoints(endpoints())
				.maxTxnOps(this.values.limit(EtcdFlag.MAX_TXN_OPS))
				.maxFormatLevel(number(EtcdFlag.MAX_FORMAT_LEVEL))
				.watchProgressNotifyInterval(progress())
				.compactionPolicy(compaction)
				.earlyCompaction(compactsByDefault && !(compaction instanceof CompactionPolicy.None))
				.compactionBatchLimit(this.values.limit(EtcdFlag.COMPACTION_BATCH_LIMIT))
				.compactionPause(compactionPause())
				.sync(this.values.bool(EtcdFlag.UNSAFE_NO_FSYNC) ? SyncPolicy.NEVER : SyncPolicy.ALWAYS)
				// Unless the flag is set, only the size of the log matters.
				.maxLogEntries(
						this.values.isSet(EtcdFlag.SNAPSHOT_COUNT) ? this.values.limit(EtcdFlag.SNAPSHOT_COUNT) : 0)
				.maxLogFiles(number(EtcdFlag.MAX_WALS))
				.leaseCheckpoint(v2 || this.values.gates().enabled(FeatureGates.LEASE_CHECKPOINT))
				.leaseCheckpointPersist(v2 || this.values.gates().enabled(FeatureGates.LEASE_CHECKPOINT_PERSIST))
				.onFailure(FailurePolicy.EXIT)
				.slowApply(notZero(EtcdFlag.WARNING_APPLY_DURATION))
				.slowCall(notZero(EtcdFlag.WARNING_UNARY_REQUEST_DURATION))
				.auth(auth())
				.memoryBytes((memoryBytes > 0) ? memoryBytes : MemoryPlan.inOwnProcess(MemoryPlan.heapBytes()))
				.build();
			MemoryPlan.check(options, "--memory-bytes", "--max-request-bytes");
			return options;
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException(String.valueOf(ex.getMessage()));
		}
	}

	private StoreOptions.Builder location() throws FlagException {
		if (this.directories != null) {
			return StoreOptions.builder().dataDirectory(this.directories.member()).walDirectory(this.directories.log());
		}
		return DatabaseFlags.isUsed(this.values) ? DatabaseFlags.store(this.values) : StoreOptions.builder();
	}

	private ClusterOptions cluster(@Nullable RestoreOptions restore) throws FlagException {
		ClusterOptions.Builder cluster = ClusterOptions.builder()
			.token(this.values.text(EtcdFlag.INITIAL_CLUSTER_TOKEN));
		if (this.directories == null) {
			return cluster.build();
		}
		PeerOptions peers = peers(this.directories, restore);
		boolean restores = BackupFlags.restore(this.values) != BackupOptions.Restore.NEVER;
		if (peers != null && peers.autopilot() == null && restores) {
			throw new FlagException("--backup-restore=if-empty requires --autopilot for a member of a cluster, since "
					+ "another member may have data; add --autopilot, or remove --backup-restore");
		}
		PortOptions port = peerPort(this.directories.directory());
		// Without autopilot, the command behaves like etcd, and only warns.
		boolean authAllowed = peers == null || peers.autopilot() == null || !port.acceptsClientsWithoutCertificate();
		return cluster.peerUrls(EtcdUrl.texts(this.values.urls(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS)))
			.port(port)
			.peers(peers)
			.authAllowed(authAllowed)
			.maxLearners(number(EtcdFlag.MAX_LEARNERS))
			.growth(ClusterFlags.growth(this.values))
			.build();
	}

	private List<String> discardedBranches() throws FlagException {
		List<String> names = Splitter.on(',')
			.omitEmptyStrings()
			.splitToList(this.values.text(EtcdFlag.DISCARD_HISTORY));
		if (!names.stream().allMatch(EpochHistory.BRANCH.asMatchPredicate())) {
			throw new FlagException("--discard-history must have names from the log, such as 5f3a9c01d2e4b687-29");
		}
		return names;
	}

	/** Imported data has no other members, unless etcdutl has restored it for them. */
	private @Nullable PeerOptions peers(EtcdDirectories directories, @Nullable RestoreOptions restore)
			throws FlagException {
		if (this.values.bool(EtcdFlag.AUTOPILOT)) {
			return AutopilotFlags.peers(this.values);
		}
		if (restore == null) {
			return ClusterFlags.peers(this.values, directories.data().belongsToCluster());
		}
		return (!this.values.bool(EtcdFlag.FORCE_NEW_CLUSTER)
				&& KvDataDirectory.belongsToRestoredCluster(restore.from())) ? ClusterFlags.peers(this.values, true)
						: null;
	}

	private HttpEndpoints endpoints() {
		if (this.values.bool(EtcdFlag.ENABLE_PPROF)) {
			logger.warn("--enable-pprof has no effect. Use jcmd for thread dumps, heap histograms and recordings");
		}
		boolean extensive = this.values.text(EtcdFlag.METRICS).equals("extensive");
		return HttpEndpoints.builder()
			.gateway(this.values.bool(EtcdFlag.ENABLE_GRPC_GATEWAY))
			.metricsLevel(extensive ? MetricsLevel.EXTENSIVE : MetricsLevel.BASIC)
			.build();
	}

	/** Larger values have the same effect as the maximum. */
	private int number(EtcdFlag flag) {
		return (int) Math.min(Integer.MAX_VALUE, this.values.number(flag));
	}

	/** Zero selects the default. */
	private Duration notZero(EtcdFlag flag) {
		Duration duration = this.values.duration(flag);
		return duration.isZero() ? new FlagValues().duration(flag) : duration;
	}

	private Duration compactionPause() {
		Duration pause = this.values.duration(EtcdFlag.COMPACTION_SLEEP_INTERVAL);
		return pause.isZero() ? COMPACTION_PAUSE_DEFAULT : pause;
	}

	private Duration progress() {
		return Comparators.max(notZero(EtcdFlag.WATCH_PROGRESS_NOTIFY_INTERVAL), MIN_PROGRESS);
	}

	private CompactionPolicy compactionPolicy() {
		return CompactionPolicy.parse(this.values.text(EtcdFlag.AUTO_COMPACTION_RETENTION),
				this.values.text(EtcdFlag.AUTO_COMPACTION_MODE).equals("revision"), ServerOptions::period);
	}

	private static Duration period(String retention) {
		try {
			return GoDuration.parse(retention);
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalArgumentException(
					"error parsing CompactionRetention: time: invalid duration " + GoText.quote(retention), ex);
		}
	}

	private AuthOptions auth() throws FlagException {
		long cost = this.values.number(EtcdFlag.BCRYPT_COST);
		int defaultCost = AuthOptions.DEFAULTS.bcryptCost();
		if (cost < 4 || cost > 31) {
			logger.atWarn()
				.addKeyValue("min-cost", 4)
				.addKeyValue("max-cost", 31)
				.addKeyValue("default-cost", defaultCost)
				.addKeyValue("given-cost", cost)
				.log("use default bcrypt cost instead of the invalid given cost");
			cost = defaultCost;
		}
		long seconds = this.values.number(EtcdFlag.AUTH_TOKEN_TTL);
		Duration ttl = (seconds > 0) ? Duration.ofSeconds(seconds) : AuthOptions.DEFAULTS.tokenTimeToLive();
		try {
			return AuthOptions.builder()
				.token(this.values.text(EtcdFlag.AUTH_TOKEN))
				.tokenTimeToLive(ttl)
				.bcryptCost((int) cost)
				.build();
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException("auth: invalid auth options");
		}
	}

	private PortOptions port() throws FlagException {
		long streams = this.values.number(EtcdFlag.MAX_CONCURRENT_STREAMS);
		List<String> origins = this.values.texts(EtcdFlag.CORS);
		List<PortAddress> addresses = new ArrayList<>(
				PortAddresses.of(this.values.urls(EtcdFlag.LISTEN_CLIENT_URLS), Serves.ALL));
		addresses.addAll(PortAddresses.of(this.values.urls(EtcdFlag.LISTEN_CLIENT_HTTP_URLS), Serves.HTTP));
		addresses.addAll(PortAddresses.of(this.values.urls(EtcdFlag.LISTEN_METRICS_URLS), Serves.METRICS));
		return PortOptions.builder()
			.listenAddresses(addresses)
			.reusePort(this.values.bool(EtcdFlag.SOCKET_REUSE_PORT))
			.maxRequestBytes(Math.min(Integer.MAX_VALUE - PortOptions.MESSAGE_OVERHEAD_BYTES,
					this.values.limit(EtcdFlag.MAX_REQUEST_BYTES)))
			.maxConcurrentStreams((streams > MAX_STREAMS) ? 0 : (int) streams)
			.keepalive(keepalive())
			.httpAccess(HttpAccess.of(origins, this.values.texts(EtcdFlag.HOST_WHITELIST)))
			.tls(TlsFlags.ofClients(this.values, (this.directories != null) ? this.directories.directory() : null))
			.build();
	}

	/** As in etcd, a timeout of zero disables the pings. */
	private KeepaliveOptions keepalive() {
		boolean pings = !this.values.duration(EtcdFlag.GRPC_KEEPALIVE_TIMEOUT).isZero();
		return KeepaliveOptions.builder()
			.permitTime(this.values.duration(EtcdFlag.GRPC_KEEPALIVE_MIN_TIME))
			.time(pings ? this.values.duration(EtcdFlag.GRPC_KEEPALIVE_INTERVAL) : Duration.ZERO)
			.timeout(notZero(EtcdFlag.GRPC_KEEPALIVE_TIMEOUT))
			.build();
	}

	private PortOptions peerPort(Path directory) throws FlagException {
		List<PortAddress> addresses = PortAddresses.of(this.values.urls(EtcdFlag.LISTEN_PEER_URLS), Serves.ALL);
		TlsOptions secret = SecretFlags.tls(this.values);
		if (secret != null) {
			addresses = addresses.stream()
				.map((each) -> new PortAddress(each.address(), each.serves(), PortAddress.Encryption.DEFAULT))
				.toList();
		}
		return PortOptions.builder()
			.listenAddresses(addresses)
			.reusePort(this.values.bool(EtcdFlag.SOCKET_REUSE_PORT))
			.tls((secret != null) ? secret : TlsFlags.ofPeers(this.values, directory))
			.build();
	}

}
