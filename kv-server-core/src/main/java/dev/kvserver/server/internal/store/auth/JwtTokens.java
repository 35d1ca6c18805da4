package dev.kvserver.server.internal.store.auth;

import java.security.Key;
import java.util.function.LongSupplier;

import dev.kvserver.api.EtcdError;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * JSON Web Tokens that contain the user and the auth revision. The server does not store
 * them: they are valid until they expire, or until users and roles change. Corresponds to
 * etcd's {@code auth/jwt.go}.
 */
public final class JwtTokens implements TokenProvider {

	/** Longer tokens are rejected before the signature is verified. */
	private static final int LENGTH_MAX = 8 << 10;

	private final JwtOptions options;

	private final LongSupplier epochSeconds;

	JwtTokens(JwtOptions options, LongSupplier epochSeconds) {
		this.options = options;
		this.epochSeconds = epochSeconds;
	}

	@Override
	public @Nullable AuthInfo find(String token, long revision) {
		if (token.length() > LENGTH_MAX) {
			return null;
		}
		try {
			JwtClaims claims = JwtClaims.parse(this.options.algorithm().verify(this.options.keys().verifying(), token));
			return isCurrent(claims) ? caller(claims) : null;
		}
		catch (JoseException | InvalidJwtException | MalformedClaimException | RuntimeException ex) {
			// Clients can send anything, so this is not logged. jose4j throws unchecked
			// exceptions for headers of the wrong type.
			return null;
		}
	}

	private boolean isCurrent(JwtClaims claims) throws MalformedClaimException {
		NumericDate now = NumericDate.fromSeconds(this.epochSeconds.getAsLong());
		NumericDate expires = claims.getExpirationTime();
		NumericDate starts = claims.getNotBefore();
		return (expires == null || now.isBefore(expires)) && (starts == null || now.isOnOrAfter(starts));
	}

	private static @Nullable AuthInfo caller(JwtClaims claims) {
		if (claims.getClaimValue("username") instanceof String user
				&& claims.getClaimValue("revision") instanceof Number revision) {
			return new AuthInfo(user, (long) revision.doubleValue());
		}
		return null;
	}

	@Override
	public String login(String user, String random, long index) {
		return "";
	}

	@Override
	public String issue(String user, long revision, String registered) {
		Key key = this.options.keys().signing();
		if (key == null) {
			throw EtcdError.TOKEN_VERIFY_ONLY.exception();
		}
		JwtClaims claims = new JwtClaims();
		claims
			.setExpirationTime(NumericDate.fromSeconds(this.epochSeconds.getAsLong() + this.options.ttl().toSeconds()));
		claims.setClaim("revision", revision);
		claims.setClaim("username", user);
		try {
			return this.options.algorithm().sign(key, claims.toJson());
		}
		catch (JoseException ex) {
			throw new IllegalStateException("A token cannot be signed", ex);
		}
	}

	@Override
	public void invalidate(String user) {
		// The change of the user makes the revision in its tokens outdated.
	}

	@Override
	public void invalidateAll() {
		// Disabling auth makes the revision in all tokens outdated.
	}

	@Override
	public void tick() {
		// Tokens contain their expiration time.
	}

}
