package dev.kvserver.server.options;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * The options of a cluster that changes its members by itself. The replicas in
 * {@link PeerOptions#initialMembers()} should vote at any time, and not only at the first
 * start. A server that is not among them is a client of those, and needs no data
 * directory. If it is not among the spares either, both lists only say where to look for
 * the cluster.
 *
 * @param spares the names and peer URLs of replicas that should not vote. They need not
 * exist. Those that do are asked for data before a cluster is formed, and are removed if
 * they are members
 * @param forcedMember the name of the member that continues alone after the majority was
 * lost, {@code null} for none. Takes effect once, and not while the cluster has a leader.
 * Used instead of {@link PeerOptions#forceNewCluster()}
 */
public record AutopilotOptions(Map<String, List<String>> spares, @Nullable String forcedMember) {

	/** The highest number of voting members that pods of a StatefulSet can have. */
	public static final int SIZE_MAX = 9;

	/**
	 * Copies the values.
	 */
	public AutopilotOptions {
		spares = new TreeMap<>(spares);
		spares.replaceAll((name, urls) -> List.copyOf(urls));
	}

}
