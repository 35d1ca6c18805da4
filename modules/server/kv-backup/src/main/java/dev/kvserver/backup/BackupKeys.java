package dev.kvserver.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.google.common.hash.Hashing;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The keys that encrypt backups. The first one encrypts new objects, and all of them
 * decrypt. The entry {@code none} stands for objects that are not encrypted: without it,
 * those are refused, since anyone who can write to the location could have made them.
 * Immutable; compares by value.
 */
public final class BackupKeys {

	/** The id of objects that are not encrypted. */
	static final String PLAIN = "none";

	/** No encryption. */
	public static final BackupKeys NONE = of(List.of());

	private static final int KEY_BYTES = 32;

	private static final int BLOCK_BYTES = 64 << 10;

	/**
	 * The ids, by which objects name their keys: the first 12 hexadecimal digits of the
	 * SHA-256 of a key, or {@code none}.
	 */
	private final List<String> ids;

	private final Map<String, byte[]> keys;

	private BackupKeys(List<String> ids, Map<String, byte[]> keys) {
		this.ids = ids;
		this.keys = keys;
	}

	/**
	 * Parses keys.
	 * @param encoded each one is 32 bytes in Base64, or {@code none}; empty for no
	 * encryption
	 * @return the keys
	 * @throws IllegalArgumentException if one is invalid; the message does not contain it
	 */
	public static BackupKeys of(List<String> encoded) {
		List<String> ids = new ArrayList<>();
		Map<String, byte[]> keys = new HashMap<>();
		for (String text : encoded.isEmpty() ? List.of(PLAIN) : encoded) {
			String id = PLAIN;
			if (!text.strip().equals(PLAIN)) {
				byte[] key = decode(text.strip(), ids.size() + 1);
				id = Hashing.sha256().hashBytes(key).toString().substring(0, 12);
				keys.put(id, key);
			}
			ids.add(id);
		}
		return new BackupKeys(List.copyOf(ids), keys);
	}

	private static byte[] decode(String text, int number) {
		if (!text.matches("[A-Za-z0-9+/]{43}=?")) {
			throw new IllegalArgumentException(
					"key %d is not %d bytes in Base64. Create one with 'openssl rand -base64 %2$d'".formatted(number,
							KEY_BYTES));
		}
		return Base64.getDecoder().decode(text);
	}

	String currentId() {
		return this.ids.get(0);
	}

	/** Checks that an object can be decrypted. */
	void require(BackupObject object) {
		if (!this.ids.contains(object.keyId())) {
			throw BackupException.invalid((object.keyId().equals(PLAIN)
					? "%s is not encrypted. If you trust it, add '%s' to".formatted(object.name(), PLAIN)
					: "%s is encrypted with the key %s. Add that key to".formatted(object.name(), object.keyId()))
					+ " 'kv.backup.encryption-keys' (etcd: --backup-key-file), which has " + this);
		}
	}

	/** The label is authenticated, so that an object cannot take the place of another. */
	OutputStream encrypting(OutputStream out, String label) throws IOException, GeneralSecurityException {
		return currentId().equals(PLAIN) ? out
				: cipher(currentId()).newEncryptingStream(out, label.getBytes(StandardCharsets.UTF_8));
	}

	InputStream decrypting(InputStream in, String id, String label) throws IOException, GeneralSecurityException {
		return id.equals(PLAIN) ? in : cipher(id).newDecryptingStream(in, label.getBytes(StandardCharsets.UTF_8));
	}

	private StreamingAead cipher(String id) throws GeneralSecurityException {
		return new AesGcmHkdfStreaming(requireNonNull(this.keys.get(id)), "HmacSha256", KEY_BYTES, BLOCK_BYTES, 0);
	}

	@Override
	public boolean equals(@Nullable Object other) {
		return other instanceof BackupKeys same && this.ids.equals(same.ids);
	}

	@Override
	public int hashCode() {
		return this.ids.hashCode();
	}

	@Override
	public String toString() {
		return String.join(", ", this.ids);
	}

}
