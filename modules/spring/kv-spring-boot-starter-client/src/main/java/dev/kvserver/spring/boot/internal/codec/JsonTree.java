package dev.kvserver.spring.boot.internal.codec;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonPointer;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.util.RawValue;

/**
 * JSON as maps, lists, strings and raw values. Unlike Jackson's trees, it keeps the text
 * of each number, and the class from which each object was written.
 */
final class JsonTree {

	static final Object NULL = new RawValue("null");

	private JsonTree() {
	}

	/** Returns the JSON of a value, with the classes of its objects. */
	static Object of(Object value, ObjectWriter writer) {
		ByteArrayOutputStream json = new ByteArrayOutputStream();
		Map<JsonPointer, Class<?>> classes = new HashMap<>();
		try (JsonGenerator generator = new ClassRecorder(writer.createGenerator(json), classes)) {
			writer.writeValue(generator, value);
		}
		return parse(json.toByteArray(), classes);
	}

	/**
	 * Returns the class from which an object was written: {@code Map} for any map, and
	 * {@code Object} if it is not known.
	 */
	static Class<?> classOf(Map<?, ?> object) {
		return (object instanceof JsonObject written) ? written.type : Object.class;
	}

	static ByteString write(Object json) {
		return ByteString.copyFrom(JsonMapper.shared().writeValueAsBytes(json));
	}

	static Object parse(ByteString json) {
		return parse(json.toByteArray(), Map.of());
	}

	private static Object parse(byte[] json, Map<JsonPointer, Class<?>> classes) {
		try (JsonParser parser = JsonMapper.shared().createParser(json)) {
			parser.nextToken();
			return parse(parser, classes);
		}
	}

	private static Object parse(JsonParser parser, Map<JsonPointer, Class<?>> classes) {
		if (parser.isExpectedStartObjectToken()) {
			JsonPointer path = parser.streamReadContext().getParent().pathAsPointer();
			Map<String, Object> object = new JsonObject(classes.getOrDefault(path, Object.class));
			for (String name = parser.nextName(); name != null; name = parser.nextName()) {
				parser.nextToken();
				object.put(name, parse(parser, classes));
			}
			return object;
		}
		if (parser.isExpectedStartArrayToken()) {
			List<Object> list = new ArrayList<>();
			while (parser.nextToken() != JsonToken.END_ARRAY) {
				list.add(parse(parser, classes));
			}
			return list;
		}
		return parser.hasToken(JsonToken.VALUE_STRING) ? parser.getString() : new RawValue(parser.getString());
	}

	/** The class and the order of the properties only show in the text. */
	@SuppressWarnings("serial")
	private static final class JsonObject extends LinkedHashMap<String, Object> {

		private final Class<?> type;

		JsonObject(Class<?> type) {
			this.type = type;
		}

		@Override
		public String toString() {
			return this.type.getName() + super.toString();
		}

	}

	private static final class ClassRecorder extends JsonGeneratorDelegate {

		private final Map<JsonPointer, Class<?>> classes;

		ClassRecorder(JsonGenerator target, Map<JsonPointer, Class<?>> classes) {
			super(target, false);
			this.classes = classes;
		}

		@Override
		public JsonGenerator writeStartObject(@Nullable Object value) {
			super.writeStartObject(value);
			if (value != null) {
				Class<?> type = (value instanceof Map) ? Map.class : value.getClass();
				boolean standsIn = type.isAnonymousClass() || ValueCheck.isProxy(type);
				this.classes.put(streamWriteContext().getParent().pathAsPointer(),
						standsIn ? type.getSuperclass() : type);
			}
			return this;
		}

		@Override
		public JsonGenerator writeStartObject(@Nullable Object value, int size) {
			return writeStartObject(value);
		}

	}

}
