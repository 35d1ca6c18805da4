package dev.kvserver.server.internal.engine.autopilot;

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
	static final String TOKENS = "'kv.server.auth.token' (etcd: --auth-token)";

	private SharedSettings() {
	}

	/** Returns the values by the names that a warning uses. */
	static Map<String, String> of(KvServerOptions options) {
		PeerOptions peers = requireNonNull(options.cluster().peers());
		long quota = options.store().quotaBytes();
		Map<String, Object> values = new HashMap<>();
		values.put("'kv.server.compaction.retention' (etcd: --auto-compaction-retention)",
				retention(options.compaction().policy()));
		if (!(options.compaction().policy() instanceof CompactionPolicy.None)) {
			values.put("compaction for lack of space (etcd: --voter)", options.compaction().early());
		}
		values.put("'kv.server.lease.checkpoint' (etcd: --voter)", options.lease().checkpoint());
		values.put("'kv.server.store.quota' (etcd: --quota-backend-bytes)",
				(quota == 0) ? StoreOptions.QUOTA_BYTES_DEFAULT : Math.max(-1, quota));
		values.put("'kv.server.grpc.max-request-size' (etcd: --max-request-bytes)",
				options.port().limits().maxRequestBytes());
		values.put("'kv.server.grpc.max-txn-ops' (etcd: --max-txn-ops)", options.maxTxnOps());
		values.put("'kv.server.auth.token-ttl' (etcd: --auth-token-ttl)", options.auth().tokenTtl());
		values.put("'kv.server.auth.bcrypt-cost' (etcd: --bcrypt-cost)", options.auth().bcryptCost());
		values.put("'kv.cluster.election-timeout' (etcd: --election-timeout)", peers.electionTimeout());
		values.put("'kv.cluster.corrupt-check-interval' (etcd: --corrupt-check-time)", peers.corruptCheckInterval());
		values.put("'kv.cluster.initial-corrupt-check' (etcd: --feature-gates=InitialCorruptCheck=true)",
				peers.initialCorruptCheck());
		KvBackup backup = options.store().backup();
		values.put("whether they make backups ('kv.backup.location', etcd: --backup-location)", backup != null);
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

	private static String warning(String setting, Collection<List<ReplicaState>> groups) {
		String names = groups.stream()
			.map((group) -> "[" + ClusterView.names(group.stream()) + "]")
			.sorted()
			.collect(Collectors.joining(" and "));
		return "The voters " + names + " differ in " + setting
				+ ". Give all of them the same setting, since each can lead the cluster and serve its calls";
	}

}
