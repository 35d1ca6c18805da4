package dev.kvserver.spring.cache;

import com.google.protobuf.ByteString;
import dev.kvserver.client.value.KvCodec;
import org.jspecify.annotations.Nullable;

/**
 * What a cache that hands out copies keeps instead of a value other than {@code null}.
 * Only {@link CoherentCache} converts between the two.
 */
record EncodedValue(KvCodec<Object> codec, ByteString bytes) {

	/** Returns what a caller gets for an object that a cache keeps. */
	static @Nullable Object decode(@Nullable Object kept) {
		return (kept instanceof EncodedValue encoded) ? encoded.codec.decode(encoded.bytes) : kept;
	}

	/** Returns 0 for a value that is kept as it is. */
	static int sizeBytes(@Nullable Object kept) {
		return (kept instanceof EncodedValue encoded) ? encoded.bytes.size() : 0;
	}

}
