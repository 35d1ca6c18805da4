package dev.kvserver.server.internal.store.auth;

import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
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

	static final int ENTRIES_MAX = 1_000;

	private static final String HMAC = "HmacSHA256";

	private final SecretKeySpec key;

	private final Cache<ByteString, Boolean> correct = newCache();

	private final Cache<ByteString, Boolean> wrong = newCache();

	PasswordCache(byte[] secret) {
		this.key = new SecretKeySpec(secret, HMAC);
	}

	/**
	 * One segment, so that the entry that was not used for the longest time is evicted.
	 */
	private static Cache<ByteString, Boolean> newCache() {
		return CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(ENTRIES_MAX).build();
	}

	@Nullable Boolean find(ByteString hash, byte[] password) {
		ByteString digest = digest(hash, password);
		Boolean known = this.correct.getIfPresent(digest);
		return (known != null) ? known : this.wrong.getIfPresent(digest);
	}

	void add(ByteString hash, byte[] password, boolean isCorrect) {
		(isCorrect ? this.correct : this.wrong).put(digest(hash, password), isCorrect);
	}

	private ByteString digest(ByteString hash, byte[] password) {
		try {
			Mac mac = Mac.getInstance(HMAC);
			mac.init(this.key);
			mac.update(hash.asReadOnlyByteBuffer());
			mac.update((byte) 0);
			return ByteString.copyFrom(mac.doFinal(password));
		}
		catch (NoSuchAlgorithmException | InvalidKeyException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
