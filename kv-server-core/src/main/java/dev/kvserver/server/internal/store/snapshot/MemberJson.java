package dev.kvserver.server.internal.store.snapshot;

import java.util.List;
import java.util.stream.Stream;

import com.google.common.primitives.UnsignedLong;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.kvserver.proto.etcdserverpb.Member;

/** Writes members as JSON, as in etcd's database. */
final class MemberJson {

	private MemberJson() {
	}

	static String member(SnapshotMember member) {
		JsonObject json = peer(member.id(), member.peerUrls());
		json.addProperty("name", member.name());
		json.add("clientURLs", strings(member.clientUrls()));
		return json.toString();
	}

	/** A member that has not published its name yet. */
	static String unstarted(Member member) {
		JsonObject json = peer(member.getID(), member.getPeerURLsList());
		if (member.getIsLearner()) {
			json.addProperty("isLearner", true);
		}
		return json.toString();
	}

	/** The ids of voters and learners. */
	static String confState(SnapshotMember member, List<Member> others) {
		JsonObject json = new JsonObject();
		Stream<Long> voters = others.stream().filter((other) -> !other.getIsLearner()).map(Member::getID);
		json.add("voters", ids(Stream.concat(Stream.of(member.id()), voters)));
		JsonArray learners = ids(others.stream().filter(Member::getIsLearner).map(Member::getID));
		if (!learners.isEmpty()) {
			json.add("learners", learners);
		}
		json.addProperty("auto_leave", false);
		return json.toString();
	}

	private static JsonObject peer(long id, List<String> urls) {
		JsonObject json = new JsonObject();
		json.addProperty("id", UnsignedLong.fromLongBits(id));
		json.add("peerURLs", strings(urls));
		return json;
	}

	private static JsonArray ids(Stream<Long> ids) {
		return ids.map(UnsignedLong::fromLongBits).sorted().collect(JsonArray::new, JsonArray::add, JsonArray::addAll);
	}

	private static JsonArray strings(List<String> values) {
		return values.stream().collect(JsonArray::new, JsonArray::add, JsonArray::addAll);
	}

}
