package dev.kvserver.spring.cache.internal.entry;

import com.google.protobuf.ByteString;
import dev.kvserver.client.value.KvCodec;
import org.jspecify.annotations.Nullable;

/**
 * The form in which a cache that returns copies keeps a non-null value. Only
 * {@code CoherentCache} converts between values and this form.
 */
public record EncodedValue(KvCodec<Object> codec, ByteString bytes) {

	/** Converts a cached object to the value that is returned to the caller. */
	public static @Nullable Object decode(@Nullable Object kept) {
		return (kept instanceof EncodedValue encoded) ? encoded.codec.decode(encoded.bytes) : kept;
	}

	/** Returns the encoded size, or 0 for a value that is not encoded. */
	public static int sizeBytes(@Nullable Object kept) {
		return (kept instanceof EncodedValue encoded) ? encoded.bytes.size() : 0;
	}

}
