package dev.kvserver.raft.internal;

import java.util.Collection;
import java.util.List;

import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.Member;

/** Questions about a list of members. */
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

	/** A member adds its name when it runs for the first time. */
	public static boolean hasRun(Member member) {
		return !member.getName().isEmpty();
	}

}
