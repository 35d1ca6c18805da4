package dev.kvserver.backup;

import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.google.common.hash.Hashing;
import dev.kvserver.api.internal.SavedText;
import org.jspecify.annotations.Nullable;

/**
 * The keys that encrypt backups. The first one encrypts new objects, and all of them
 * decrypt. The entry {@code none} stands for objects that are not encrypted: without this
 * entry, unencrypted objects are rejected, since anyone who can write to the location
 * could have created them. Immutable; compares by value.
 */
public final class BackupKeys {

	/** The id of objects that are not encrypted. */
	public static final String PLAIN = "none";

	/** No encryption. */
	public static final BackupKeys NONE = of(List.of());

	private static final int KEY_BYTES = 32;

	/**
	 * The ids by which objects refer to their keys: the first 12 hexadecimal digits of
	 * the SHA-256 of a key, or {@code none}.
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
			String stripped = SavedText.withoutMark(text).strip();
			if (!stripped.equals(PLAIN)) {
				byte[] key = decode(stripped, ids.size() + 1);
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

	/**
	 * The id of the key for new objects: the first 12 hexadecimal digits of its SHA-256,
	 * or {@link #PLAIN}.
	 */
	public String currentId() {
		return this.ids.get(0);
	}

	/** Whether objects with this id can be read. */
	public boolean contains(String id) {
		return this.ids.contains(id);
	}

	/**
	 * Returns a key.
	 * @param id the id of the key
	 * @return a copy of its 32 bytes; {@code null} for {@link #PLAIN} and unknown ids
	 */
	public byte @Nullable [] secret(String id) {
		byte[] key = this.keys.get(id);
		return (key != null) ? key.clone() : null;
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
