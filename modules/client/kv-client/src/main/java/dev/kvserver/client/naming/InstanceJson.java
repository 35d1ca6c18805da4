package dev.kvserver.client.naming;

import java.io.IOException;
import java.io.StringReader;
import java.util.Map;
import java.util.TreeMap;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The value of an instance's key, in the format of etcd's Go client:
 * {@code {"Op":0,"Addr":"10.0.0.5:9090","Metadata":null}}.
 */
final class InstanceJson {

	/**
	 * Limits memory use, since two bytes of JSON can take up a hundred bytes in the parse
	 * tree.
	 */
	private static final int MAX_TOKENS = 10_000;

	private static final int MAX_DEPTH = 50;

	private InstanceJson() {
	}

	static ByteString write(KvServiceInstance instance) {
		JsonObject metadata = new JsonObject();
		instance.metadata().forEach(metadata::addProperty);
		JsonObject value = new JsonObject();
		value.addProperty("Op", 0);
		value.addProperty("Addr", instance.address());
		value.add("Metadata", instance.metadata().isEmpty() ? JsonNull.INSTANCE : metadata);
		String json = value.toString();
		if (!isWithinLimits(json)) {
			throw new IllegalArgumentException("An instance cannot have " + metadata.size() + " entries of metadata");
		}
		return ByteString.copyFromUtf8(json);
	}

	/** Returns the instance, or {@code null} if the value is not valid. */
	static @Nullable KvServiceInstance read(String id, ByteString value) {
		String document = value.toStringUtf8();
		if (!isWithinLimits(document)) {
			return null;
		}
		JsonElement json;
		try {
			json = JsonParser.parseString(document);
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

	/**
	 * Checks the first JSON value in a text against the token and depth limits, without
	 * building a tree.
	 */
	@SuppressWarnings("deprecation") // its successor needs Gson 2.11
	private static boolean isWithinLimits(String json) {
		try (JsonReader reader = new JsonReader(new StringReader(json))) {
			reader.setLenient(true);
			int depth = 0;
			for (int tokens = 0; tokens < MAX_TOKENS && depth <= MAX_DEPTH; tokens++) {
				depth += skipToken(reader);
				if (depth == 0) {
					return true;
				}
			}
			return false;
		}
		catch (IOException ex) {
			return false;
		}
	}

	/** Skips one token, and returns the change in nesting depth. */
	private static int skipToken(JsonReader reader) throws IOException {
		JsonToken token = reader.peek();
		switch (token) {
			case BEGIN_ARRAY -> reader.beginArray();
			case BEGIN_OBJECT -> reader.beginObject();
			case END_ARRAY -> reader.endArray();
			case END_OBJECT -> reader.endObject();
			default -> reader.skipValue();
		}
		return switch (token) {
			case BEGIN_ARRAY, BEGIN_OBJECT -> 1;
			case END_ARRAY, END_OBJECT -> -1;
			default -> 0;
		};
	}

	/** Looks up a field in a JSON object by name, ignoring case as Go does. */
	private static @Nullable JsonElement member(JsonObject object, String name) {
		return object.entrySet()
			.stream()
			.filter((entry) -> entry.getKey().equalsIgnoreCase(name))
			.map(Map.Entry::getValue)
			.findFirst()
			.orElse(null);
	}

	/**
	 * Converts the metadata. Go programs can store any JSON there, so anything but an
	 * object is ignored.
	 */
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
