package dev.kvserver.spring.cache.internal.local;

import dev.kvserver.spring.cache.internal.entry.EntryId;
import org.jspecify.annotations.Nullable;

/**
 * A cache change, which instances announce to each other as text, such as
 * {@code evict books Long:42}. A new format must use a different first word; this release
 * empties all local copies when it sees an unknown word.
 *
 * @param eviction whether the entry was evicted, rather than set
 * @param cache the name of the cache, without spaces and slashes
 * @param id the entry or entries
 */
public record CacheChange(boolean eviction, String cache, EntryId id) {

	/** Returns {@code null} if this is not the text of a change. */
	public static @Nullable CacheChange parse(String text) {
		String[] parts = text.strip().split(" ", 3);
		if (parts.length != 3 || !(parts[0].equals("put") || parts[0].equals("evict"))) {
			return null;
		}
		EntryId id = parts[2].startsWith(EntryId.ALL_LOCAL.text()) ? EntryId.ALL_LOCAL : EntryId.of(parts[2]);
		return new CacheChange(parts[0].equals("evict"), parts[1], id);
	}

	/**
	 * Returns the announcement. For a local key, it includes the sender, so that the
	 * sender can keep its other entries with local keys.
	 */
	public String text(String sender) {
		return (this.eviction ? "evict " : "put ") + this.cache + " " + this.id + (this.id.isLocal() ? sender : "");
	}

}
