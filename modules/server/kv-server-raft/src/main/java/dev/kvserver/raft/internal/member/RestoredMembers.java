package dev.kvserver.raft.internal.member;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.membershippb.ClusterVersionSetRequest;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.snapshot.RestoredCluster;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;

/**
 * Turns restored data into a cluster's initial state. That state counts as the first log
 * entry, so a member without the state receives it as a snapshot.
 */
final class RestoredMembers {

	private RestoredMembers() {
	}

	/**
	 * Stores the members and the version of the cluster. Blocks on the disk.
	 * @param storage the restored data
	 * @param cluster the new cluster
	 * @param version the version of this member, as {@code major.minor.patch}
	 */
	public static void store(Storage storage, RestoredCluster cluster, String version) {
		Membership membership = Membership.loadForCluster(storage, cluster.identity().memberId(), List.of(), version);
		try (WriteBatch batch = storage.newBatch()) {
			for (Member member : cluster.members()) {
				// Each member adds its name itself, which shows that it has run.
				membership.apply(InternalRaftRequest.newBuilder().setMemberAdd(member.toBuilder().clearName()).build(),
						batch);
			}
			ClusterVersionSetRequest.Builder initial = ClusterVersionSetRequest.newBuilder()
				.setVer(membership.version().now().toString());
			membership.apply(InternalRaftRequest.newBuilder().setClusterVersionSet(initial).build(), batch);
			AppliedIndex.put(batch, MemberProgress.RESTORED, MemberProgress.RESTORED);
			storage.write(batch);
		}
		storage.flush();
	}

}
