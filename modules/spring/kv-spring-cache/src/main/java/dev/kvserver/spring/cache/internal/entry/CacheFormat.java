package dev.kvserver.spring.cache.internal.entry;

import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.boot.internal.codec.KvSerialization;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * How a cache keeps its entries.
 *
 * @param namePrefix precedes the name of the cache in the store
 * @param codec encodes the values that are copied
 * @param copiesAll whether all values are copied, and not only those with credentials
 * @param allowsNull whether {@code null} can be cached
 */
public record CacheFormat(String namePrefix, KvCodec<Object> codec, boolean copiesAll, boolean allowsNull) {

	/** Returns a format with Java's serialization. */
	public static CacheFormat serializing(String namePrefix, boolean allowsNull) {
		return new CacheFormat(namePrefix, new KvSerialization(ClassUtils.getDefaultClassLoader()), true, allowsNull);
	}

	public CacheFormat with(KvCodec<Object> otherCodec, boolean copies) {
		return new CacheFormat(this.namePrefix, otherCodec, copies, this.allowsNull);
	}

	/**
	 * Converts a value to the form in which it is cached. Propagates codec exceptions.
	 */
	public @Nullable Object encode(@Nullable Object value) {
		if (value == null && !this.allowsNull) {
			throw new IllegalArgumentException("The settings for Redis do not allow null in this cache. "
					+ "Add unless = \"#result == null\" to the annotation");
		}
		if (value == null || !(this.copiesAll || ErasablePasswords.areIn(value))) {
			return value;
		}
		try {
			KvCodec<Object> copier = this.copiesAll ? this.codec : ErasablePasswords.codecFor(value, this.codec);
			return new EncodedValue(copier, copier.encode(value));
		}
		catch (IllegalArgumentException ex) {
			if (this.copiesAll) {
				throw ex;
			}
			throw new IllegalArgumentException("A cache copies each value with a CredentialsContainer, since Spring "
					+ "Security erases its password. Use a collection that can be serialized, such as an ArrayList. "
					+ ex.getMessage(), ex);
		}
	}

}
