package dev.kvserver.spring.boot.internal.codec;

import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectOutputStream;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.serializer.DefaultDeserializer;

import dev.kvserver.client.value.KvCodec;

/**
 * A codec that uses Java serialization. Deserialization can run the code of any class, so
 * this codec must only decode authenticated bytes. Encoding and decoding both fail with
 * an {@link IllegalArgumentException}. Thread-safe.
 */
public final class KvSerialization implements KvCodec<Object> {

	private final DefaultDeserializer deserializer;

	/** Without a class loader, the default of Java's serialization is used. */
	public KvSerialization(@Nullable ClassLoader classLoader) {
		this.deserializer = new DefaultDeserializer(classLoader);
	}

	@Override
	public ByteString encode(Object value) {
		ByteString.Output output = ByteString.newOutput();
		try (ObjectOutputStream out = new ObjectOutputStream(output)) {
			out.writeObject(value);
		}
		catch (IOException ex) {
			String reason = (ex instanceof NotSerializableException)
					? "Make " + ex.getMessage() + " Serializable, or use another codec" : ex.toString();
			throw new IllegalArgumentException("A " + value.getClass().getName() + " cannot be stored. " + reason, ex);
		}
		catch (StackOverflowError ex) {
			throw new IllegalArgumentException("The value is nested too deeply", ex);
		}
		return output.toByteString();
	}

	@Override
	public Object decode(ByteString bytes) {
		try {
			return this.deserializer.deserialize(bytes.newInput());
		}
		catch (IOException | StackOverflowError ex) {
			throw new IllegalArgumentException(NestedExceptionUtils.getMostSpecificCause(ex).toString(), ex);
		}
	}

}
