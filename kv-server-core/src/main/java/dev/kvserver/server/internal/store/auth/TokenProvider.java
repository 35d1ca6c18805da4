package dev.kvserver.server.internal.store.auth;

import java.util.List;
import java.util.function.LongSupplier;

import dev.kvserver.server.options.AuthOptions;
import org.jspecify.annotations.Nullable;

/**
 * Issues the tokens that clients send instead of a password, and verifies them.
 */
public sealed interface TokenProvider permits SimpleTokens, JwtTokens {

	/**
	 * Creates the configured provider. Blocks, since it may have to read key files.
	 * @param options the options
	 * @param maxBytes the memory for tokens that are stored
	 * @param epochSeconds the wall clock for JSON Web Tokens, which the apply thread
	 * never reads
	 * @return the provider
	 * @throws IllegalArgumentException if an option of {@code jwt} is invalid or a key
	 * file cannot be read
	 */
	static TokenProvider of(AuthOptions options, long maxBytes, LongSupplier epochSeconds) {
		if (options.token().equals("simple")) {
			return new SimpleTokens((int) options.tokenTimeToLive().toSeconds(),
					(int) Math.max(1, maxBytes / SimpleTokens.TOKEN_BYTES));
		}
		List<String> parts = List.of(options.token().split(",", -1));
		return new JwtTokens(JwtOptions.parse(parts.subList(1, parts.size())), epochSeconds);
	}

	/**
	 * Finds the user of a token. Any thread; does not block.
	 * @param token the token of a caller
	 * @param state the current users
	 * @return the user and the auth revision of its identity, or {@code null} if the
	 * token is invalid or expired
	 */
	@Nullable AuthInfo find(String token, AuthState state);

	/**
	 * Registers a login. Apply thread, on every member.
	 * @param user the user
	 * @param random the random part of the token, which is part of the log entry
	 * @param index the index of the log entry
	 * @return the value for {@link #issue}, may be empty
	 */
	String login(String user, String random, long index);

	/**
	 * Creates the token for the client. Any thread but the apply thread; may take a
	 * millisecond.
	 * @param user the user
	 * @param state the users with which the password was checked
	 * @param registered the result of {@link #login}
	 * @return the token
	 * @throws dev.kvserver.api.EtcdException {@code TOKEN_VERIFY_ONLY}
	 */
	String issue(String user, AuthState state, String registered);

	/** Invalidates the stored tokens of a user. Apply thread. */
	void invalidate(String user);

	/** Invalidates all stored tokens. Apply thread. */
	void invalidateAll();

	/**
	 * Removes expired tokens. Called once a second, always by the same thread.
	 */
	void tick();

}
