package dev.kvserver.raft.internal.port;

import java.util.List;

import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.log.ReadBarrier;

/**
 * The member that serves the peer port.
 *
 * @param clusterId the id of the cluster
 * @param version the version of the server, as {@code major.minor.patch}
 * @param membership the members and the version of the cluster
 * @param clientUrls the advertised client URLs
 * @param barrier delays linearizable reads
 */
public record PeerMember(long clusterId, String version, Membership membership, List<String> clientUrls,
		ReadBarrier barrier) {

	/** The header with the id of the cluster. */
	public static final String CLUSTER_ID = "X-Etcd-Cluster-Id";

	/** The header with the member ID. etcd does not send this header. */
	public static final String MEMBER_ID = "X-Kv-Member-Id";

	/** The value of the header for the cluster. */
	String cluster() {
		return Long.toHexString(this.clusterId);
	}

}
