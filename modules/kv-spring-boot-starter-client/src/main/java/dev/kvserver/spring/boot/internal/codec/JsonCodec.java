package dev.kvserver.spring.boot.internal.codec;

import java.lang.reflect.Type;

import com.google.protobuf.ByteString;
import dev.kvserver.client.value.KvCodec;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Values as JSON, by Jackson. Thread-safe.
 *
 * @param <T> the type of the values
 */
public final class JsonCodec<T> implements KvCodec<T> {

	private final ObjectReader reader;

	private final ObjectWriter writer;

	/**
	 * Creates a codec.
	 * @param mapper the mapper
	 * @param type the type of the values
	 */
	public JsonCodec(JsonMapper mapper, Type type) {
		JavaType resolved = mapper.constructType(type);
		this.reader = mapper.readerFor(resolved);
		// Only the declared type says that elements need the names of their subtypes.
		// Other values are written by their own class, so that no property is dropped.
		this.writer = (resolved.isContainerType() || resolved.hasGenericTypes()) ? mapper.writerFor(resolved)
				: mapper.writer();
	}

	@Override
	public ByteString encode(T value) {
		return ByteString.copyFrom(this.writer.writeValueAsBytes(value));
	}

	@Override
	public T decode(ByteString bytes) {
		return this.reader.readValue(bytes.toByteArray());
	}

}
