package dev.kvserver.server.internal.store.auth;

import java.security.Key;
import java.util.function.LongSupplier;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.Hashing;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.authpb.User;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * JSON Web Tokens that contain the user and the auth revision. The server does not store
 * them: they give access to keys until they expire, or until users and roles change.
 * Corresponds to etcd's {@code auth/jwt.go}.
 * <p>
 * Managing users does not require a token with the current auth revision, since each
 * change would otherwise require a new login. In etcd, a stolen root token can therefore
 * undo a change of root's password. This server adds a claim that ties the token to the
 * password. etcd ignores that claim.
 */
public final class JwtTokens implements TokenProvider {

	/** Longer tokens are rejected before the signature is verified. */
	private static final int MAX_LENGTH = 8 << 10;

	private static final String PASSWORD_ID = "kvserver_password_id";

	/** The total length of the tokens whose claims are kept. */
	private static final int MAX_VERIFIED_CHARACTERS = 512 << 10;

	/**
	 * The claims of tokens with a valid signature, which takes most of the time of a
	 * call. Their expiry and revocation are still checked for each call.
	 */
	private final Cache<String, JwtClaims> verified = CacheBuilder.newBuilder()
		.maximumWeight(MAX_VERIFIED_CHARACTERS)
		.<String, JwtClaims>weigher((token, claims) -> token.length())
		.build();

	private final JwtOptions options;

	private final LongSupplier epochSeconds;

	JwtTokens(JwtOptions options, LongSupplier epochSeconds) {
		this.options = options;
		this.epochSeconds = epochSeconds;
	}

	@Override
	public @Nullable AuthInfo find(String token, AuthState state) {
		if (token.length() > MAX_LENGTH) {
			return null;
		}
		try {
			JwtClaims claims = this.verified.getIfPresent(token);
			if (claims == null) {
				claims = JwtClaims.parse(this.options.algorithm().verify(this.options.keys().verifying(), token));
				this.verified.put(token, claims);
			}
			return isCurrent(claims) ? caller(claims, state) : null;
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

	private static @Nullable AuthInfo caller(JwtClaims claims, AuthState state) {
		if (claims.getClaimValue("username") instanceof String user
				&& claims.getClaimValue("revision") instanceof Number revision) {
			AuthInfo caller = new AuthInfo(user, (long) revision.doubleValue());
			// A member whose auth revision is older than the token's may not know the new
			// password yet.
			boolean replaced = caller.revision() < state.revision() && claims.hasClaim(PASSWORD_ID)
					&& !passwordId(state.user(user)).equals(claims.getClaimValue(PASSWORD_ID));
			return replaced ? null : caller;
		}
		return null;
	}

	/**
	 * Returns a hash of the stored password hash. It does not help an attacker to guess
	 * the password, since it also hides the random salt.
	 */
	private static String passwordId(@Nullable User user) {
		return (user != null) ? Hashing.sha256().hashBytes(user.getPassword().toByteArray()).toString() : "";
	}

	@Override
	public String login(String user, String random, long index) {
		return "";
	}

	@Override
	public String issue(String user, AuthState state, String registered) {
		Key key = this.options.keys().signing();
		if (key == null) {
			throw EtcdError.TOKEN_VERIFY_ONLY.exception();
		}
		JwtClaims claims = new JwtClaims();
		claims
			.setExpirationTime(NumericDate.fromSeconds(this.epochSeconds.getAsLong() + this.options.ttl().toSeconds()));
		claims.setClaim("revision", state.revision());
		claims.setClaim("username", user);
		claims.setClaim(PASSWORD_ID, passwordId(state.user(user)));
		try {
			return this.options.algorithm().sign(key, claims.toJson());
		}
		catch (JoseException ex) {
			throw new IllegalStateException("A token cannot be signed", ex);
		}
	}

	@Override
	public void invalidate(String user) {
		// The change of the user makes the password id in its tokens outdated.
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
