package dev.kvserver.spring.session;

import dev.kvserver.api.KvEntry;
import org.jspecify.annotations.Nullable;

/**
 * A version of a session in the store.
 *
 * @param content the value of its key
 * @param createRevision the revision that created the key
 * @param modRevision the revision that wrote this version
 * @param lease the lease of its keys, 0 if it never expires
 */
record StoredSession(SessionRecord content, long createRevision, long modRevision, long lease) {

	/** Returns {@code null} if there is no entry, or its value is not a session. */
	static @Nullable StoredSession of(@Nullable KvEntry entry) {
		if (entry == null) {
			return null;
		}
		SessionRecord content = SessionRecord.decode(entry.value());
		return (content != null)
				? new StoredSession(content, entry.createRevision(), entry.modRevision(), entry.lease()) : null;
	}

}
