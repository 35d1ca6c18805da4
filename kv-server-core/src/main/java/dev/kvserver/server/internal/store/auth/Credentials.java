package dev.kvserver.server.internal.store.auth;

import org.jspecify.annotations.Nullable;

/**
 * The credentials of a caller. They are resolved to a user for each request of a stream,
 * since a token can expire and a user can be deleted while the stream is open.
 */
public final class Credentials {

	/** No credentials. */
	public static final Credentials NONE = new Credentials(null, null, false);

	/** The credentials of the embedding application, which has all permissions. */
	public static final Credentials EMBEDDER = new Credentials(null, null, true);

	private final @Nullable String token;

	private final @Nullable String commonName;

	private final boolean embedder;

	private Credentials(@Nullable String token, @Nullable String commonName, boolean embedder) {
		this.token = token;
		this.commonName = commonName;
		this.embedder = embedder;
	}

	/**
	 * Credentials of a remote caller.
	 * @param token the token without any prefix, or {@code null}
	 * @param commonName the common name of a verified client certificate, or {@code null}
	 * if there is none or the call came through the JSON gateway, which ignores
	 * certificates, as in etcd
	 * @return the credentials
	 */
	public static Credentials of(@Nullable String token, @Nullable String commonName) {
		return (token == null && commonName == null) ? NONE : new Credentials(token, commonName, false);
	}

	public @Nullable String token() {
		return this.token;
	}

	public @Nullable String commonName() {
		return this.commonName;
	}

	/** Whether the caller is the application that embeds the server. */
	public boolean isEmbedded() {
		return this.embedder;
	}

	/** Names the kind of credentials, never the token itself. */
	@Override
	public String toString() {
		if (this.embedder) {
			return "embedder";
		}
		if (this.token != null) {
			return "token";
		}
		return (this.commonName != null) ? "certificate" : "none";
	}

}
