package dev.kvserver.server.internal.engine;

import java.time.Duration;
import java.time.Instant;
import java.util.function.ToDoubleFunction;

import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.replication.apply.ClusterVersion;
import dev.kvserver.server.internal.replication.apply.MinorVersion;
import dev.kvserver.server.internal.replication.consensus.ConsensusMetrics;
import dev.kvserver.server.internal.replication.consensus.Leadership;
import dev.kvserver.server.internal.replication.consensus.NewerSnapshotException;
import dev.kvserver.server.internal.service.interceptor.SlowCallLogger;
import dev.kvserver.server.internal.shared.report.MetricType;
import dev.kvserver.server.internal.shared.report.WatchStats;
import dev.kvserver.server.internal.support.metrics.ApplyMetrics;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.support.metrics.FormatMetrics;
import dev.kvserver.server.internal.support.metrics.HealthMetrics;
import dev.kvserver.server.internal.support.metrics.MetricRegistry;
import dev.kvserver.server.internal.support.metrics.SampleSink;
import dev.kvserver.server.internal.support.metrics.ScrapeMetrics;
import dev.kvserver.server.internal.support.metrics.ServerMetrics;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MetricsLevel;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvBackupStatus;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of an engine: the counters of its parts, and values that are read from its
 * state when the metrics are requested.
 */
public final class EngineMetrics {

	private static final String INITIAL_CORRUPT_CHECK = "InitialCorruptCheck ALPHA";

	private static final String LEASE_CHECKPOINT = "LeaseCheckpoint ALPHA";

	private static final String LEASE_CHECKPOINT_PERSIST = "LeaseCheckpointPersist ALPHA";

	/**
	 * etcd's feature gates with their stages. Those that begin with '+' are always
	 * enabled.
	 */
	private static final String[] FEATURES = { "AllAlpha ALPHA", "AllBeta BETA", "CompactHashCheck ALPHA",
			"+FastLeaseKeepAlive BETA", INITIAL_CORRUPT_CHECK, LEASE_CHECKPOINT, LEASE_CHECKPOINT_PERSIST,
			"PriorityRequest ALPHA", "SetMemberLocalAddr ALPHA", "StopGRPCServiceOnDefrag ALPHA",
			"+TxnModeWriteWithSharedBuffer BETA" };

	private final MetricRegistry registry = new MetricRegistry();

	private final Engine engine;

	private final KvServerOptions options;

	private final boolean initialCorruptCheck;

	private final CallMetrics calls;

	private final SlowCallLogger slowCalls;

	private final ApplyMetrics apply;

	private final HealthMetrics health = new HealthMetrics();

	private final ScrapeMetrics scrapes = new ScrapeMetrics();

	EngineMetrics(Engine engine, KvServerOptions options, ApplyMetrics apply) {
		this.engine = engine;
		this.options = options;
		PeerOptions peers = options.cluster().peers();
		this.initialCorruptCheck = peers != null && peers.initialCorruptCheck();
		this.calls = new CallMetrics(options.endpoints().metricsLevel() == MetricsLevel.EXTENSIVE);
		this.slowCalls = new SlowCallLogger(options.slowCall());
		this.apply = apply;
		ConsensusMetrics consensus = engine.consensus().metrics();
		new ServerMetrics(engine.store().metrics(), consensus.log(), consensus.proposals(), consensus.cluster(), apply,
				engine.lessor().metrics(), engine.watches().metrics(), this.calls, this.health, this.scrapes)
			.register(this.registry);
		engine.membership().metrics().register(this.registry);
		identity(options.version());
		FormatMetrics.register(this.registry, () -> StatusReader.formats(engine));
		leadership();
		proposals();
		store(options.store().quotaBytes());
		watches();
		if (!options.store().prefixQuotaBytes().isEmpty()) {
			this.registry.counter("kvserver_prefix_quota_refusals_total",
					"Writes that were refused because they would grow a prefix beyond its quota.",
					engine.requests().prefixes().refusals()::value);
		}
		if (options.store().backup() != null) {
			backups();
		}
	}

	private void identity(String version) {
		one("etcd_server_version", "Which version is running. 1 for 'server_version' label with current version.",
				"server_version", version);
		this.registry.add("etcd_cluster_version", MetricType.GAUGE,
				"Which version is running. 1 for 'cluster_version' label with current cluster version",
				this::clusterVersions);
		one("etcd_server_go_version",
				"Which Go version server is running with. 1 for 'server_go_version' label with current version.",
				"server_go_version", "java" + Runtime.version());
		one("etcd_server_id", "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.",
				"server_id", member());
		this.registry.add("etcd_network_known_peers", MetricType.GAUGE, "The current number of known peers.",
				this::peers);
		this.registry.add("etcd_server_feature_enabled", MetricType.GAUGE,
				"Whether or not a feature is enabled. 1 is enabled, 0 is not.", this::features);
	}

	/** Versions that the cluster had before are reported with the value 0. */
	private void clusterVersions(SampleSink sink) {
		ClusterVersion version = this.engine.membership().version();
		MinorVersion now = version.now();
		version.seen().forEach((seen) -> sink.add(seen.equals(now) ? 1 : 0, "cluster_version", seen.label()));
	}

	/** Includes this member. Removed members are reported with the value 0. */
	private void peers(SampleSink sink) {
		for (Member peer : this.engine.membership().members()) {
			sink.add(1, "Local", member(), "Remote", Long.toHexString(peer.getID()));
		}
		for (long id : this.engine.membership().removed()) {
			sink.add(0, "Local", member(), "Remote", Long.toHexString(id));
		}
	}

	private void features(SampleSink sink) {
		boolean checkpoints = this.options.leaseCheckpoint() || this.engine.consensus().logsRenewals();
		for (String feature : FEATURES) {
			boolean always = feature.charAt(0) == '+';
			boolean on = always || (feature.equals(INITIAL_CORRUPT_CHECK) && this.initialCorruptCheck)
					|| (feature.equals(LEASE_CHECKPOINT) && checkpoints)
					|| (feature.equals(LEASE_CHECKPOINT_PERSIST) && this.options.leaseCheckpointPersist());
			String[] words = feature.substring(always ? 1 : 0).split(" ", 2);
			sink.add(on ? 1 : 0, "name", words[0], "stage", words[1]);
		}
	}

	private void one(String name, String help, String... labels) {
		this.registry.add(name, MetricType.GAUGE, help, (sink) -> sink.add(1, labels));
	}

	private String member() {
		return Long.toHexString(this.engine.data().memberId());
	}

	/** After a failure, the server reports no leader, since it rejects all writes. */
	private void leadership() {
		Leadership leadership = this.engine.consensus().leadership();
		this.registry.gauge("etcd_server_has_leader", "Whether or not a leader exists. 1 is existence, 0 is not.",
				() -> (this.engine.isUp() && leadership.hasLeader()) ? 1 : 0);
		this.registry.gauge("etcd_server_is_leader", "Whether or not this member is a leader. 1 if is, 0 otherwise.",
				() -> (this.engine.isUp() && leadership.isLeading()) ? 1 : 0);
		this.registry.gauge("etcd_server_is_learner", "Whether or not this member is a learner. 1 if is, 0 otherwise.",
				() -> this.engine.membership().isLearner() ? 1 : 0);
		this.registry.gauge("etcd_server_snapshot_apply_in_progress_total",
				"1 if the server is applying the incoming snapshot. 0 if none.",
				() -> (this.engine.failure().cause() instanceof NewerSnapshotException) ? 1 : 0);
		this.registry.counter("etcd_server_leader_changes_seen_total", "The number of leader changes seen.",
				leadership::changesSeen);
	}

	private void proposals() {
		this.registry.gauge("etcd_server_proposals_committed_total",
				"The total number of consensus proposals committed.", () -> this.engine.consensus().committedIndex());
		this.registry.gauge("etcd_server_proposals_applied_total", "The total number of consensus proposals applied.",
				() -> this.engine.consensus().appliedIndex(this.engine.store().view().appliedIndex()));
		this.registry.counter("etcd_server_read_indexes_failed_total", "The total number of failed read indexes seen.",
				() -> this.engine.barrier().failed().value()
						+ this.engine.consensus().metrics().cluster().failedReads().value());
	}

	private void store(long quotaBytes) {
		this.registry.gauge("etcd_server_quota_backend_bytes", "Current backend storage quota size in bytes.",
				() -> (quotaBytes < 0) ? quotaBytes : this.engine.quota().reportedBytes());
		this.registry.gauge("etcd_mvcc_db_total_size_in_bytes",
				"Total size of the underlying database physically allocated in bytes.", this.engine::sizeBytes);
		this.registry.gauge("etcd_mvcc_db_total_size_in_use_in_bytes",
				"Total size of the underlying database logically in use in bytes.", this.engine::sizeInUseBytes);
		this.registry.add("kvserver_store_live_ratio", MetricType.GAUGE,
				"Part of the capacity that the data takes without its history.",
				(sink) -> sink.add(this.engine.quota().liveRatio(this.engine.store())));
		this.registry.gauge("etcd_debugging_mvcc_keys_total", "Total number of keys.",
				() -> this.engine.store().view().keyCount());
		this.registry.gauge("etcd_debugging_mvcc_current_revision", "The current revision of store.",
				() -> this.engine.store().view().revision());
		this.registry.gauge("etcd_debugging_mvcc_compact_revision", "The revision of the last compaction in store.",
				() -> this.engine.store().view().compactRevision());
		this.registry.gauge("etcd_debugging_auth_revision", "The current revision of auth store.",
				() -> this.engine.auth().store().state().revision());
		this.registry.add("etcd_debugging_server_alarms", MetricType.GAUGE,
				"Alarms for every member in cluster. 1 for 'server_id' label with current ID. 2 for 'alarm_type' "
						+ "label with type of this alarm",
				this::alarms);
	}

	private void alarms(SampleSink sink) {
		for (AlarmMember alarm : this.engine.alarms().seen()) {
			boolean active = this.engine.alarms().active(alarm.getAlarm()).contains(alarm);
			sink.add(active ? 1 : 0, "alarm_type", alarm.getAlarm().name(), "server_id",
					Long.toHexString(alarm.getMemberID()));
		}
	}

	private void watches() {
		this.registry.counter("etcd_debugging_mvcc_events_total", "Total number of events sent by this member.",
				() -> stats().eventsSent());
		this.registry.gauge("etcd_debugging_mvcc_watch_stream_total", "Total number of watch streams.",
				() -> stats().streams());
		this.registry.gauge("etcd_debugging_mvcc_watcher_total", "Total number of watchers.", () -> stats().watchers());
		this.registry.gauge("etcd_debugging_mvcc_slow_watcher_total", "Total number of unsynced slow watchers.",
				() -> stats().slowWatchers());
		this.registry.gauge("etcd_debugging_mvcc_pending_events_total", "Total number of pending events to be sent.",
				() -> StatusReader.pendingRevisions(this.engine));
		this.registry.counter("kvserver_watchers_compacted_total",
				"Watchers that were cancelled because of an automatic compaction.",
				() -> this.engine.watches().compacted().count());
	}

	private WatchStats stats() {
		return this.engine.watches().stats();
	}

	private void backups() {
		backup("kvserver_backup_unarchived_seconds", MetricType.GAUGE,
				"Age of the oldest change that is in no backup, 0 if there is none.",
				(status) -> seconds(status.unarchived()));
		backup("kvserver_backup_verified_age_seconds", MetricType.GAUGE,
				"Time since a backup was last verified, or since 1970 if none was.",
				(status) -> ageSeconds(status.lastVerified()));
		backup("kvserver_backup_snapshot_age_seconds", MetricType.GAUGE,
				"Time since the last snapshot for backups, or since 1970 without one.",
				(status) -> ageSeconds(status.lastSnapshot()));
		backup("kvserver_backup_problems", MetricType.GAUGE, "Current problems of the backups.",
				(status) -> status.problems().size());
		backup("kvserver_backup_failures_total", MetricType.COUNTER,
				"Failed attempts to read, write or verify backups.", (status) -> (double) status.failures());
	}

	private void backup(String name, MetricType type, String help, ToDoubleFunction<KvBackupStatus> value) {
		this.registry.add(name, type, help, (sink) -> {
			KvBackupStatus status = this.engine.backupStatus();
			if (status != null) {
				sink.add(value.applyAsDouble(status));
			}
		});
	}

	/**
	 * A missing time counts as 1970, since some registries drop infinite values. The age
	 * is an absolute value, so that a time in the future does not look recent.
	 */
	private double ageSeconds(@Nullable Instant time) {
		return seconds(Duration.between((time != null) ? time : Instant.EPOCH, this.engine.clock().now()).abs());
	}

	private static double seconds(Duration duration) {
		return Math.max(0, duration.toMillis()) / 1000.0;
	}

	public MetricRegistry registry() {
		return this.registry;
	}

	public CallMetrics calls() {
		return this.calls;
	}

	/** Returns the interceptor for all ports of the engine. */
	public SlowCallLogger slowCalls() {
		return this.slowCalls;
	}

	public ApplyMetrics apply() {
		return this.apply;
	}

	public HealthMetrics health() {
		return this.health;
	}

	public ScrapeMetrics scrapes() {
		return this.scrapes;
	}

}
