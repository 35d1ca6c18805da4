package dev.kvserver.server.internal.store.auth;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ConcurrentHashMap;

import com.google.common.hash.Hashing;
import org.jspecify.annotations.Nullable;

/**
 * etcd's simple tokens: sixteen random letters, a dot, and the log index of the login.
 * They are only kept in memory, and expire when they are not used for some time.
 * <p>
 * Only a digest of each token is stored, so the time of a comparison does not reveal how
 * much of a guess is correct, and a heap dump contains no tokens.
 * <p>
 * Time is counted in ticks, so that the apply thread does not have to read a clock. The
 * number of tokens is limited: if there are too many, the oldest becomes invalid and its
 * user has to log in again. Corresponds to etcd's {@code auth/simple_token.go}.
 */
public final class SimpleTokens implements TokenProvider {

	/** The memory of a token, with its entries in the map and in the queue. */
	static final int TOKEN_BYTES = 160;

	private final ConcurrentHashMap<Digest, Token> tokens = new ConcurrentHashMap<>();

	/**
	 * The tokens in the order of their logins, some of them invalid by now. Used by the
	 * apply thread only.
	 */
	private final Deque<Digest> order = new ArrayDeque<>();

	private final int ttlTicks;

	private final int maxTokens;

	private volatile int now;

	/**
	 * Creates a provider without tokens.
	 * @param ttlTicks the number of seconds after which an unused token expires, at least
	 * 1
	 * @param maxTokens the number of tokens that can be valid, above 0
	 */
	public SimpleTokens(int ttlTicks, int maxTokens) {
		this.ttlTicks = ttlTicks;
		this.maxTokens = maxTokens;
	}

	/**
	 * Returns the log index that is part of a token.
	 * @param token the token of a caller
	 * @return the index, or 0 if it is not a simple token
	 */
	public static long index(String token) {
		try {
			return Long.parseLong(token.substring(token.lastIndexOf('.') + 1));
		}
		catch (NumberFormatException ex) {
			return 0;
		}
	}

	@Override
	public @Nullable AuthInfo find(String token, AuthState state) {
		Token found = this.tokens.get(Digest.of(token));
		if (found == null) {
			return null;
		}
		found.usedAt = this.now;
		return new AuthInfo(found.user, state.revision());
	}

	@Override
	public String login(String user, String random, long index) {
		String token = random + "." + Long.toUnsignedString(index);
		Digest digest = Digest.of(token);
		while (this.tokens.size() >= this.maxTokens) {
			this.tokens.remove(this.order.remove());
		}
		if (this.order.size() >= 2 * this.maxTokens) {
			this.order.removeIf((old) -> !this.tokens.containsKey(old));
		}
		this.order.add(digest);
		this.tokens.put(digest, new Token(user, this.now));
		return token;
	}

	@Override
	public String issue(String user, AuthState state, String registered) {
		return registered;
	}

	@Override
	public void invalidate(String user) {
		this.tokens.values().removeIf((token) -> token.user.equals(user));
	}

	@Override
	public void invalidateAll() {
		this.tokens.clear();
		this.order.clear();
	}

	@Override
	public void tick() {
		int next = this.now + 1;
		this.now = next;
		this.tokens.values().removeIf((token) -> next - token.usedAt > this.ttlTicks);
	}

	/** How many tokens are valid. */
	int count() {
		return this.tokens.size();
	}

	private static final class Token {

		private final String user;

		private volatile int usedAt;

		Token(String user, int usedAt) {
			this.user = user;
			this.usedAt = usedAt;
		}

	}

	/** The first half of a SHA-256 digest. */
	private record Digest(long high, long low) {

		static Digest of(String token) {
			ByteBuffer sum = ByteBuffer.wrap(Hashing.sha256().hashString(token, StandardCharsets.UTF_8).asBytes());
			return new Digest(sum.getLong(), sum.getLong());
		}

	}

}
