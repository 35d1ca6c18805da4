package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

import dev.kvserver.server.Loopback;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.tls.TlsOptions;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The settings that replicas with the autopilot share, like the template of a
 * StatefulSet. A replica takes them when it starts.
 */
final class ReplicaTemplate implements UnaryOperator<KvServerOptions.Builder> {

	/** The number of voters. Further replicas are spares. */
	int size;

	boolean autopilot = true;

	boolean existing;

	@Nullable String forced;

	@Nullable Path snapshot;

	List<String> discarded = List.of();

	TlsOptions tls = ClusterSecret.of("3q2+7wX9kLmN0pQrStUvYzAbCdEfGhIj5lMnOpQ8sTu=")
		.options(false)
		.toBuilder()
		.tlsForAllUrls(true)
		.build();

	UnaryOperator<PortOptions.Builder> clientPort = UnaryOperator.identity();

	AuthOptions auth = AuthOptions.builder().bcryptCost(4).build();

	ReplicaTemplate voters(int count) {
		this.size = count;
		return this;
	}

	@Override
	public KvServerOptions.Builder apply(KvServerOptions.Builder options) {
		ClusterOptions cluster = options.build().cluster();
		NavigableMap<String, List<String>> replicas = new TreeMap<>(requireNonNull(cluster.peers()).initialMembers());
		String firstSpare = ServerCluster.name(this.size);
		AutopilotOptions pilot = AutopilotOptions.builder()
			.spares(replicas.tailMap(firstSpare))
			.forcedMember(this.forced)
			.build();
		PeerOptions peers = PeerOptions.builder(replicas.headMap(firstSpare))
			.existing(this.existing)
			.snapshotEntries(ServerCluster.SNAPSHOT_ENTRIES)
			.catchUpEntries(ServerCluster.SNAPSHOT_ENTRIES)
			.autopilot(this.autopilot ? pilot : null)
			.build();
		PortOptions peerPort = PortOptions.builder().addresses(cluster.port().addresses()).tls(this.tls).build();
		return options.store(StoreOptions.builder().discardedBranches(this.discarded).build())
			.restore((this.snapshot != null) ? RestoreOptions.of(this.snapshot) : null)
			.port(this.clientPort.apply(Loopback.port()).build())
			.auth(this.auth)
			.cluster(cluster.toBuilder().port(peerPort).peers(peers).build());
	}

}
