package dev.kvserver.client.value;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A page of entries from a {@link KvValues}, as of one revision.
 *
 * @param <T> the type of the values
 */
public interface KvPage<T> {

	/** The entries, in the order of their keys. */
	List<KvTypedEntry<T>> entries();

	/**
	 * The token for the next page, which is safe in URLs; {@code null} if this is the
	 * last page.
	 */
	@Nullable String next();

	/**
	 * Decodes all values.
	 * @return the values in the order of their keys
	 * @throws KvDecodeException if one cannot be decoded
	 */
	default List<T> values() {
		return entries().stream().map(KvTypedEntry::value).toList();
	}

}
