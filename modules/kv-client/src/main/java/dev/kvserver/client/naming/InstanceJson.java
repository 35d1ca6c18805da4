package dev.kvserver.client.naming;

import java.util.Map;
import java.util.TreeMap;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The value of an instance's key, in the format of etcd's Go client:
 * {@code {"Op":0,"Addr":"10.0.0.5:9090","Metadata":null}}.
 */
final class InstanceJson {

	private InstanceJson() {
	}

	static ByteString write(KvServiceInstance instance) {
		JsonObject metadata = new JsonObject();
		instance.metadata().forEach(metadata::addProperty);
		JsonObject value = new JsonObject();
		value.addProperty("Op", 0);
		value.addProperty("Addr", instance.address());
		value.add("Metadata", instance.metadata().isEmpty() ? JsonNull.INSTANCE : metadata);
		return ByteString.copyFromUtf8(value.toString());
	}

	/** Returns the instance, or {@code null} if the value is not valid. */
	static @Nullable KvServiceInstance read(String id, ByteString value) {
		JsonElement json;
		try {
			json = JsonParser.parseString(value.toStringUtf8());
		}
		catch (JsonParseException ex) {
			return null;
		}
		JsonElement address = json.isJsonObject() ? member(json.getAsJsonObject(), "Addr") : null;
		if (!(address instanceof JsonPrimitive text) || text.getAsString().isEmpty() || id.isEmpty()) {
			return null;
		}
		return new KvServiceInstance(id, text.getAsString(), metadata(member(json.getAsJsonObject(), "Metadata")));
	}

	/** Go ignores the case of names. */
	private static @Nullable JsonElement member(JsonObject object, String name) {
		return object.entrySet()
			.stream()
			.filter((entry) -> entry.getKey().equalsIgnoreCase(name))
			.map(Map.Entry::getValue)
			.findFirst()
			.orElse(null);
	}

	/** Go programs can store any JSON here. Values without names are ignored. */
	private static Map<String, String> metadata(@Nullable JsonElement json) {
		Map<String, String> metadata = new TreeMap<>();
		if (json instanceof JsonObject object) {
			object.entrySet()
				.forEach((entry) -> metadata.put(entry.getKey(), (entry.getValue() instanceof JsonPrimitive text)
						? text.getAsString() : entry.getValue().toString()));
		}
		return metadata;
	}

}
