package dev.kvserver.server.internal.store.snapshot;

import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.gson.JsonPrimitive;
import dev.kvserver.proto.etcdserverpb.Member;

/** Writes members as JSON, as in etcd's database. */
final class MemberJson {

	private MemberJson() {
	}

	static String member(SnapshotMember member) {
		return "{\"id\":" + Long.toUnsignedString(member.id()) + ",\"peerURLs\":" + strings(member.peerUrls())
				+ ",\"name\":" + string(member.name()) + ",\"clientURLs\":" + strings(member.clientUrls()) + "}";
	}

	/** A member that has not published its name yet. */
	static String unstarted(Member member) {
		return "{\"id\":" + Long.toUnsignedString(member.getID()) + ",\"peerURLs\":" + strings(member.getPeerURLsList())
				+ (member.getIsLearner() ? ",\"isLearner\":true}" : "}");
	}

	/** The ids of voters and learners. */
	static String confState(SnapshotMember member, List<Member> others) {
		Stream<Long> voters = others.stream().filter((other) -> !other.getIsLearner()).map(Member::getID);
		String learners = ids(others.stream().filter(Member::getIsLearner).map(Member::getID));
		return "{\"voters\":[" + ids(Stream.concat(Stream.of(member.id()), voters)) + "]"
				+ (learners.isEmpty() ? "" : ",\"learners\":[" + learners + "]") + ",\"auto_leave\":false}";
	}

	private static String ids(Stream<Long> ids) {
		return ids.sorted(Long::compareUnsigned).map(Long::toUnsignedString).collect(Collectors.joining(","));
	}

	private static String strings(List<String> values) {
		StringJoiner json = new StringJoiner(",", "[", "]");
		values.forEach((value) -> json.add(string(value)));
		return json.toString();
	}

	private static String string(String value) {
		return new JsonPrimitive(value).toString();
	}

}
