package dev.kvserver.spring.cache;

import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * How a cache keeps its entries.
 *
 * @param namePrefix precedes the name of the cache in the store
 * @param codec encodes the values; {@code null} if they are kept as they are
 * @param allowsNull whether {@code null} can be cached
 */
record CacheFormat(String namePrefix, @Nullable KvCodec<Object> codec, boolean allowsNull) {

	/** Returns a format with Java's serialization. */
	static CacheFormat serializing(String namePrefix, boolean allowsNull) {
		return new CacheFormat(namePrefix, new KvSerialization(ClassUtils.getDefaultClassLoader()), allowsNull);
	}

	CacheFormat withCodec(@Nullable KvCodec<Object> other) {
		return new CacheFormat(this.namePrefix, other, this.allowsNull);
	}

	/**
	 * Converts a value to the form in which it is cached. Propagates codec exceptions.
	 */
	@Nullable Object encode(@Nullable Object value) {
		if (value == null && !this.allowsNull) {
			throw new IllegalArgumentException("The settings for Redis do not allow null in this cache. "
					+ "Add unless = \"#result == null\" to the annotation");
		}
		return (value != null && this.codec != null) ? new EncodedValue(this.codec, this.codec.encode(value)) : value;
	}

}
