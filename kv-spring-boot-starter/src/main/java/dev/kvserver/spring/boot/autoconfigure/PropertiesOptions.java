package dev.kvserver.spring.boot.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.flags.EtcdUrl;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.CompactionOptions;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.FlushPolicy;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KeepaliveOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.LeaseOptions;
import dev.kvserver.server.options.LogOptions;
import dev.kvserver.server.options.OptionalServices;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortLimits;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.RequestLogOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.SocketOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.spring.boot.autoconfigure.CompactionProperties.CompactionMode;
import dev.kvserver.spring.boot.autoconfigure.StoreProperties.StoreType;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.unit.DataSize;

/**
 * Maps the properties to the server's options. The options validate their values, but do
 * not know the names of the properties. So they are built after each property: if that
 * fails, the last property is invalid.
 */
final class PropertiesOptions {

	private final KvServerProperties properties;

	private final KvClusterProperties cluster;

	private final KvServerOptions.Builder builder = KvServerOptions.builder();

	private final PortOptions.Builder port = PortOptions.builder();

	/** Addresses to listen on for other members. */
	private final List<PortAddress> peers = new ArrayList<>();

	private PortLimits limits = PortLimits.DEFAULTS;

	private StoreOptions store = StoreOptions.DEFAULTS;

	private final @Nullable SslBundles bundles;

	private final @Nullable KvKeepalivePolicy keepalive;

	private PropertiesOptions(KvServerProperties properties, KvClusterProperties cluster, @Nullable SslBundles bundles,
			@Nullable KvKeepalivePolicy keepalive) {
		this.properties = properties;
		this.cluster = cluster;
		this.bundles = bundles;
		this.keepalive = keepalive;
	}

	/**
	 * Creates the options.
	 * @param defaultName the name of the member if the properties have none
	 * @param bundles the application's SSL bundles, {@code null} if it has none
	 * @param keepalive used instead of the properties, {@code null} for the properties
	 * @throws InvalidConfigurationPropertyValueException for the first property with an
	 * invalid value
	 */
	static KvServerOptions.Builder builder(KvServerProperties properties, KvClusterProperties cluster,
			String defaultName, @Nullable SslBundles bundles, @Nullable KvKeepalivePolicy keepalive) {
		Pod.current().complete(properties, cluster);
		PropertiesOptions options = new PropertiesOptions(properties, cluster, bundles, keepalive);
		options.member(defaultName);
		options.inProcess();
		options.listen();
		options.grpc();
		options.http();
		options.endpoints();
		options.keepalive();
		options.auth();
		options.store();
		options.background();
		options.operation();
		options.tls();
		return options.builder;
	}

	private void member(String defaultName) {
		String name = this.properties.getName();
		set("name", (name != null) ? name : defaultName, this.builder::name);
		set("cluster.name", this.cluster.getName(), this.builder::name);
		set("version", this.properties.getVersion(), this.builder::version);
		set("cluster.peer-urls", this.cluster.getPeerUrls(),
				(urls) -> this.builder.cluster(new ClusterOptions(urls, this.cluster.getToken())));
		listenAddresses("cluster.listen-addresses", this.cluster.getListenAddresses(), Serves.ALL, peerTls(),
				this.peers);
	}

	private void inProcess() {
		if (this.properties.getInProcess().isEnabled()) {
			set("in-process.name", this.properties.getInProcess().getName(), this.builder::inProcessName);
		}
	}

	private void listen() {
		ListenProperties listen = this.properties.getListen();
		List<PortAddress> addresses = new ArrayList<>();
		TlsProperties tls = this.properties.getTls();
		listenAddresses("listen.addresses", listen.getAddresses(), Serves.ALL, tls, addresses);
		listenAddresses("listen.http-addresses", listen.getHttpAddresses(), Serves.HTTP, tls, addresses);
		listenAddresses("listen.metrics-addresses", listen.getMetricsAddresses(), Serves.METRICS, tls, addresses);
		set("listen.addresses", listen.getAddresses(), (any) -> this.port.listenAddresses(addresses));
		set("listen.max-connections", listen.getMaxConnections(), (max) -> limits(this.limits.withMaxConnections(max)));
		set("listen.advertise", listen.getAdvertise(), this.builder::advertisedUrls);
		if (!listen.isEnabled() && this.properties.getInProcess().isEnabled()) {
			this.port.listenAddresses(List.of());
		}
	}

	/** Returns the TLS properties for other members, by default those for clients. */
	private TlsProperties peerTls() {
		TlsProperties own = this.cluster.getTls();
		return (own.getEnabled() != null || own.wanted()) ? own : this.properties.getTls();
	}

	private void listenAddresses(String property, List<String> texts, Serves serves, TlsProperties tls,
			List<PortAddress> addresses) {
		List<EtcdUrl> urls = new ArrayList<>();
		for (int i = 0; i < texts.size(); i++) {
			set(property + "[" + i + "]", texts.get(i), (text) -> {
				EtcdUrl url = ListenUrl.parse(text, tls);
				// Reports an unknown host with the property.
				PortAddress.of(List.of(url), serves);
				urls.add(url);
			});
		}
		addresses.addAll(PortAddress.of(urls, serves));
	}

	private void grpc() {
		GrpcProperties grpc = this.properties.getGrpc();
		set("grpc.max-request-size", grpc.getMaxRequestSize(),
				(size) -> limits(this.limits.withMaxRequestBytes(bytes(size))));
		set("grpc.max-metadata-size", grpc.getMaxMetadataSize(),
				(size) -> limits(this.limits.withMaxMetadataBytes(bytes(size))));
		set("grpc.max-concurrent-streams", grpc.getMaxConcurrentStreams(),
				(max) -> limits(this.limits.withMaxConcurrentStreams(max)));
		set("grpc.max-txn-ops", grpc.getMaxTxnOps(), this.builder::maxTxnOps);
		set("grpc.max-resets", grpc.getMaxResets(), (max) -> limits(this.limits.withMaxResets(max)));
		set("grpc.max-buffered-size", grpc.getMaxBufferedSize(),
				(size) -> limits(this.limits.withMaxBufferedBytes(size.toBytes())));
		set("grpc.handshake-timeout", grpc.getHandshakeTimeout(), this.port::handshakeTimeout);
		ListenProperties listen = this.properties.getListen();
		set("grpc.event-loop-threads", grpc.getEventLoopThreads(), (threads) -> this.port
			.sockets(new SocketOptions(listen.isReusePort(), listen.isReuseAddress(), grpc.getTransport(), threads)));
		set("grpc.reflection", grpc.isReflection(), this.port::reflection);
	}

	private void http() {
		set("http.enabled", this.properties.getHttp().isEnabled(), this::httpEnabled);
		List<String> hosts = this.properties.getHttp().getHostWhitelist();
		set("http.cors", this.properties.getHttp().getCors(),
				(origins) -> this.port.httpAccess(HttpAccess.of(origins, hosts)));
		set("http.idle-timeout", this.properties.getHttp().getIdleTimeout(), this.port::httpIdleTimeout);
	}

	private void httpEnabled(boolean enabled) {
		if (!enabled && !this.properties.getListen().getHttpAddresses().isEmpty()) {
			throw new IllegalArgumentException("'kv.server.listen.http-addresses' require HTTP");
		}
		this.port.http(enabled);
	}

	private void endpoints() {
		HttpProperties http = this.properties.getHttp();
		HttpEndpoints endpoints = new HttpEndpoints(http.isGateway(), http.isVersionEndpoint(), http.isHealthEndpoint(),
				http.isMetricsEndpoint(), http.getMetrics(), http.isOpenMetrics(), http.isDebugVars(), http.isPprof(),
				null);
		this.builder
			.endpoints(http.isLogEndpoint() ? endpoints.withLogLevels(PropertiesOptions::setLogLevel) : endpoints);
	}

	/** Sets the level of the root logger. Loggers with a level of their own keep it. */
	private static void setLogLevel(String level) {
		LoggingSystem.get(PropertiesOptions.class.getClassLoader()).setLogLevel(null, LogLevel.valueOf(level));
	}

	private void keepalive() {
		if (this.keepalive != null) {
			this.port.keepalive(new KeepaliveOptions(this.keepalive.minTime(), this.keepalive.permitWithoutStream(),
					this.keepalive.interval(), this.keepalive.timeout()));
			return;
		}
		GrpcProperties.Keepalive pings = this.properties.getGrpc().getKeepalive();
		KeepaliveOptions defaults = KeepaliveOptions.DEFAULTS;
		boolean idle = pings.isPermitWithoutStream();
		set("grpc.keepalive.min-time", pings.getMinTime(), (time) -> this.port
			.keepalive(new KeepaliveOptions(time, idle, defaults.interval(), defaults.timeout())));
		set("grpc.keepalive.interval", pings.getInterval(), (interval) -> this.port
			.keepalive(new KeepaliveOptions(pings.getMinTime(), idle, interval, defaults.timeout())));
		set("grpc.keepalive.timeout", pings.getTimeout(), (timeout) -> this.port
			.keepalive(new KeepaliveOptions(pings.getMinTime(), idle, pings.getInterval(), timeout)));
	}

	private void auth() {
		AuthProperties auth = this.properties.getAuth();
		AuthOptions defaults = AuthOptions.DEFAULTS;
		set("auth.token", auth.getToken(), (token) -> KvServer
			.verifyKeys(this.builder.auth(new AuthOptions(token, defaults.tokenTtl(), defaults.bcryptCost())).build()));
		set("auth.token-ttl", auth.getTokenTtl(),
				(ttl) -> this.builder.auth(new AuthOptions(auth.getToken(), ttl, defaults.bcryptCost())));
		set("auth.bcrypt-cost", auth.getBcryptCost(),
				(cost) -> this.builder.auth(new AuthOptions(auth.getToken(), auth.getTokenTtl(), cost)));
	}

	private void store() {
		StoreProperties store = this.properties.getStore();
		set("store.value-cache-size", store.getValueCacheSize(),
				(size) -> store(this.store.withCaches(size.toBytes(), this.store.blockCacheBytes())));
		set("store.block-cache-size", store.getBlockCacheSize(),
				(size) -> store(this.store.withCaches(this.store.valueCacheBytes(), size.toBytes())));
		set("store.quota", store.getQuota(), (size) -> store(this.store.withQuotaBytes(size.toBytes())));
		log(store);
		if (store.getType() == StoreType.MEMORY) {
			return;
		}
		if (store.getType() == StoreType.ROCKSDB && store.getDataDir() == null) {
			throw invalid("store.data-dir", null, "It is required when 'kv.server.store.type' is 'rocksdb'");
		}
		set("store.data-dir", store.getDataDir(),
				(directory) -> store(this.store.withDirectories(Path.of(directory), null)));
		set("store.wal-dir", store.getWalDir(),
				(directory) -> store(this.store.withDirectories(this.store.dataDirectory(), Path.of(directory))));
		set("store.restore-from", store.getRestoreFrom(),
				(file) -> store(this.store.withRestore(RestoreOptions.of(Path.of(file)))));
		set("store.restore-bump-revision", store.getRestoreBumpRevision(), this::bumpRevision);
	}

	private void bumpRevision(long amount) {
		StoreProperties store = this.properties.getStore();
		if (store.isRestoreMarkCompacted() != amount > 0) {
			throw new IllegalArgumentException(
					"'kv.server.store.restore-mark-compacted' must be true if it is above 0, and false otherwise");
		}
		if (store.getRestoreFrom() != null) {
			store(this.store.withRestore(new RestoreOptions(Path.of(store.getRestoreFrom()), amount)));
		}
	}

	/** Interval and limit are validated even if they are not used. */
	private void log(StoreProperties store) {
		set("store.batch-interval", store.getBatchInterval(),
				(interval) -> this.builder.log(LogOptions.of(new SyncPolicy.Interval(interval, 1))));
		set("store.batch-limit", store.getBatchLimit(),
				(limit) -> this.builder.log(LogOptions.of(new SyncPolicy.Interval(store.getBatchInterval(), limit))));
		SyncPolicy sync = switch (store.getFsync()) {
			case ALWAYS -> SyncPolicy.ALWAYS;
			case INTERVAL -> new SyncPolicy.Interval(store.getBatchInterval(), store.getBatchLimit());
			case NEVER -> SyncPolicy.NEVER;
		};
		KvServerProperties.Snapshot snapshot = this.properties.getSnapshot();
		set("snapshot.count", snapshot.getCount(),
				(count) -> this.builder.log(new LogOptions(sync, new FlushPolicy(count, 0))));
		set("snapshot.max-wals", snapshot.getMaxWals(),
				(files) -> this.builder.log(new LogOptions(sync, new FlushPolicy(snapshot.getCount(), files))));
	}

	private void limits(PortLimits changed) {
		this.limits = changed;
		this.port.limits(changed);
	}

	private void store(StoreOptions changed) {
		this.store = changed;
		this.builder.store(changed);
	}

	private void background() {
		CompactionProperties compaction = this.properties.getCompaction();
		int batch = CompactionOptions.DEFAULTS.batchLimit();
		set("compaction.retention", compaction.getRetention(),
				(retention) -> this.builder.compaction(new CompactionOptions(policy(retention), batch, Duration.ZERO)));
		set("compaction.batch-limit", compaction.getBatchLimit(), (limit) -> this.builder
			.compaction(new CompactionOptions(policy(compaction.getRetention()), limit, Duration.ZERO)));
		set("compaction.sleep-interval", compaction.getSleepInterval(), (pause) -> this.builder
			.compaction(new CompactionOptions(policy(compaction.getRetention()), compaction.getBatchLimit(), pause)));
		KvServerProperties.Lease lease = this.properties.getLease();
		set("lease.checkpoint", lease.isCheckpoint(),
				(checkpoint) -> this.builder.lease(new LeaseOptions(checkpoint, false)));
		set("lease.checkpoint-persist", lease.isCheckpointPersist(),
				(persist) -> this.builder.lease(new LeaseOptions(lease.isCheckpoint(), persist)));
		set("watch.progress-notify-interval", this.properties.getWatch().getProgressNotifyInterval(),
				this.builder::watchProgressNotifyInterval);
		set("lifecycle.recovery-timeout", this.properties.getLifecycle().getRecoveryTimeout(),
				(timeout) -> this.builder.onFailure(new FailurePolicy(this.properties.getOnFailure(), timeout)));
		set("lifecycle.shutdown-grace", this.properties.getLifecycle().getShutdownGrace(), this.builder::shutdownGrace);
	}

	private void operation() {
		boolean health = this.properties.getGrpc().isHealth();
		this.builder.services(new OptionalServices(health, this.properties.getElection().isEnabled(),
				this.properties.getLock().isEnabled()));
		boolean audit = this.properties.getLogging().isAudit();
		KvServerProperties.Warnings warnings = this.properties.getWarnings();
		Duration slowCall = RequestLogOptions.DEFAULTS.slowCall();
		set("warnings.apply-duration", warnings.getApplyDuration(),
				(apply) -> this.builder.requestLog(new RequestLogOptions(apply, slowCall, audit)));
		set("warnings.request-duration", warnings.getRequestDuration(),
				(call) -> this.builder.requestLog(new RequestLogOptions(warnings.getApplyDuration(), call, audit)));
	}

	/** Called last, since TLS and cluster options depend on other options. */
	private void tls() {
		KvServerOptions known = this.builder.build();
		Path directory = known.store().dataDirectory();
		TlsOptions tls = PropertiesTls.ofClients(this.properties.getTls(), this.bundles, directory, known.port(),
				known.advertisedUrls());
		this.builder.port(this.port.tls(tls).build());
		TlsOptions own = PropertiesTls.ofPeers(this.cluster.getTls(), this.bundles, directory);
		TlsOptions ofClients = (tls != null) ? tls.withoutPlaintext() : null;
		TlsOptions ofPeers = (peerTls() == this.cluster.getTls()) ? own : ofClients;
		PropertiesCluster members = new PropertiesCluster(this.cluster, known);
		set("cluster.catch-up-entries", this.cluster.getCatchUpEntries(), members::checkCatchUp);
		set("cluster.election-timeout", this.cluster.getElectionTimeout(), (any) -> members.checkTimes());
		InitialMembers initial = new InitialMembers(this.cluster);
		set(initial.property(), initial.value(),
				(any) -> this.builder.cluster(members.options(initial, this.peers, ofPeers)));
	}

	private CompactionPolicy policy(String retention) {
		boolean revisions = this.properties.getCompaction().getMode() == CompactionMode.REVISION;
		return CompactionPolicy.parse(retention, revisions, (duration) -> {
			if (revisions) {
				throw new IllegalArgumentException(
						"It must be a number of revisions when 'kv.server.compaction.mode' is 'revision'");
			}
			return DurationStyle.detectAndParse(duration);
		});
	}

	private <T> void set(String property, @Nullable T value, Consumer<T> option) {
		if (value == null) {
			return;
		}
		try {
			option.accept(value);
			this.builder.port(this.port.build()).build();
		}
		catch (IllegalArgumentException ex) {
			throw invalid(property, value, String.valueOf(ex.getMessage()));
		}
	}

	private static InvalidConfigurationPropertyValueException invalid(String property, @Nullable Object value,
			String reason) {
		String name = (property.startsWith("cluster.") ? "kv." : "kv.server.") + property;
		return new InvalidConfigurationPropertyValueException(name, value, reason + ".");
	}

	private static int bytes(DataSize size) {
		if (size.toBytes() > Integer.MAX_VALUE) {
			throw new IllegalArgumentException("It must not exceed " + Integer.MAX_VALUE + " bytes");
		}
		return (int) size.toBytes();
	}

}
