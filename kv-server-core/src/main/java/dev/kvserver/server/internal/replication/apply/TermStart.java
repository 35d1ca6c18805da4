package dev.kvserver.server.internal.replication.apply;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.membershippb.Attributes;
import dev.kvserver.proto.membershippb.ClusterMemberAttrSetRequest;
import dev.kvserver.proto.membershippb.ClusterVersionSetRequest;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.options.ClusterOptions;

/**
 * The entries at the beginning of a term, as in etcd's log: a no-op entry from the new
 * leader, and an entry with the member's name. In the log of a new cluster, these two
 * entries are preceded by the member's peer URLs and followed by the cluster version.
 */
public final class TermStart {

	private static final List<String> UNSET = ClusterOptions.DEFAULTS.peerUrls();

	private TermStart() {
	}

	/**
	 * Creates the entries, which have to be appended and applied before any other entry
	 * in the term.
	 * @param log the log, after its replay
	 * @param membership the membership
	 * @param name the member's name
	 * @param peerUrls the member's peer URLs. They are stored at the first startup. Later
	 * startups replace the stored URLs only if those are the defaults, since other
	 * machines cannot use the defaults
	 * @param epochId a random number, see {@link EpochStore}
	 * @return the entries, in order
	 */
	public static List<LogEntry> entries(Log log, Membership membership, String name, List<String> peerUrls,
			long epochId) {
		long self = membership.memberId();
		List<InternalRaftRequest.Builder> requests = new ArrayList<>();
		requests.add(InternalRaftRequest.newBuilder().setNoOp(true));
		requests.add(InternalRaftRequest.newBuilder()
			.setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder()
				.setMemberID(self)
				.setMemberAttributes(Attributes.newBuilder().setName(name))));
		boolean fresh = log.lastIndex() < Log.FIRST_INDEX;
		if (fresh || (membership.peerUrls().equals(UNSET) && !peerUrls.equals(UNSET))) {
			requests.add(0, InternalRaftRequest.newBuilder()
				.setMemberUpdate(MemberUpdateRequest.newBuilder().setID(self).addAllPeerURLs(peerUrls)));
		}
		if (fresh) {
			requests.add(InternalRaftRequest.newBuilder()
				.setClusterVersionSet(
						ClusterVersionSetRequest.newBuilder().setVer(membership.version().now().toString())));
		}
		requests.get(0).setEpochId(epochId);
		List<LogEntry> entries = new ArrayList<>();
		for (InternalRaftRequest.Builder request : requests) {
			entries.add(new LogEntry(log.lastIndex() + 1 + entries.size(), log.term(), request.build(), null));
		}
		return entries;
	}

}
