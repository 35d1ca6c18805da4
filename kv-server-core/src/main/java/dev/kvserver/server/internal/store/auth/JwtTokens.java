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
 * them. Corresponds to etcd's {@code auth/jwt.go}.
 * <p>
 * In etcd, any change of users or roles ends every token's access to keys, so adding one
 * user disturbs the clients of all others. Yet the token can still manage users, so a
 * stolen root token can undo a change of root's password. This server adds a claim that
 * ties the token to the password, which etcd ignores. Like a simple token, such a token
 * has the current permissions of its user until the password changes. A token without the
 * claim follows etcd's rules.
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
			if (caller.revision() >= state.revision() || !claims.hasClaim(PASSWORD_ID)) {
				return caller;
			}
			return passwordId(state.user(user)).equals(claims.getClaimValue(PASSWORD_ID))
					? new AuthInfo(user, state.revision()) : null;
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
		// Tokens are not stored, and stay valid as long as their passwords do.
	}

	@Override
	public void tick() {
		// Tokens contain their expiration time.
	}

}
