package dev.kvserver.spring.cache;

import org.jspecify.annotations.Nullable;

/**
 * A change of a cache, as the instances tell each other: {@code evict books Long:42}.
 *
 * @param eviction whether the entry was evicted, rather than set
 * @param cache the name of the cache, without spaces and slashes
 * @param id the text of the key, or {@link #ALL}
 */
record CacheChange(boolean eviction, String cache, String id) {

	/** The id that stands for all entries. No key has this text. */
	static final String ALL = "*";

	/** Returns {@code null} if this is not the text of a change. */
	static @Nullable CacheChange parse(String text) {
		String[] parts = text.split(" ", 3);
		return (parts.length == 3) ? new CacheChange(!parts[0].equals("put"), parts[1], parts[2]) : null;
	}

	String text() {
		return (this.eviction ? "evict " : "put ") + this.cache + " " + this.id;
	}

}
