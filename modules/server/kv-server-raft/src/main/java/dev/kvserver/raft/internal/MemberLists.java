package dev.kvserver.raft.internal;

import java.util.Collection;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.options.PeerOptions;

/** Utility methods for member lists. */
public final class MemberLists {

	private MemberLists() {
	}

	public static @Nullable Member find(Collection<Member> members, long id) {
		return members.stream().filter((member) -> member.getID() == id).findFirst().orElse(null);
	}

	public static List<Member> voters(Collection<Member> members) {
		return members.stream().filter((member) -> !member.getIsLearner()).toList();
	}

	public static List<Long> voterIds(Collection<Member> members) {
		return voters(members).stream().map(Member::getID).toList();
	}

	/** Whether a member has ever run. A member adds its name on its first startup. */
	public static boolean hasRun(Member member) {
		return !member.getName().isEmpty();
	}

	/**
	 * Returns the initial members with their ids, which depend on the token of the
	 * cluster.
	 */
	public static List<Member> initial(PeerOptions peers, String token) {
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
