package dev.kvserver.server.internal.store.auth;

import java.util.HashMap;
import java.util.Map;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A text that is only stored as a bcrypt hash with a random salt. Each slow computation
 * is done once. Not thread-safe.
 */
final class DeclaredSecret {

	/** The size of the cache, which exceeds the number of members of any cluster. */
	private static final int MAX_CHECKED = 100;

	private final String text;

	private final int cost;

	private final Map<ByteString, Boolean> checked = new HashMap<>();

	private @Nullable ByteString hash;

	DeclaredSecret(String text, int cost) {
		this.text = text;
		this.cost = cost;
	}

	/** Returns a hash of the text, always the same one. */
	ByteString hash() {
		if (this.hash == null) {
			this.hash = ByteString.copyFrom(Passwords.bcrypt(this.cost, this.text));
		}
		return this.hash;
	}

	/** Whether a stored value is a hash of the text, with any salt and cost. */
	boolean matches(ByteString stored) {
		if (this.checked.size() > MAX_CHECKED) {
			this.checked.clear();
		}
		return stored.equals(this.hash) || this.checked.computeIfAbsent(stored, this::verify);
	}

	private boolean verify(ByteString stored) {
		try {
			return Passwords.verify(stored, this.text);
		}
		catch (IllegalArgumentException ex) {
			// Clients can store any bytes as a hash.
			return false;
		}
	}

}
