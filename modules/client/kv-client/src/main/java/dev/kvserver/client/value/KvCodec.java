package dev.kvserver.client.value;

import java.util.function.Function;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;

/**
 * Converts values to the bytes that are stored, and back. Implementations are
 * thread-safe, and never take or return {@code null}.
 *
 * @param <T> the type of the values
 */
public interface KvCodec<T> {

	/**
	 * Encodes a value.
	 * @param value the value
	 * @return its bytes
	 * @throws IllegalArgumentException if the codec cannot store it
	 */
	ByteString encode(T value);

	/**
	 * Decodes a value. Any client may have written the bytes.
	 * @param bytes the stored bytes, possibly empty
	 * @return the value
	 * @throws RuntimeException if the bytes are invalid; callers receive a
	 * {@link KvDecodeException} with that cause, unless its text could forge a line in a
	 * log
	 */
	T decode(ByteString bytes);

	/**
	 * Returns the encoder for the result of an update. A codec overrides this to keep the
	 * stored parts that {@link #decode} skips, such as those of a newer version.
	 * @param stored the bytes of the value that is being updated
	 * @param current their decoded value, which the update may modify after this call
	 * @return encodes the new value; by default, it calls {@link #encode}
	 */
	default Function<T, ByteString> encoderForUpdate(ByteString stored, T current) {
		return this::encode;
	}

	/**
	 * Decodes the value of a key.
	 * @param entry the entry as it is stored
	 * @return the value
	 * @throws KvDecodeException if the bytes are invalid
	 */
	default T decodeValueOf(KvEntry entry) {
		T value;
		try {
			value = decode(entry.value());
		}
		catch (RuntimeException ex) {
			throw new KvDecodeException(entry, ex);
		}
		if (value == null) {
			throw new KvDecodeException(entry, new IllegalArgumentException("The value is null"));
		}
		return value;
	}

	/**
	 * Creates a codec from two functions.
	 * @param <T> the type of the values
	 * @param encoder implements {@link #encode}
	 * @param decoder implements {@link #decode}
	 * @return the codec
	 */
	static <T> KvCodec<T> of(Function<? super T, ByteString> encoder, Function<ByteString, ? extends T> decoder) {
		return new KvCodec<>() {

			@Override
			public ByteString encode(T value) {
				return encoder.apply(value);
			}

			@Override
			public T decode(ByteString bytes) {
				return decoder.apply(bytes);
			}

		};
	}

	/**
	 * Text as UTF-8, without quotes. Bytes that are not valid UTF-8 cannot be decoded,
	 * and an unpaired surrogate cannot be encoded.
	 * @return the codec
	 */
	static KvCodec<String> text() {
		return of((text) -> {
			ByteString bytes = ByteString.copyFromUtf8(text);
			if (!bytes.toStringUtf8().equals(text)) {
				throw new IllegalArgumentException("The text has half of a surrogate pair, which UTF-8 cannot store");
			}
			return bytes;
		}, (bytes) -> {
			if (!bytes.isValidUtf8()) {
				throw new IllegalArgumentException("The bytes are not UTF-8");
			}
			return bytes.toStringUtf8();
		});
	}

	/**
	 * The bytes as they are.
	 * @return the codec
	 */
	static KvCodec<ByteString> bytes() {
		return of(Function.identity(), Function.identity());
	}

}
