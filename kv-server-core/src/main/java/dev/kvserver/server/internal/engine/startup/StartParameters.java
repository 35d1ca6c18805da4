package dev.kvserver.server.internal.engine.startup;

import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.RestoreOptions;

/**
 * How an engine starts from its data, as chosen by the autopilot or else by the options.
 *
 * @param restore the snapshot for an empty directory, {@code null} for none
 * @param existing the peer URLs of the members if this is not one of the first members of
 * its cluster, otherwise {@code null}
 * @param force whether to continue without the other members
 * @param admitted whether the data needs no {@link StartAdmission}, since it is being
 * served
 */
public record StartParameters(@Nullable RestoreOptions restore, @Nullable Map<String, List<String>> existing,
		boolean force, boolean admitted) {

	/** Returns the start parameters of a server without autopilot. */
	public static StartParameters of(KvServerOptions options) {
		PeerOptions peers = options.cluster().peers();
		return new StartParameters(options.store().restore(), null, peers != null && peers.forceNewCluster(), false);
	}

	/**
	 * Returns the start parameters of a server without data; {@code null} if it has no
	 * backup.
	 */
	public static StartParameters restoring(KvBackup.@Nullable Fetched backup) {
		return new StartParameters((backup != null) ? new RestoreOptions(backup.file(), 0, backup.name()) : null, null,
				false, false);
	}

	/** Returns what the consensus has to know, {@code null} for a single server. */
	@Nullable PeerOptions peers(ClusterOptions cluster) {
		PeerOptions peers = cluster.peers();
		return (peers != null && this.existing != null) ? peers.joining(this.existing) : peers;
	}

}
