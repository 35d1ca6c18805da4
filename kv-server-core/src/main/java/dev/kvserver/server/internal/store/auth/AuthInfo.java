package dev.kvserver.server.internal.store.auth;

import dev.kvserver.proto.etcdserverpb.RequestHeader;

/**
 * The identity of a caller, and the auth revision at which it was established.
 *
 * @param user the user name; empty for an anonymous caller, and for a certificate without
 * a common name
 * @param revision the auth revision at which the identity was established, unsigned; 0
 * for an anonymous caller
 */
public record AuthInfo(String user, long revision) {

	/** A caller without credentials. */
	public static final AuthInfo ANONYMOUS = new AuthInfo("", 0);

	/**
	 * The application that embeds the server. It acts as the user {@code root}, at a
	 * revision that is higher than any store's auth revision, and thus never outdated.
	 */
	public static final AuthInfo EMBEDDER = new AuthInfo(AuthState.ROOT, -1);

	/**
	 * Whether the caller has no credentials. A certificate without a common name counts
	 * as credentials; as in etcd, its user has an empty name and no permissions.
	 */
	public boolean isAnonymous() {
		return this.revision == 0;
	}

	/** Returns the header that identifies this caller in a log entry. */
	public RequestHeader header() {
		return RequestHeader.newBuilder().setUsername(this.user).setAuthRevision(this.revision).build();
	}

}
