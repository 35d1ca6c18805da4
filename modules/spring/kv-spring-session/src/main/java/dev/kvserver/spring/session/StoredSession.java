package dev.kvserver.spring.session;

/**
 * A version of a session in the store.
 *
 * @param content the values of both of its keys
 * @param accessRevision the revision that wrote its access key
 * @param data the state of its data key
 */
record StoredSession(SessionRecord content, long accessRevision, Data data) {

	/**
	 * The state of a data key.
	 *
	 * @param createRevision the revision that created it
	 * @param modRevision the revision that wrote its value
	 * @param lease the lease of all keys of the session, 0 if it never expires
	 * @param bytes the size of its value
	 * @param digest the digest of its value
	 * @param currentSecret whether the value can be decrypted without any of the previous
	 * secrets
	 */
	record Data(long createRevision, long modRevision, long lease, int bytes, long digest, boolean currentSecret) {
	}

}
