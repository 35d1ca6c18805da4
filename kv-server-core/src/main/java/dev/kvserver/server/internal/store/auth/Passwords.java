package dev.kvserver.server.internal.store.auth;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import org.jspecify.annotations.Nullable;

/**
 * Hashes and checks passwords as etcd does, with bcrypt and a limit of 72 bytes. Hashing
 * and checking take about a tenth of a second by design, so they must not run on event
 * loops or the apply thread. The results of recent checks are cached.
 * <p>
 * Thread-safe.
 */
public final class Passwords {

	private static final int MAX_BYTES = 72;

	private static final BCrypt.Version VERSION = BCrypt.Version.VERSION_2A;

	/** Salt and hash, all zeros in bcrypt's alphabet. */
	private static final String ZEROS = ".".repeat(53);

	private final int cost;

	private final ByteString dummyHash;

	private final PasswordCache checked;

	/**
	 * Creates an instance with an empty cache.
	 * @param cost the binary logarithm of the number of bcrypt's rounds, 4 to 31
	 * @param secret random bytes that protect the cached results
	 */
	public Passwords(int cost, byte[] secret) {
		this.cost = cost;
		this.dummyHash = ByteString.copyFromUtf8(String.format(Locale.ROOT, "$2a$%02d$%s", cost, ZEROS));
		this.checked = new PasswordCache(secret);
	}

	/**
	 * Rejects a password that is too long to be hashed.
	 * @param password the password
	 * @throws dev.kvserver.api.EtcdException {@code PASSWORD_TOO_LONG}
	 */
	public static void checkLength(String password) {
		if (bytes(password).length > MAX_BYTES) {
			throw EtcdError.PASSWORD_TOO_LONG.exception();
		}
	}

	/**
	 * Hashes a password. Slow.
	 * @param password at most 72 bytes, possibly empty
	 * @return the hash in Base64, as requests in the log contain it
	 */
	public String hash(String password) {
		return Base64.getEncoder().encodeToString(bcrypt(this.cost, password));
	}

	static byte[] bcrypt(int cost, String password) {
		return BCrypt.with(VERSION, LongPasswordStrategies.truncate(VERSION)).hash(cost, bytes(password));
	}

	/**
	 * The hash to check passwords of unknown users against. That takes as long as for
	 * other users, so the time of a login does not reveal which users exist.
	 * @return a hash that no known password has
	 */
	public ByteString dummyHash() {
		return this.dummyHash;
	}

	/**
	 * Returns the cached result of a check. Fast.
	 * @param hash the stored hash
	 * @param password the password
	 * @return whether the password is correct, or {@code null} if {@link #check} has to
	 * be called
	 */
	public @Nullable Boolean findChecked(ByteString hash, String password) {
		// As in etcd, a user that was added with an empty password cannot log in.
		if (password.isEmpty() || hash.isEmpty()) {
			return Boolean.FALSE;
		}
		return this.checked.find(hash, bytes(password));
	}

	/**
	 * Checks a password. Slow, unless the result is cached.
	 * @param hash the stored hash
	 * @param password the password
	 * @return {@code true} if it is correct; always {@code false} for an empty password
	 */
	public boolean check(ByteString hash, String password) {
		Boolean known = findChecked(hash, password);
		if (known != null) {
			return known;
		}
		boolean correct = verify(hash, password);
		this.checked.add(hash, bytes(password), correct);
		return correct;
	}

	static boolean verify(ByteString hash, String password) {
		byte[] given = bytes(password);
		return BCrypt.verifyer(VERSION, LongPasswordStrategies.truncate(VERSION))
			.verify(Arrays.copyOf(given, Math.min(given.length, MAX_BYTES)), hash.toByteArray()).verified;
	}

	private static byte[] bytes(String password) {
		return password.getBytes(StandardCharsets.UTF_8);
	}

}
