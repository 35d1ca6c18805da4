package dev.kvserver.raft.internal.member;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.options.PeerOptions;

/** The members that the options name for a new cluster. */
public final class InitialCluster {

	private InitialCluster() {
	}

	/** Returns the members with their ids, which depend on the token of the cluster. */
	public static List<Member> members(PeerOptions peers, String token) {
		return peers.initialMembers()
			.entrySet()
			.stream()
			.map((member) -> Member.newBuilder()
				.setID(MemberIdentity.ofFirstMember(member.getValue(), token))
				.setName(member.getKey())
				.addAllPeerURLs(member.getValue())
				.build())
			.toList();
	}

}
