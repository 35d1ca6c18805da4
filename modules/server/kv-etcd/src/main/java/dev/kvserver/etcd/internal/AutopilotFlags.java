package dev.kvserver.etcd.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;

/**
 * The flags of a cluster with autopilot. Unlike in etcd, {@code --initial-cluster}
 * applies at every startup: its first {@code --cluster-size} instances are meant to be
 * the voting members.
 */
final class AutopilotFlags {

	private AutopilotFlags() {
	}

	/**
	 * Checks the flags. Without autopilot, also converts {@code --force-new-cluster} to a
	 * boolean.
	 * @throws FlagException if they contradict each other
	 */
	static void check(FlagValues values) throws FlagException {
		values.requireWith("cluster-size", EtcdFlag.AUTOPILOT);
		if (!values.isDefault(EtcdFlag.RESTORE_FROM) && !values.bool(EtcdFlag.AUTOPILOT)
				&& !DatabaseFlags.isUsed(values)) {
			throw new FlagException("--restore-from requires --autopilot or --database-url");
		}
		values.requireWith("restore-bump-revision", EtcdFlag.RESTORE_FROM);
		if (values.bool(EtcdFlag.AUTOPILOT)) {
			checkReplicas(values);
		}
		else if (values.value(EtcdFlag.FORCE_NEW_CLUSTER) instanceof String text) {
			try {
				values.put(EtcdFlag.FORCE_NEW_CLUSTER, EtcdFlag.FORCE_NEW_CLUSTER.read(text));
			}
			catch (FlagException ex) {
				throw new FlagException("--force-new-cluster with a name requires --autopilot");
			}
		}
	}

	private static void checkReplicas(FlagValues values) throws FlagException {
		Map<String, List<String>> replicas = replicas(values);
		if (!values.isSet(EtcdFlag.INITIAL_CLUSTER) || replicas.isEmpty() || replicas.containsKey("")) {
			throw new FlagException("--autopilot requires --initial-cluster with each instance as name=URL");
		}
		if (values.number(EtcdFlag.CLUSTER_SIZE) > replicas.size()) {
			throw new FlagException("--cluster-size is " + values.number(EtcdFlag.CLUSTER_SIZE)
					+ ", but --initial-cluster only has " + replicas.size());
		}
		if (!replicas.containsKey(values.text(EtcdFlag.NAME)) && values.isDefault(EtcdFlag.CLUSTER_SIZE)) {
			throw new FlagException("--initial-cluster does not contain --name "
					+ GoText.quote(values.text(EtcdFlag.NAME)) + "; if it is only a client, set --cluster-size");
		}
		if (values.number(EtcdFlag.MAX_LEARNERS) < 1) {
			throw new FlagException("--autopilot adds members as learners, so --max-learners must be at least 1");
		}
		forcedMember(values, replicas);
	}

	/** Returns the peer URLs by name, in the order of the flag. */
	private static Map<String, List<String>> replicas(FlagValues values) throws FlagException {
		return EtcdUrl.parseMembers(values.text(EtcdFlag.INITIAL_CLUSTER));
	}

	private static @Nullable String forcedMember(FlagValues values, Map<String, List<String>> replicas)
			throws FlagException {
		String name = values.value(EtcdFlag.FORCE_NEW_CLUSTER).toString();
		if (name.isEmpty() || name.equals("false")) {
			return null;
		}
		if (!replicas.containsKey(name)) {
			throw new FlagException("with --autopilot, --force-new-cluster must name the one member that continues, "
					+ "as in --force-new-cluster=" + replicas.keySet().iterator().next()
					+ "; the logs of the running members say which of them has the newest data");
		}
		return name;
	}

	/**
	 * Checks that the data matches the flags, and sets this instance's peer URLs to the
	 * URLs by which the other instances know it.
	 * @param values the flags, checked
	 * @param directories the location of the data
	 * @throws FlagException if the instance cannot start
	 */
	static void prepare(FlagValues values, EtcdDirectories directories) throws FlagException {
		if (directories.needsImport()) {
			throw new FlagException("--autopilot does not import the data of an etcd in " + directories.directory()
					+ "; start once without it, or use an empty directory and a snapshot in --restore-from");
		}
		String name = values.text(EtcdFlag.NAME);
		List<String> own = replicas(values).get(name);
		if (own != null) {
			if (!values.isSet(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS)) {
				values.set(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, String.join(",", own));
			}
			ClusterFlags.check(values);
		}
		else if (directories.data().belongsToCluster() || directories.data().belongsToSingleServer()) {
			throw new FlagException("--initial-cluster does not contain --name " + GoText.quote(name)
					+ ", which has data in " + directories.directory() + "; to remove a member, list it after the "
					+ "first --cluster-size members; to let it forward its calls instead, remove its data");
		}
	}

	/**
	 * Returns the peer options. A new cluster needs all of its members, since a missing
	 * member may have data.
	 * @param values the flags, checked
	 */
	static PeerOptions peers(FlagValues values) throws FlagException {
		Map<String, List<String>> replicas = replicas(values);
		long size = values.isDefault(EtcdFlag.CLUSTER_SIZE) ? replicas.size() : values.number(EtcdFlag.CLUSTER_SIZE);
		Map<String, List<String>> voters = new TreeMap<>();
		Map<String, List<String>> spares = new TreeMap<>();
		replicas.forEach((name, urls) -> ((voters.size() < size) ? voters : spares).put(name, urls));
		return ClusterFlags.options(values, voters)
			.existing(values.text(EtcdFlag.INITIAL_CLUSTER_STATE).equals("existing"))
			.autopilot(AutopilotOptions.builder().spares(spares).forcedMember(forcedMember(values, replicas)).build())
			.build();
	}

	/** Returns the snapshot to restore, {@code null} for none. */
	static @Nullable RestoreOptions restore(FlagValues values) {
		return values.isDefault(EtcdFlag.RESTORE_FROM) ? null
				: RestoreOptions.builder(Path.of(values.text(EtcdFlag.RESTORE_FROM)))
					.bumpRevision(values.number(EtcdFlag.RESTORE_BUMP_REVISION))
					.build();
	}

}
