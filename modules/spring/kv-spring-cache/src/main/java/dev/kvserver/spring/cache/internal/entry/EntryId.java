package dev.kvserver.spring.cache.internal.entry;

import java.util.Objects;

import org.jspecify.annotations.Nullable;

/**
 * Identifies an entry of a cache. Most keys have a text that all instances agree on. The
 * others are local: only this instance can tell them apart.
 *
 * @param text the text that identifies the key to other instances
 * @param hash the hash code, which stays the same if a key is mutated
 * @param localKey the key, if it is local
 */
public record EntryId(String text, int hash, @Nullable Object localKey) {

	/** Stands for all entries. No key has this text. */
	public static final EntryId ALL = of("*");

	/** Stands for all entries with local keys. */
	public static final EntryId ALL_LOCAL = of("?");

	public static EntryId of(String text) {
		return new EntryId(text, text.hashCode(), null);
	}

	static EntryId local(Object key) {
		return new EntryId(ALL_LOCAL.text, key.hashCode(), key);
	}

	public boolean isLocal() {
		return this.localKey != null;
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof EntryId id && this.hash == id.hash && this.text.equals(id.text)
				&& Objects.equals(this.localKey, id.localKey);
	}

	@Override
	public int hashCode() {
		return this.hash;
	}

	@Override
	public String toString() {
		return this.text;
	}

}
