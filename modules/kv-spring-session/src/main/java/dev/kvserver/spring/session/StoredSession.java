package dev.kvserver.spring.session;

import java.time.Instant;

/**
 * A version of a session in the store.
 *
 * @param content the value of its key, with any later access that its lease tells
 * @param writtenAccess the access time in the value
 * @param createRevision the revision that created the key
 * @param modRevision the revision that wrote this version
 * @param lease the lease of its keys, 0 if it never expires
 * @param bytes the size of its value
 */
record StoredSession(SessionRecord content, Instant writtenAccess, long createRevision, long modRevision, long lease,
		int bytes) {

	/** Whether the next version needs no other value, but only a later lease. */
	boolean hasValueFor(SessionRecord next) {
		return next.isAccessOf(this.content) && next.standing() == this.content.standing()
				&& SessionRecord.mayLag(this.writtenAccess, next.accessed());
	}

}
