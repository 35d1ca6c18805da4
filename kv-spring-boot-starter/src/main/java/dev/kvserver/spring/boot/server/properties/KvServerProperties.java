package dev.kvserver.spring.boot.server.properties;

import java.time.Duration;

import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.internal.settings.OptionsMapper;
import dev.kvserver.spring.boot.internal.settings.Setting;
import dev.kvserver.spring.boot.internal.settings.Treatment;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties of the embedded server. The descriptions name the
 * corresponding etcd flags.
 */
@ConfigurationProperties("kv.server")
public class KvServerProperties implements KvPropertyGroup {

	private static final String PREFIX = "kv.server";

	/**
	 * Name of this server in the list of members (etcd: --name). Defaults to the pod name
	 * (the short host name) if 'kv.cluster.service' is set, or if the application runs in
	 * a pod and the store is in a database. Otherwise, defaults to
	 * 'spring.application.name', or 'default' if that is not set.
	 */
	@Setting({ Treatment.NAMES_DATA, Treatment.ACCEPTS_NUMBERS, Treatment.NEEDED_FOR_IMPORT_IN_CLUSTER,
			Treatment.DEPLOYMENT_ONLY })
	private @Nullable String name;

	/**
	 * Version of etcd to report to clients, as major.minor.patch. Some clients enable
	 * features depending on it.
	 */
	@Setting(Treatment.ORDINARY)
	private String version = "3.7.0";

	/**
	 * Highest format level that may be activated. When 0, the limit is the highest level
	 * that the previous deployment can read. This property never lowers the active level.
	 */
	private int maxFormatLevel;

	/**
	 * Action to take when the server fails, for example because of a disk error. 'reopen'
	 * closes the store and keeps trying to open it again. 'stay' rejects all calls.
	 * 'exit' terminates the application.
	 */
	private FailurePolicy onFailure = FailurePolicy.REOPEN;

	/**
	 * Total amount of heap that the server may use for its data, requests, responses and
	 * connections. The server derives all its memory limits from this value. When not
	 * set, half of the maximum heap size.
	 */
	private @Nullable DataSize memory;

	/**
	 * Whether the store may be served on ports that are less protected than the client
	 * port, as configured by 'kv.server.tls'. Enable this if something else protects
	 * these ports, such as a service mesh. Applies to the application's gRPC server and
	 * to 'kv.server.listen.http-addresses'.
	 */
	private boolean allowLessProtectedPorts;

	@NestedConfigurationProperty
	private final ListenProperties listen = new ListenProperties();

	private final InProcess inProcess = new InProcess();

	@NestedConfigurationProperty
	private final GrpcProperties grpc = new GrpcProperties();

	@NestedConfigurationProperty
	private final HttpProperties http = new HttpProperties();

	@NestedConfigurationProperty
	@Setting(Treatment.NEEDED_FOR_IMPORT_IN_CLUSTER)
	private final TlsProperties tls = new TlsProperties();

	@NestedConfigurationProperty
	private final AuthProperties auth = new AuthProperties();

	@NestedConfigurationProperty
	@Setting(Treatment.NEEDED_FOR_IMPORT)
	private final StoreProperties store = new StoreProperties();

	private final Snapshot snapshot = new Snapshot();

	@NestedConfigurationProperty
	private final CompactionProperties compaction = new CompactionProperties();

	private final Watch watch = new Watch();

	private final Lease lease = new Lease();

	private final Election election = new Election();

	private final Lock lock = new Lock();

	private final Warnings warnings = new Warnings();

	@NestedConfigurationProperty
	private final InterceptorProperties interceptors = new InterceptorProperties();

	@NestedConfigurationProperty
	private final LifecycleProperties lifecycle = new LifecycleProperties();

	@NestedConfigurationProperty
	private final V2Properties v2 = new V2Properties();

	public @Nullable String getName() {
		return this.name;
	}

	public void setName(@Nullable String name) {
		this.name = name;
	}

	public String getVersion() {
		return this.version;
	}

	public void setVersion(String version) {
		this.version = version;
	}

	public int getMaxFormatLevel() {
		return this.maxFormatLevel;
	}

	public void setMaxFormatLevel(int maxFormatLevel) {
		this.maxFormatLevel = maxFormatLevel;
	}

	public FailurePolicy getOnFailure() {
		return this.onFailure;
	}

	public void setOnFailure(FailurePolicy onFailure) {
		this.onFailure = onFailure;
	}

	public @Nullable DataSize getMemory() {
		return this.memory;
	}

	public void setMemory(@Nullable DataSize memory) {
		this.memory = memory;
	}

	public boolean isAllowLessProtectedPorts() {
		return this.allowLessProtectedPorts;
	}

	public void setAllowLessProtectedPorts(boolean allowLessProtectedPorts) {
		this.allowLessProtectedPorts = allowLessProtectedPorts;
	}

	public ListenProperties getListen() {
		return this.listen;
	}

	public InProcess getInProcess() {
		return this.inProcess;
	}

	public GrpcProperties getGrpc() {
		return this.grpc;
	}

	public HttpProperties getHttp() {
		return this.http;
	}

	public TlsProperties getTls() {
		return this.tls;
	}

	public AuthProperties getAuth() {
		return this.auth;
	}

	public StoreProperties getStore() {
		return this.store;
	}

	public Snapshot getSnapshot() {
		return this.snapshot;
	}

	public CompactionProperties getCompaction() {
		return this.compaction;
	}

	public Watch getWatch() {
		return this.watch;
	}

	public Lease getLease() {
		return this.lease;
	}

	public Election getElection() {
		return this.election;
	}

	public Lock getLock() {
		return this.lock;
	}

	public Warnings getWarnings() {
		return this.warnings;
	}

	public InterceptorProperties getInterceptors() {
		return this.interceptors;
	}

	public LifecycleProperties getLifecycle() {
		return this.lifecycle;
	}

	public V2Properties getV2() {
		return this.v2;
	}

	/** Sets all options except for the TLS, keepalive and cluster options. */
	public void applyTo(KvServerOptions.Builder server, PortOptions.Builder port, String defaultName) {
		OptionsMapper.of(PREFIX, server)
			.set("name", (this.name != null) ? this.name : defaultName, KvServerOptions.Builder::name)
			.set("version", this.version, KvServerOptions.Builder::version)
			.set("max-format-level", this.maxFormatLevel, KvServerOptions.Builder::maxFormatLevel)
			.set("memory", this.memory, (options, size) -> options.memoryBytes(size.toBytes()))
			.set("in-process.name", this.inProcess.enabled ? this.inProcess.name : null,
					KvServerOptions.Builder::inProcessName)
			.set("watch.progress-notify-interval", this.watch.progressNotifyInterval,
					KvServerOptions.Builder::watchProgressNotifyInterval)
			.set("snapshot.count", this.snapshot.count, KvServerOptions.Builder::maxLogEntries)
			.set("lease.checkpoint", this.lease.checkpoint, KvServerOptions.Builder::leaseCheckpoint)
			.set("warnings.apply-duration", this.warnings.applyDuration, KvServerOptions.Builder::slowApply)
			.set("warnings.request-duration", this.warnings.requestDuration, KvServerOptions.Builder::slowCall);
		if (!this.http.isEnabled() && !this.listen.getHttpAddresses().isEmpty()) {
			throw new InvalidConfigurationPropertyValueException("kv.server.http.enabled", false,
					"'kv.server.listen.http-addresses' require HTTP.");
		}
		this.listen.applyTo(server, port, this.tls);
		this.grpc.applyTo(server, port);
		this.http.applyTo(server, port);
		this.lifecycle.applyTo(server);
		this.compaction.applyTo(server);
		server.auth(this.auth.options())
			.sync(this.store.syncPolicy())
			.continueRevisions(this.store.isContinueRevisions())
			.keepSmallRevisions(this.store.keepsSmallRevisions())
			.onFailure(this.onFailure)
			.electionService(this.election.enabled)
			.lockService(this.lock.enabled);
	}

	/**
	 * gRPC within the JVM.
	 */
	public static class InProcess {

		/**
		 * Whether to serve gRPC in process. The same authentication and interceptors
		 * apply as on the port.
		 */
		private boolean enabled;

		/**
		 * Name for 'InProcessChannelBuilder.forName'. Must be unique in the JVM.
		 */
		@Setting(Treatment.ORDINARY)
		private String name = "kv";

		public boolean isEnabled() {
			return this.enabled;
		}

		public void setEnabled(boolean enabled) {
			this.enabled = enabled;
		}

		public String getName() {
			return this.name;
		}

		public void setName(String name) {
			this.name = name;
		}

	}

	/**
	 * Properties for flushing the store to disk. Flushing limits how much of the log is
	 * replayed at startup.
	 */
	public static class Snapshot {

		/**
		 * Number of writes after which the store is flushed to disk, which limits what a
		 * restart has to replay (etcd: --snapshot-count). When 0, the store is only
		 * flushed after every 64MB of log.
		 */
		private int count;

		public int getCount() {
			return this.count;
		}

		public void setCount(int count) {
			this.count = count;
		}

	}

	/**
	 * Watches.
	 */
	public static class Watch {

		/**
		 * Interval at which idle watches that requested progress notifications receive
		 * the current revision (etcd: --watch-progress-notify-interval).
		 */
		private Duration progressNotifyInterval = Duration.ofMinutes(10);

		public Duration getProgressNotifyInterval() {
			return this.progressNotifyInterval;
		}

		public void setProgressNotifyInterval(Duration progressNotifyInterval) {
			this.progressNotifyInterval = progressNotifyInterval;
		}

	}

	/**
	 * Leases.
	 */
	public static class Lease {

		/**
		 * Whether to checkpoint the remaining time to live of leases every five minutes,
		 * so that a restart does not reset them to their full time to live. Applies to
		 * leases longer than five minutes (etcd: --feature-gates=LeaseCheckpoint=true,
		 * disabled by default).
		 */
		private boolean checkpoint = true;

		public boolean isCheckpoint() {
			return this.checkpoint;
		}

		public void setCheckpoint(boolean checkpoint) {
			this.checkpoint = checkpoint;
		}

	}

	/**
	 * The election service.
	 */
	public static class Election {

		/**
		 * Whether to enable the gRPC service 'v3electionpb.Election'.
		 */
		private boolean enabled = true;

		public boolean isEnabled() {
			return this.enabled;
		}

		public void setEnabled(boolean enabled) {
			this.enabled = enabled;
		}

	}

	/**
	 * The lock service.
	 */
	public static class Lock {

		/**
		 * Whether to enable the gRPC service 'v3lockpb.Lock'.
		 */
		private boolean enabled = true;

		public boolean isEnabled() {
			return this.enabled;
		}

		public void setEnabled(boolean enabled) {
			this.enabled = enabled;
		}

	}

	/**
	 * Warnings about slow requests.
	 */
	public static class Warnings {

		/**
		 * Maximum time that applying a request may take before the request is counted and
		 * logged as slow (etcd: --warning-apply-duration).
		 */
		private Duration applyDuration = Duration.ofMillis(100);

		/**
		 * Time after which a unary call is logged as slow (etcd:
		 * --warning-unary-request-duration). The log entry includes the client and the
		 * request.
		 */
		private Duration requestDuration = Duration.ofMillis(300);

		public Duration getApplyDuration() {
			return this.applyDuration;
		}

		public void setApplyDuration(Duration applyDuration) {
			this.applyDuration = applyDuration;
		}

		public Duration getRequestDuration() {
			return this.requestDuration;
		}

		public void setRequestDuration(Duration requestDuration) {
			this.requestDuration = requestDuration;
		}

	}

}
