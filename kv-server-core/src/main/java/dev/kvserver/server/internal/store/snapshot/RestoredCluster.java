package dev.kvserver.server.internal.store.snapshot;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.store.storage.MemberIdentity;

/**
 * A new cluster whose members all start with the same restored data.
 *
 * @param identity the ids of the cluster and of this member
 * @param members all members with their ids and peer URLs
 */
public record RestoredCluster(MemberIdentity identity, List<Member> members) {
}
