package dev.kvserver.server.internal.engine.membership;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.PeerOptions;

/**
 * The cluster as the options describe it, with the ids that etcd computes from URLs and
 * token. It only matters until the ids and the members are stored with the data.
 */
public final class ConfiguredCluster {

	private ConfiguredCluster() {
	}

	/** Returns the ids for a member without data. */
	public static MemberIdentity identity(ClusterOptions cluster) {
		PeerOptions peers = cluster.peers();
		return (peers != null) ? MemberIdentity.of(cluster.peerUrls(), peers.initialMembers().values(), cluster.token())
				: MemberIdentity.ofOnlyMember(cluster.peerUrls(), cluster.token());
	}

	/** Returns the initial members with their ids; none for a single server. */
	public static List<Member> members(ClusterOptions cluster) {
		List<Member> members = new ArrayList<>();
		PeerOptions peers = cluster.peers();
		if (peers != null) {
			peers.initialMembers().forEach((name, urls) -> members.add(member(name, urls, cluster.token())));
		}
		return members;
	}

	private static Member member(String name, List<String> urls, String token) {
		return Member.newBuilder()
			.setID(MemberIdentity.ofFirstMember(urls, token))
			.setName(name)
			.addAllPeerURLs(urls)
			.build();
	}

}
