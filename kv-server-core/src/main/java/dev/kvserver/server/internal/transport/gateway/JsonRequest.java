package dev.kvserver.server.internal.transport.gateway;

import java.io.IOException;
import java.io.StringReader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.support.proto.ExtensionFields;
import dev.kvserver.server.internal.support.proto.NestingLimit;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Parses requests in JSON. {@link JsonFormat} also accepts input that etcd rejects, for
 * example a number as a key, so each request is checked before it is parsed. Like etcd,
 * the gateway ignores our {@link ExtensionFields}.
 */
final class JsonRequest {

	/** The error for a body that does not start with a complete object. */
	static final Status NO_OBJECT = Status.INVALID_ARGUMENT.withDescription("the request is not a JSON object");

	private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

	private static final TypeAdapter<JsonElement> ANY = new Gson().getAdapter(JsonElement.class);

	/** Numbers of any type. The length is limited, since parsing long ones is slow. */
	private static final Pattern NUMBER = Pattern
		.compile("-?(0|[1-9][0-9]{0,99})(\\.[0-9]{1,99})?([eE][+-]?[0-9]{1,9})?");

	private final JsonReader json;

	private boolean hasExtensions;

	/** The number of messages that are open. */
	private int levels;

	private JsonRequest(String text) {
		this.json = new JsonReader(new StringReader(text));
		this.json.setStrictness(Strictness.STRICT);
	}

	/**
	 * Parses a request.
	 * @param json the text
	 * @param prototype an empty request
	 * @return the request
	 * @throws StatusRuntimeException if it is invalid
	 */
	static Message read(ByteString json, Message prototype) {
		String text = json.toStringUtf8();
		JsonRequest request = new JsonRequest(text);
		try {
			require(json.isValidUtf8());
			request.check(prototype.getDescriptorForType());
			if (request.hasExtensions) {
				JsonElement tree = ANY.fromJson(text);
				removeExtensions(tree, prototype.getDescriptorForType());
				text = tree.toString();
			}
			Message.Builder builder = prototype.newBuilderForType();
			PARSER.merge(text, builder);
			return builder.build();
		}
		catch (InvalidProtocolBufferException ex) {
			throw refused(": " + ex.getMessage());
		}
		catch (IOException | IllegalArgumentException | IllegalStateException ex) {
			throw refused(" at " + request.json.getPath());
		}
	}

	/**
	 * Removes the extension fields from a value, which is a message, a list of messages,
	 * or JSON's null.
	 */
	private static void removeExtensions(JsonElement value, Descriptor type) {
		if (value.isJsonArray()) {
			value.getAsJsonArray().forEach((element) -> removeExtensions(element, type));
		}
		else if (value instanceof JsonObject message) {
			for (String name : List.copyOf(message.keySet())) {
				FieldDescriptor field = field(type, name);
				if (field != null && ExtensionFields.contains(field)) {
					message.remove(name);
				}
				else if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE) {
					removeExtensions(message.get(name), field.getMessageType());
				}
			}
		}
	}

	private static StatusRuntimeException refused(String why) {
		return Status.INVALID_ARGUMENT.withDescription("invalid request" + why).asRuntimeException();
	}

	private static void require(boolean valid) {
		if (!valid) {
			throw new IllegalArgumentException();
		}
	}

	/** Rejects unpaired surrogates, which JSON escapes can produce. */
	private static void requireText(String text) {
		require(UTF_8.newEncoder().canEncode(text));
	}

	private void check(Descriptor type) throws IOException {
		if (this.levels++ > NestingLimit.MAX_LEVELS) {
			throw EtcdError.NESTED_TOO_DEEP.status().asRuntimeException();
		}
		Set<FieldDescriptor> seen = new HashSet<>();
		this.json.beginObject();
		while (this.json.hasNext()) {
			FieldDescriptor field = field(type, this.json.nextName());
			if (field != null && ExtensionFields.contains(field)) {
				this.hasExtensions = true;
				field = null;
			}
			require(field == null || seen.add(field));
			if (field == null || this.json.peek() == JsonToken.NULL) {
				requireText(ANY.read(this.json).toString());
			}
			else if (field.isRepeated()) {
				this.json.beginArray();
				while (this.json.hasNext()) {
					check(field);
				}
				this.json.endArray();
			}
			else {
				check(field);
			}
		}
		this.json.endObject();
		this.levels--;
	}

	private static @Nullable FieldDescriptor field(Descriptor type, String name) {
		for (FieldDescriptor field : type.getFields()) {
			if (field.getJsonName().equals(name)) {
				return field;
			}
		}
		return type.findFieldByName(name);
	}

	/** Checks a value of a field, or one element of a repeated field. */
	private void check(FieldDescriptor field) throws IOException {
		JsonToken token = this.json.peek();
		switch (field.getType()) {
			case MESSAGE -> check(field.getMessageType());
			case BOOL -> {
				require(token == JsonToken.BOOLEAN);
				this.json.skipValue();
			}
			case BYTES -> {
				require(token == JsonToken.STRING);
				this.json.skipValue();
			}
			case STRING -> {
				require(token == JsonToken.STRING);
				requireText(this.json.nextString());
			}
			case ENUM -> {
				if (token == JsonToken.STRING) {
					requireText(this.json.nextString());
				}
				else {
					int unused = this.json.nextInt();
				}
			}
			default -> require(NUMBER.matcher(this.json.nextString()).matches());
		}
	}

}
