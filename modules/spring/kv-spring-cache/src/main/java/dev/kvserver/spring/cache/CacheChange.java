package dev.kvserver.spring.cache;

import org.jspecify.annotations.Nullable;

/**
 * A change of a cache, as the instances tell each other: {@code evict books Long:42}.
 * Another format needs another first word, for which this release empties all copies.
 *
 * @param eviction whether the entry was evicted, rather than set
 * @param cache the name of the cache, without spaces and slashes
 * @param id the entry or entries
 */
record CacheChange(boolean eviction, String cache, EntryId id) {

	/** Returns {@code null} if this is not the text of a change. */
	static @Nullable CacheChange parse(String text) {
		String[] parts = text.strip().split(" ", 3);
		if (parts.length != 3 || !(parts[0].equals("put") || parts[0].equals("evict"))) {
			return null;
		}
		EntryId id = parts[2].startsWith(EntryId.ALL_LOCAL.text()) ? EntryId.ALL_LOCAL : EntryId.of(parts[2]);
		return new CacheChange(parts[0].equals("evict"), parts[1], id);
	}

	/**
	 * The change of a local key names its sender, which need not remove other entries.
	 */
	String text(String sender) {
		return (this.eviction ? "evict " : "put ") + this.cache + " " + this.id + (this.id.isLocal() ? sender : "");
	}

}
