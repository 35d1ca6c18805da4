package dev.kvserver.client.value;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Some keys of a {@link KvValues}, as of one revision.
 *
 * @param <T> the type of the values
 * @param entries in the order of the keys
 * @param next the token for the next page, which is safe in URLs; {@code null} if this is
 * the last one
 */
public record KvPage<T>(List<KvTypedEntry<T>> entries, @Nullable String next) {

	/**
	 * Copies the list.
	 */
	public KvPage {
		entries = List.copyOf(entries);
	}

	/**
	 * Decodes all values.
	 * @return the values in the order of their keys
	 * @throws KvDecodeException if one cannot be decoded
	 */
	public List<T> values() {
		return this.entries.stream().map(KvTypedEntry::value).toList();
	}

}
