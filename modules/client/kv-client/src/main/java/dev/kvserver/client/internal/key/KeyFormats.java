package dev.kvserver.client.internal.key;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Text;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;

/**
 * The formats that clients store in keys. Each value states the format level that
 * introduced its format, not the active level: etcd has no active level, and applications
 * that share keys need not be upgraded together for a change that does not concern them.
 */
public final class KeyFormats {

	private KeyFormats() {
	}

	/**
	 * Rejects a format other than the one that the caller reads.
	 * @param known the level of the caller's format
	 * @param found the level that the key states
	 * @param what the start of a sentence, such as "The session"
	 * @param key the key
	 * @throws UnsupportedFormatException if the levels differ
	 */
	public static void require(int known, int found, String what, ByteString key) {
		if (found != known) {
			throw new UnsupportedFormatException(what + " " + Text.quote(key), found, "", Build.CURRENT);
		}
	}

}
