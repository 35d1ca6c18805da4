package dev.kvserver.spring.session;

/**
 * A version of a session in the store.
 *
 * @param content the value of its key
 * @param createRevision the revision that created the key
 * @param modRevision the revision that wrote this version
 * @param lease the lease of its keys, 0 if it never expires
 * @param bytes the size of its value
 */
record StoredSession(SessionRecord content, long createRevision, long modRevision, long lease, int bytes) {

}
