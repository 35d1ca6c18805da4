package dev.kvserver.conformance.cases;

import java.util.Set;
import java.util.regex.Pattern;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;

/** JSON of the gateway without values that differ between servers. */
final class GatewayJson {

	/** Fields that differ between servers. */
	private static final Set<String> OWN = Set.of("cluster_id", "member_id", "raft_term", "leader", "dbSize",
			"dbSizeInUse", "raftIndex", "raftAppliedIndex", "raftTerm", "token", "hash", "memberID");

	/** Reasons why a request is invalid, which have other texts on each server. */
	private static final Pattern UNREADABLE = Pattern.compile(
			"^(proto:|invalid character|unexpected EOF" + "|invalid request|the request is not a JSON object).*",
			Pattern.DOTALL);

	private GatewayJson() {
	}

	/** Converts a line of a response. A line without JSON is not changed. */
	static JsonElement of(String line) {
		return line.startsWith("{") ? normal(JsonParser.parseString(line)) : new JsonPrimitive(line);
	}

	private static JsonElement normal(JsonElement element) {
		if (element instanceof JsonObject object) {
			JsonObject normal = new JsonObject();
			object.asMap()
				.forEach((name, value) -> normal.add(name,
						OWN.contains(name) ? new JsonPrimitive("own") : normal(value)));
			return normal;
		}
		if (element instanceof JsonArray array) {
			JsonArray normal = new JsonArray();
			array.forEach((item) -> normal.add(normal(item)));
			return normal;
		}
		return (element instanceof JsonPrimitive text && text.isString())
				? new JsonPrimitive(UNREADABLE.matcher(text.getAsString()).replaceFirst("unreadable")) : element;
	}

}
