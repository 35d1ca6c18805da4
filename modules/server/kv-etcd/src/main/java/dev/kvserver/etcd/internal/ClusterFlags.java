package dev.kvserver.etcd.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FeatureGates;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import dev.kvserver.server.internal.shared.flags.HostNames;
import dev.kvserver.server.internal.shared.options.DnsMembers;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The flags for the initial cluster. A server without other members is standalone and
 * needs no elections.
 */
final class ClusterFlags {

	private static final Logger logger = LoggerFactory.getLogger(ClusterFlags.class);

	private ClusterFlags() {
	}

	/**
	 * Checks the flags for a startup without data, and sets this member's peer URLs to
	 * the URLs by which the other members know it.
	 * @param values the flags
	 * @throws FlagException if they are not supported, or contradict each other
	 */
	static void check(FlagValues values) throws FlagException {
		String name = values.text(EtcdFlag.NAME);
		if (!values.isSet(EtcdFlag.INITIAL_CLUSTER) && !name.isEmpty() && !name.equals(EtcdFlag.NAME.defaultText())) {
			return;
		}
		Map<String, List<String>> members = EtcdUrl.parseMembers(values.text(EtcdFlag.INITIAL_CLUSTER));
		List<String> own = members.get(name);
		if (own == null) {
			throw new FlagException(
					"couldn't find local name " + GoText.quote(name) + " in the initial cluster configuration");
		}
		if (!values.text(EtcdFlag.INITIAL_CLUSTER_STATE).equals("existing")) {
			requireSame(name, own, EtcdUrl.texts(values.urls(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS)));
		}
		List<String> urls = members.values().stream().flatMap(List::stream).toList();
		if (Set.copyOf(urls).size() < urls.size()) {
			throw new FlagException("initial cluster " + join(members) + " has duplicate url");
		}
		// The IDs are computed from the URLs, so all members must use the same ones.
		values.set(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, String.join(",", own));
	}

	private static String join(Map<String, List<String>> members) {
		return String.join(",", entries(members));
	}

	/** Returns each URL as {@code name=URL}. */
	private static List<String> entries(Map<String, List<String>> members) {
		return members.entrySet()
			.stream()
			.flatMap((member) -> member.getValue().stream().map((url) -> member.getKey() + "=" + url))
			.sorted()
			.toList();
	}

	/**
	 * Finds the members by DNS or in a discovery service, if the flags require it, and
	 * sets the flags for the initial cluster.
	 * @param values the flags for a start without data, checked
	 * @throws FlagException if this server cannot be one of the members
	 */
	static void discover(FlagValues values) throws FlagException {
		if (values.isSet(EtcdFlag.DISCOVERY_ENDPOINTS)) {
			values.set(EtcdFlag.INITIAL_CLUSTER, DiscoveryService.join(values));
			values.set(EtcdFlag.INITIAL_CLUSTER_TOKEN, values.text(EtcdFlag.DISCOVERY_TOKEN));
			return;
		}
		String domain = values.text(EtcdFlag.DISCOVERY_SRV);
		if (domain.isEmpty()) {
			return;
		}
		String name = values.text(EtcdFlag.NAME);
		try {
			Map<String, List<String>> members = DnsMembers.find(domain, values.text(EtcdFlag.DISCOVERY_SRV_NAME), name,
					EtcdUrl.texts(values.urls(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS)));
			logger.atInfo().addKeyValue("nodes", entries(members)).log("got bootstrap from DNS for etcd-server");
			values.set(EtcdFlag.INITIAL_CLUSTER, join(members));
			values.set(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, String.join(",", members.getOrDefault(name, List.of())));
		}
		catch (IllegalArgumentException ex) {
			throw new FlagException(String.valueOf(ex.getMessage()));
		}
	}

	/**
	 * The options for the other members.
	 * @param values the flags, checked
	 * @param clustered whether the data belongs to a member of a cluster
	 * @return the options, {@code null} for a standalone server
	 * @throws FlagException if the members cannot be parsed
	 */
	static @Nullable PeerOptions peers(FlagValues values, boolean clustered) throws FlagException {
		Map<String, List<String>> members = values.isSet(EtcdFlag.INITIAL_CLUSTER)
				? EtcdUrl.parseMembers(values.text(EtcdFlag.INITIAL_CLUSTER)) : Map.of();
		boolean existing = values.text(EtcdFlag.INITIAL_CLUSTER_STATE).equals("existing");
		boolean alone = values.bool(EtcdFlag.FORCE_NEW_CLUSTER);
		if (members.size() <= 1 && !existing && !alone && !clustered) {
			return null;
		}
		return options(values, members.isEmpty() ? self(values) : members).existing(existing)
			.startWithMajority(true)
			.forceNewCluster(alone)
			.build();
	}

	/**
	 * The options that a standalone server uses once another member joins, which makes
	 * the server the first member of a cluster.
	 * @param values the flags, checked
	 * @return the options
	 */
	static PeerOptions growth(FlagValues values) {
		return options(values, self(values)).existing(true).build();
	}

	private static Map<String, List<String>> self(FlagValues values) {
		return Map.of(values.text(EtcdFlag.NAME), EtcdUrl.texts(values.urls(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS)));
	}

	/** The options that do not depend on how the cluster starts. */
	static PeerOptions.Builder options(FlagValues values, Map<String, List<String>> members) {
		PeerOptions.Builder options = PeerOptions.builder(members)
			.electionTimeout(Duration.ofMillis(values.number(EtcdFlag.ELECTION_TIMEOUT)))
			.heartbeatInterval(Duration.ofMillis(values.number(EtcdFlag.HEARTBEAT_INTERVAL)))
			.strictReconfigCheck(values.bool(EtcdFlag.STRICT_RECONFIG_CHECK))
			.corruptCheckInterval(values.duration(EtcdFlag.CORRUPT_CHECK_TIME))
			.initialCorruptCheck(values.gates().enabled(FeatureGates.INITIAL_CORRUPT_CHECK))
			.snapshotEntries(values.limit(EtcdFlag.SNAPSHOT_COUNT));
		// As in etcd, 0 selects the default.
		long catchUp = values.isSet(EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES)
				? values.number(EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES) : 0;
		if (catchUp > 0) {
			options.catchUpEntries((int) Math.min(Integer.MAX_VALUE, catchUp));
		}
		return options;
	}

	/**
	 * Checks the flags for a startup with etcd's data. That etcd must not have belonged
	 * to a cluster, since the other members would continue without this one.
	 * @param values the flags
	 * @throws FlagException if they contain other members
	 */
	static void requireStandalone(FlagValues values) throws FlagException {
		int members = EtcdUrl.parseMembers(values.text(EtcdFlag.INITIAL_CLUSTER)).size();
		if (members > 1) {
			throw new FlagException(
					"--initial-cluster names " + members + " members, but this server is a cluster of one");
		}
	}

	private static void requireSame(String name, List<String> own, List<String> advertised) throws FlagException {
		if (own.equals(advertised)) {
			return;
		}
		try {
			HostNames.requireSame(advertised, own);
		}
		catch (FlagException ex) {
			String reason = " (" + ex.getMessage() + ")";
			String urls = String.join(",", advertised);
			List<String> missing = new ArrayList<>(own);
			missing.removeAll(advertised);
			if (!missing.isEmpty()) {
				throw new FlagException("--initial-cluster has " + join(Map.of(name, missing))
						+ " but missing from --initial-advertise-peer-urls=" + urls + reason);
			}
			String cluster = "--initial-cluster=" + join(Map.of(name, advertised));
			missing.addAll(advertised);
			missing.removeAll(own);
			throw new FlagException(missing.isEmpty() ? "failed to resolve " + urls + " to match " + cluster + reason
					: "--initial-advertise-peer-urls has " + String.join(",", missing) + " but missing from "
							+ cluster);
		}
	}

}
