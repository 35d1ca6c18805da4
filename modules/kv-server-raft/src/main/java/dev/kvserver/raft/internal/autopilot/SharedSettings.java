package dev.kvserver.raft.internal.autopilot;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import com.google.common.collect.Maps;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.StoreOptions;

import static java.util.Objects.requireNonNull;

/**
 * The settings in which voters should agree, since they apply to the whole cluster while
 * a member leads, or to the calls that other replicas pass to it.
 */
final class SharedSettings {

	/** Only a running member has this setting, since it depends on the files of keys. */
	static final String TOKENS = "kv.server.auth.token";

	private static final String EARLY_COMPACTION = "early-compaction";

	private static final String BACKUPS = "backups";

	private SharedSettings() {
	}

	/** Returns the values by their keys, which releases compare and must not change. */
	static Map<String, String> of(KvServerOptions options) {
		PeerOptions peers = requireNonNull(options.cluster().peers());
		long quota = options.store().quotaBytes();
		Map<String, Object> values = new HashMap<>();
		values.put("kv.server.compaction.retention", retention(options.compactionPolicy()));
		if (!(options.compactionPolicy() instanceof CompactionPolicy.None)) {
			values.put(EARLY_COMPACTION, options.earlyCompaction());
		}
		values.put("kv.server.lease.checkpoint", options.leaseCheckpoint());
		values.put("kv.server.store.quota", (quota == 0) ? StoreOptions.QUOTA_BYTES_DEFAULT : Math.max(-1, quota));
		values.put("kv.server.grpc.max-request-size", options.port().maxRequestBytes());
		values.put("kv.server.grpc.max-txn-ops", options.maxTxnOps());
		values.put("kv.server.auth.token-ttl", options.auth().tokenTtl());
		values.put("kv.server.auth.bcrypt-cost", options.auth().bcryptCost());
		values.put("kv.cluster.election-timeout", peers.electionTimeout());
		values.put("kv.cluster.corrupt-check-interval", peers.corruptCheckInterval());
		values.put("kv.cluster.initial-corrupt-check", peers.initialCorruptCheck());
		KvBackup backup = options.store().backup();
		values.put(BACKUPS, backup != null);
		if (backup != null) {
			values.putAll(backup.settings());
		}
		return Maps.transformValues(values, Object::toString);
	}

	private static String retention(CompactionPolicy policy) {
		if (policy instanceof CompactionPolicy.Periodic periodic) {
			return periodic.retention().toString();
		}
		return (policy instanceof CompactionPolicy.Revisions revisions) ? Long.toString(revisions.retention()) : "";
	}

	/**
	 * Returns a warning for each setting that differs among the voters that report it. It
	 * has no values, since the probes show it without a login.
	 */
	static List<String> differences(ClusterView view) {
		Map<String, Map<String, List<ReplicaState>>> settings = new TreeMap<>();
		for (ReplicaState replica : view.replicas()) {
			if (ClusterView.wantsToVote(replica) && view.isRelated(replica)) {
				replica.getSettingsMap()
					.forEach((name, value) -> settings.computeIfAbsent(name, (absent) -> new HashMap<>())
						.computeIfAbsent(value, (absent) -> new ArrayList<>())
						.add(replica));
			}
		}
		return settings.entrySet()
			.stream()
			.filter((setting) -> setting.getValue().size() > 1)
			.map((setting) -> warning(setting.getKey(), setting.getValue().values()))
			.toList();
	}

	/** Whether two replicas differ in a setting that both report. */
	static boolean differ(ReplicaState replica, ReplicaState other) {
		return !Maps.difference(replica.getSettingsMap(), other.getSettingsMap()).entriesDiffering().isEmpty();
	}

	private static String describe(String key) {
		String flag = flag(key);
		return switch (key) {
			case EARLY_COMPACTION -> "compaction for lack of space (etcd: --voter)";
			case BACKUPS -> "whether they make backups ('kv.backup.location', etcd: --backup-location)";
			default -> flag.equals(key) ? key : "'" + key + "' (etcd: " + flag + ")";
		};
	}

	/** Returns the key itself if only another release knows the setting. */
	private static String flag(String key) {
		return switch (key) {
			case "kv.server.auth.token" -> "--auth-token";
			case "kv.server.compaction.retention" -> "--auto-compaction-retention";
			case "kv.server.lease.checkpoint" -> "--voter";
			case "kv.server.store.quota" -> "--quota-backend-bytes";
			case "kv.server.grpc.max-request-size" -> "--max-request-bytes";
			case "kv.server.grpc.max-txn-ops" -> "--max-txn-ops";
			case "kv.server.auth.token-ttl" -> "--auth-token-ttl";
			case "kv.server.auth.bcrypt-cost" -> "--bcrypt-cost";
			case "kv.cluster.election-timeout" -> "--election-timeout";
			case "kv.cluster.corrupt-check-interval" -> "--corrupt-check-time";
			case "kv.cluster.initial-corrupt-check" -> "--feature-gates=InitialCorruptCheck=true";
			case "kv.backup.encryption-keys" -> "--backup-key-file";
			default -> key.replace("kv.backup.", "--backup-");
		};
	}

	private static String warning(String setting, Collection<List<ReplicaState>> groups) {
		String names = groups.stream()
			.map((group) -> "[" + ClusterView.names(group.stream()) + "]")
			.sorted()
			.collect(Collectors.joining(" and "));
		return "The voters " + names + " differ in " + describe(setting)
				+ ". Give all of them the same setting, since each can lead the cluster and serve its calls";
	}

}
