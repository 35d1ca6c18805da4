package dev.kvserver.spring.boot.server.internal.metrics;

import org.jspecify.annotations.Nullable;

import static dev.kvserver.spring.boot.server.internal.metrics.KvMeter.Kind.COUNTER;
import static dev.kvserver.spring.boot.server.internal.metrics.KvMeter.Kind.FUNCTION_TIMER;
import static dev.kvserver.spring.boot.server.internal.metrics.KvMeter.Kind.GAUGE;
import static dev.kvserver.spring.boot.server.internal.metrics.KvMeter.Kind.STATE;
import static dev.kvserver.spring.boot.server.internal.metrics.KvMeter.Kind.SUMMARY;
import static dev.kvserver.spring.boot.server.internal.metrics.KvMeter.Kind.TIMER;
import static dev.kvserver.spring.boot.server.internal.metrics.KvMeter.Kind.TOTAL;

/**
 * The meters, each with the metric on {@code /metrics} that it is read from. Every metric
 * must be listed either here or among the exceptions in {@code
 * docs/reference/metrics.md}. A test enforces this.
 */
enum KvMeter {

	// The member and its cluster.
	LEADER(STATE, "kv.leader", "etcd_server_has_leader", "Whether there is a leader (0 or 1)."),
	LEADER_CHANGES(COUNTER, "kv.leader.changes", "etcd_server_leader_changes_seen_total",
			"New leaders that this member has seen."),
	LEADING(STATE, "kv.member.leader", "etcd_server_is_leader", "Whether this member is the leader (0 or 1)."),
	LEARNER(GAUGE, "kv.member.learner", "etcd_server_is_learner", "Whether this member is a learner (0 or 1)."),
	MEMBER_ID(GAUGE, "kv.member.id", "etcd_server_id", "1, with the ID of this member as a tag."),
	VERSION(GAUGE, "kv.member.version", "etcd_server_version", "1, with the reported etcd version as a tag."),
	BUILD(GAUGE, "kv.build", "kvserver_build", "1, with the release of KV Server and its format levels as tags."),
	FORMAT_LEVEL(GAUGE, "kv.format.level", "kvserver_format_level", "The active format level, 0 if it is not known."),
	FEATURES(GAUGE, "kv.member.features", "etcd_server_feature_enabled",
			"Whether a feature gate of etcd is enabled (0 or 1)."),
	CLUSTER_VERSION(GAUGE, "kv.cluster.version", "etcd_cluster_version", "1 for the current version of the cluster."),
	FAILURES_TOLERATED(GAUGE, "kv.cluster.failures.tolerated", "kvserver_cluster_failures_tolerated",
			"Voting members that can still fail, or -1 without a majority. Only with the autopilot."),
	DECISION_NEEDED(GAUGE, "kv.cluster.decision.needed", "kvserver_cluster_decision_needed",
			"1 if the autopilot has stopped, since its next step could lose writes."),

	ALARMS(GAUGE, "kv.alarms", "etcd_debugging_server_alarms", "Whether an alarm of a member is active (0 or 1)."),
	PROMOTIONS(COUNTER, "kv.learners.promoted", "etcd_server_learner_promote_successes",
			"Learners that this member has promoted."),
	PROMOTIONS_FAILED(COUNTER, "kv.learners.refused", "etcd_server_learner_promote_failures",
			"Promotions that this member has refused."),
	AUTH_REVISION(GAUGE, "kv.auth.revision", "etcd_debugging_auth_revision", "Revision of the users and roles."),

	// Consensus.
	COMMITTED(TOTAL, "kv.proposals.committed", "etcd_server_proposals_committed_total", "Committed log entries."),
	APPLIED(TOTAL, "kv.proposals.applied", "etcd_server_proposals_applied_total", "Applied log entries."),
	PENDING(GAUGE, "kv.proposals.pending", "etcd_server_proposals_pending",
			"Requests that are in the log and not yet applied."),
	FAILED(COUNTER, "kv.proposals.failed", "etcd_server_proposals_failed_total",
			"Requests that were rejected because the log had stopped, or have timed out in a cluster."),
	HEARTBEATS_LATE(COUNTER, "kv.heartbeats.late", "etcd_server_heartbeat_send_failures_total",
			"Heartbeats that the leader has sent too late."),
	READS_SLOW(COUNTER, "kv.reads.slow", "etcd_server_slow_read_indexes_total",
			"Linearizable reads for which the leader did not respond in time."),
	READS_FAILED(COUNTER, "kv.reads.failed", "etcd_server_read_indexes_failed_total",
			"Linearizable reads that did not get the commit index."),
	REQUESTS(TIMER, "kv.requests", "etcd_server_request_duration_seconds", "Reads and writes, until their response."),
	APPLIES(TIMER, "kv.applies", "etcd_server_apply_duration_seconds", "Applied requests."),
	APPLIES_SLOW(COUNTER, "kv.applies.slow", "etcd_server_slow_apply_total", "Requests that took too long to apply."),

	// Other members.
	PEERS_KNOWN(GAUGE, "kv.peers.known", "etcd_network_known_peers",
			"1 for each member, including this one, and 0 for removed ones."),
	PEERS_ACTIVE(STATE, "kv.peers.active", "etcd_network_active_peers", "Connections to another member."),
	PEERS_DISCONNECTED(COUNTER, "kv.peers.disconnects", "etcd_network_disconnected_peers_total",
			"Connections to another member that have ended."),
	PEERS_SENT(SUMMARY, "kv.peers.sent", "bytes", "etcd_network_peer_sent_bytes_total",
			"Sizes of the messages to another member."),
	PEERS_RECEIVED(SUMMARY, "kv.peers.received", "bytes", "etcd_network_peer_received_bytes_total",
			"Sizes of the messages from another member."),
	PEERS_SEND_FAILURES(COUNTER, "kv.peers.send.failures", "etcd_network_peer_sent_failures_total",
			"Messages to another member that were not sent or had no response."),
	PEERS_RECEIVE_FAILURES(COUNTER, "kv.peers.receive.failures", "etcd_network_peer_received_failures_total",
			"Connections from another member that have failed."),
	ROUND_TRIPS(TIMER, "kv.peers.roundtrips", "etcd_network_peer_round_trip_time_seconds",
			"Small messages to another member, until their response."),

	// Snapshots between members.
	SNAPSHOT_SENDS(TIMER, "kv.snapshots.sends", "etcd_network_snapshot_send_total_duration_seconds",
			"Complete transfers of snapshots to another member."),
	SNAPSHOT_SENDS_ACTIVE(GAUGE, "kv.snapshots.sends.active", "etcd_network_snapshot_send_inflights_total",
			"Snapshots that are being sent."),
	SNAPSHOT_SENDS_SUCCEEDED(COUNTER, "kv.snapshots.sends.succeeded", "etcd_network_snapshot_send_success",
			"Snapshots that were sent."),
	SNAPSHOT_SENDS_FAILED(COUNTER, "kv.snapshots.sends.failed", "etcd_network_snapshot_send_failures",
			"Snapshots that could not be sent."),
	SNAPSHOT_RECEIVES(TIMER, "kv.snapshots.receives", "etcd_network_snapshot_receive_total_duration_seconds",
			"Complete transfers of snapshots from another member."),
	SNAPSHOT_RECEIVES_ACTIVE(GAUGE, "kv.snapshots.receives.active", "etcd_network_snapshot_receive_inflights_total",
			"Snapshots that are being received."),
	SNAPSHOT_RECEIVES_SUCCEEDED(COUNTER, "kv.snapshots.receives.succeeded", "etcd_network_snapshot_receive_success",
			"Snapshots that were received."),
	SNAPSHOT_RECEIVES_FAILED(COUNTER, "kv.snapshots.receives.failed", "etcd_network_snapshot_receive_failures",
			"Snapshots that could not be received."),
	SNAPSHOT_SAVES(TIMER, "kv.snapshots.saves", "etcd_snap_db_save_total_duration_seconds",
			"Snapshots that were received and stored."),
	SNAPSHOT_SYNCS(TIMER, "kv.snapshots.syncs", "etcd_snap_db_fsync_duration_seconds",
			"Syncs of the files of received snapshots."),
	SNAPSHOT_APPLYING(GAUGE, "kv.snapshots.applying", "etcd_server_snapshot_apply_in_progress_total",
			"Whether the server is about to be reopened with a snapshot (0 or 1)."),

	// The log.
	SYNCS(TIMER, "kv.log.syncs", "etcd_disk_wal_fsync_duration_seconds", "Syncs of the log."),
	WRITES(TIMER, "kv.log.writes", "etcd_disk_wal_write_duration_seconds", "Writes of the log."),
	LOG_BYTES(SUMMARY, "kv.log.written", "bytes", "etcd_disk_wal_write_bytes_total", "Sizes of the writes of the log."),
	LOG_MARKS(TIMER, "kv.log.marks", "etcd_snap_fsync_duration_seconds",
			"Writes of the index up to which the log can be truncated."),

	// The store.
	SIZE(GAUGE, "kv.store.size", "bytes", "etcd_mvcc_db_total_size_in_bytes", "Size of the data."),
	SIZE_IN_USE(GAUGE, "kv.store.size.used", "bytes", "etcd_mvcc_db_total_size_in_use_in_bytes",
			"Size of the data without what a defragmentation frees."),
	LIVE_RATIO(GAUGE, "kv.store.live.ratio", "kvserver_store_live_ratio",
			"Part of the capacity that the data takes without its history; 1 is a full store."),
	QUOTA(GAUGE, "kv.store.quota", "bytes", "etcd_server_quota_backend_bytes", "Maximum size of the data."),
	PREFIX_REFUSALS(COUNTER, "kv.store.prefix.refusals", "kvserver_prefix_quota_refusals_total",
			"Writes that were refused because their prefix was full. Only with quotas for prefixes."),
	KEYS(GAUGE, "kv.store.keys", "etcd_debugging_mvcc_keys_total", "Number of keys."),
	REVISION(GAUGE, "kv.store.revision", "etcd_debugging_mvcc_current_revision", "Current revision."),
	COMPACTED(GAUGE, "kv.store.revision.compacted", "etcd_debugging_mvcc_compact_revision",
			"Revision of the last compaction."),
	PUTS(COUNTER, "kv.store.puts", "etcd_mvcc_put_total", "Executed puts."),
	PUT_BYTES(SUMMARY, "kv.store.written", "bytes", "etcd_debugging_mvcc_total_put_size_in_bytes",
			"Sizes of the keys and values that a request has put."),
	DELETES(COUNTER, "kv.store.deletes", "etcd_mvcc_delete_total", "Executed deletes."),
	RANGES(COUNTER, "kv.store.ranges", "etcd_mvcc_range_total", "Executed range reads."),
	TXNS(COUNTER, "kv.store.txns", "etcd_mvcc_txn_total", "Executed transactions."),
	READS(TIMER, "kv.store.reads", "etcd_server_range_duration_seconds",
			"Range reads, without the wait for the leader."),
	VIEWS(GAUGE, "kv.store.views", "etcd_mvcc_db_open_read_transactions",
			"States of the store that are open for reads and snapshots."),
	COMMITS(TIMER, "kv.store.commits", "etcd_disk_backend_commit_duration_seconds", "Writes of batches to the store."),
	HASHES(TIMER, "kv.store.hashes", "etcd_mvcc_hash_duration_seconds", "Hashes of the whole store."),
	HISTORY_HASHES(TIMER, "kv.store.history.hashes", "etcd_mvcc_hash_rev_duration_seconds",
			"Hashes of the history up to a revision."),
	STORE_SNAPSHOTS(TIMER, "kv.store.snapshots", "etcd_disk_backend_snapshot_duration_seconds",
			"Snapshots of the store, until they were closed."),
	DEFRAGMENTATIONS(TIMER, "kv.store.defragmentations", "etcd_disk_backend_defrag_duration_seconds",
			"Defragmentations."),
	DEFRAGMENTING(GAUGE, "kv.store.defragmenting", "etcd_disk_defrag_inflight",
			"Whether a defragmentation is running (0 or 1)."),

	// Compactions.
	COMPACTIONS(TIMER, "kv.compactions", "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
			"Compactions, from their first to their last step."),
	COMPACTION_STEPS(TIMER, "kv.compactions.steps", "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
			"Steps of compactions, during which writes wait."),
	COMPACTION_PAUSES(TIMER, "kv.compactions.pauses",
			"etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds", "All steps of a compaction together."),
	COMPACTION_REMOVED(COUNTER, "kv.compactions.removed", "etcd_debugging_mvcc_db_compaction_keys_total",
			"Revisions of keys that compactions have removed."),
	COMPACTION_LAST(GAUGE, "kv.compactions.last", "seconds", "etcd_debugging_mvcc_db_compaction_last",
			"End of the last compaction since 1970, or 0."),

	// Leases.
	LEASES_GRANTED(COUNTER, "kv.leases.granted", "etcd_debugging_lease_granted_total", "Granted leases."),
	LEASES_REVOKED(COUNTER, "kv.leases.revoked", "etcd_debugging_lease_revoked_total", "Revoked leases."),
	LEASES_RENEWED(COUNTER, "kv.leases.renewed", "etcd_debugging_lease_renewed_total", "Lease renewals."),
	LEASES_EXPIRED(COUNTER, "kv.leases.expired", "etcd_debugging_server_lease_expired_total", "Expired leases."),
	LEASE_TTLS(SUMMARY, "kv.leases.ttl", "seconds", "etcd_debugging_lease_ttl_total",
			"Times to live of granted leases."),

	// Watches.
	STREAMS(GAUGE, "kv.watch.streams", "etcd_debugging_mvcc_watch_stream_total", "Open watch streams."),
	WATCHERS(GAUGE, "kv.watch.watchers", "etcd_debugging_mvcc_watcher_total", "Watchers."),
	SLOW_WATCHERS(GAUGE, "kv.watch.watchers.slow", "etcd_debugging_mvcc_slow_watcher_total",
			"Watchers that are behind."),
	COMPACTED_WATCHERS(COUNTER, "kv.watch.watchers.compacted", "kvserver_watchers_compacted_total",
			"Watchers that were cancelled because of an automatic compaction."),
	EVENTS(COUNTER, "kv.watch.events", "etcd_debugging_mvcc_events_total", "Events that were sent to watchers."),
	EVENTS_PENDING(GAUGE, "kv.watch.revisions.pending", "etcd_debugging_mvcc_pending_events_total",
			"Revisions that were not yet delivered to watchers."),
	WATCH_SENDS(FUNCTION_TIMER, "kv.watch.sends", "etcd_debugging_server_watch_send_loop_watch_stream_duration_seconds",
			"Sending of responses with events."),
	WATCH_SENDS_PER_EVENT(FUNCTION_TIMER, "kv.watch.sends.event",
			"etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds",
			"Sending of responses, divided by their events."),
	WATCH_SENDS_CONTROL(TIMER, "kv.watch.sends.control",
			"etcd_debugging_server_watch_send_loop_control_stream_duration_seconds",
			"Sending of responses to the requests of a watch stream."),
	WATCH_SENDS_PROGRESS(TIMER, "kv.watch.sends.progress",
			"etcd_debugging_server_watch_send_loop_progress_duration_seconds", "Sending of progress notifications."),

	// Only with backups.

	BACKUP_UNARCHIVED(GAUGE, "kv.backup.unarchived", "seconds", "kvserver_backup_unarchived_seconds",
			"Age of the oldest change that is in no backup, 0 if there is none."),

	BACKUP_VERIFIED(GAUGE, "kv.backup.verified.age", "seconds", "kvserver_backup_verified_age_seconds",
			"Time since a backup was last verified, or since 1970 if none was."),

	BACKUP_SNAPSHOT(GAUGE, "kv.backup.snapshot.age", "seconds", "kvserver_backup_snapshot_age_seconds",
			"Time since the last snapshot for backups, or since 1970 without one."),

	BACKUP_PROBLEMS(GAUGE, "kv.backup.problems", "kvserver_backup_problems", "Current problems of the backups."),

	BACKUP_FAILURES(COUNTER, "kv.backup.failures", "kvserver_backup_failures_total",
			"Failed attempts to read, write or verify backups."),

	// Only with a database.
	DATABASE_UP(STATE, "kv.database.up", "kvserver_database_up",
			"Whether this instance follows the log in the database (0 or 1)."),

	DATABASE_INSTANCES(GAUGE, "kv.database.instances", "kvserver_database_instances",
			"Instances that share the database."),

	DATABASE_LEASE_OVERDUE(GAUGE, "kv.database.lease.overdue", "seconds", "kvserver_database_lease_overdue_seconds",
			"For how long the oldest expired lease has waited for the leader to end it."),

	DATABASE_STATEMENTS(TOTAL, "kv.database.statements", "kvserver_database_statements_total",
			"Round trips to the database."),

	DATABASE_FAILURES(TOTAL, "kv.database.failures", "kvserver_database_failures_total",
			"Failed attempts to read the log or to append to it."),

	DATABASE_SNAPSHOT_FAILURES(TOTAL, "kv.database.snapshot.failures", "kvserver_database_snapshot_failures_total",
			"Failed attempts to write a snapshot to the database, or to delete the log before it."),

	DATABASE_LOSSES(TOTAL, "kv.database.losses", "kvserver_database_losses_total",
			"Times that this instance has found the database without rows that it had committed."),

	// The client port.
	CALLS_STARTED(COUNTER, "kv.grpc.calls.started", "grpc_server_started_total",
			"Started gRPC calls, including those of the JSON gateway."),
	CALLS_HANDLED(COUNTER, "kv.grpc.calls.handled", "grpc_server_handled_total", "Completed gRPC calls by status."),
	CALLS_DURATION(TIMER, "kv.grpc.calls.duration", "grpc_server_handling_seconds",
			"Completed gRPC calls. Only with kv.server.http.metrics-level=extensive."),
	CLIENT_CALLS(COUNTER, "kv.grpc.clients.calls", "etcd_server_client_requests_total",
			"Calls by the version of the client."),
	MESSAGES_RECEIVED(COUNTER, "kv.grpc.messages.received", "grpc_server_msg_received_total", "Messages from clients."),
	MESSAGES_SENT(COUNTER, "kv.grpc.messages.sent", "grpc_server_msg_sent_total", "Messages to clients."),
	STREAMS_FAILED(COUNTER, "kv.grpc.streams.failed", "etcd_network_server_stream_failures_total",
			"Watch and keep-alive streams that an unexpected error has ended."),
	// These are counters, since summaries would double the metering overhead of a read.
	RECEIVED(COUNTER, "kv.grpc.received", "bytes", "etcd_network_client_grpc_received_bytes_total",
			"Bytes received from clients."),
	SENT(COUNTER, "kv.grpc.sent", "bytes", "etcd_network_client_grpc_sent_bytes_total", "Bytes sent to clients."),
	HEALTHY(COUNTER, "kv.health.succeeded", "etcd_server_health_success", "Requests for /health that have succeeded."),
	UNHEALTHY(COUNTER, "kv.health.failed", "etcd_server_health_failures", "Requests for /health that have failed."),
	CHECKS(COUNTER, "kv.health.checks", "etcd_server_healthchecks_total", "Checks of /livez and /readyz."),
	CHECKS_LAST(GAUGE, "kv.health.checks.last", "etcd_server_healthcheck",
			"Whether a check has passed the last time (0 or 1)."),
	SCRAPES(COUNTER, "kv.scrapes", "promhttp_metric_handler_requests_total", "Requests for /metrics."),
	SCRAPES_ACTIVE(GAUGE, "kv.scrapes.active", "promhttp_metric_handler_requests_in_flight",
			"Requests for /metrics that are being processed."),

	// Process metrics that Spring Boot does not provide.
	RESIDENT_MEMORY(GAUGE, "kv.process.memory.resident", "bytes", "process_resident_memory_bytes",
			"Resident memory of the process."),
	VIRTUAL_MEMORY(GAUGE, "kv.process.memory.virtual", "bytes", "process_virtual_memory_bytes",
			"Virtual memory of the process."),
	VIRTUAL_MEMORY_MAX(GAUGE, "kv.process.memory.virtual.limit", "bytes", "process_virtual_memory_max_bytes",
			"Maximum virtual memory of the process."),
	NETWORK_RECEIVED(TOTAL, "kv.process.network.received", "bytes", "process_network_receive_bytes_total",
			"Bytes received in the network namespace of the process."),
	NETWORK_SENT(TOTAL, "kv.process.network.sent", "bytes", "process_network_transmit_bytes_total",
			"Bytes sent in the network namespace of the process.");

	private final Kind kind;

	private final String meterName;

	private final @Nullable String unit;

	private final String family;

	private final String description;

	KvMeter(Kind kind, String meterName, String family, String description) {
		this(kind, meterName, null, family, description);
	}

	KvMeter(Kind kind, String meterName, @Nullable String unit, String family, String description) {
		this.kind = kind;
		this.meterName = meterName;
		this.unit = unit;
		this.family = family;
		this.description = description;
	}

	Kind kind() {
		return this.kind;
	}

	String meterName() {
		return this.meterName;
	}

	@Nullable String unit() {
		return this.unit;
	}

	/** The name on {@code /metrics}. */
	String family() {
		return this.family;
	}

	String description() {
		return this.description;
	}

	/**
	 * Whether a meter is registered for a series that is still 0. This is true for
	 * gauges, for the store's counters, and for the counters that the alerts and the
	 * dashboard use. Without the initial 0, a query for a counter's increase would miss
	 * the first value of a new series.
	 */
	boolean existsBeforeUse() {
		return switch (this) {
			case LEADER_CHANGES, FAILED, BACKUP_FAILURES, PUTS, DELETES, RANGES, TXNS, EVENTS, LEASES_GRANTED,
					LEASES_RENEWED, LEASES_EXPIRED, RECEIVED, SENT, PREFIX_REFUSALS ->
				true;
			default -> this.kind.isGauge() || this.kind == Kind.TOTAL;
		};
	}

	/** Type of a meter. */
	enum Kind {

		/** A gauge that is NaN while the server is closed or being reopened. */
		GAUGE,

		/**
		 * A gauge that is 0 while the server is closed or being reopened, so that it
		 * triggers alerts.
		 */
		STATE,

		/** A counter that keeps counting when its metric is reset to 0. */
		COUNTER,

		/** A counter for a metric that is not reset when the server is reopened. */
		TOTAL,

		/** A timer that records each duration. */
		TIMER,

		/** A distribution summary that records each value. */
		SUMMARY,

		/**
		 * A timer with only the count and the sum of the durations, for cases where
		 * recording each duration would cost too much. The count and the sum keep growing
		 * when the metric is reset to 0.
		 */
		FUNCTION_TIMER;

		/**
		 * Whether the meter records individual values, rather than being read from its
		 * metric.
		 */
		boolean isRecorded() {
			return this == TIMER || this == SUMMARY;
		}

		boolean isGauge() {
			return this == GAUGE || this == STATE;
		}

		/** Whether the meter keeps counting when its metric is reset to 0. */
		boolean continues() {
			return this == COUNTER || this == FUNCTION_TIMER;
		}

	}

}
