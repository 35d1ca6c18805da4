package dev.kvserver.server.internal.store.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Caches whether passwords are correct, so that repeated logins take microseconds instead
 * of a tenth of a second.
 * <p>
 * An entry is a keyed hash of the password and the stored hash, so it no longer matches
 * after the password was changed. Correct and wrong passwords are cached separately, so
 * that guesses do not evict correct ones. Thread-safe.
 */
final class PasswordCache {

	static final int MAX_ENTRIES = 1_000;

	private final HashFunction hmac;

	private final Cache<HashCode, Boolean> correct = newCache();

	private final Cache<HashCode, Boolean> wrong = newCache();

	PasswordCache(byte[] secret) {
		this.hmac = Hashing.hmacSha256(secret);
	}

	/**
	 * Uses a single segment, so that the least recently used entry is evicted.
	 */
	private static Cache<HashCode, Boolean> newCache() {
		return CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(MAX_ENTRIES).build();
	}

	@Nullable Boolean find(ByteString hash, byte[] password) {
		HashCode digest = digest(hash, password);
		Boolean known = this.correct.getIfPresent(digest);
		return (known != null) ? known : this.wrong.getIfPresent(digest);
	}

	void add(ByteString hash, byte[] password, boolean isCorrect) {
		(isCorrect ? this.correct : this.wrong).put(digest(hash, password), isCorrect);
	}

	private HashCode digest(ByteString hash, byte[] password) {
		return this.hmac.newHasher().putBytes(hash.toByteArray()).putByte((byte) 0).putBytes(password).hash();
	}

}
