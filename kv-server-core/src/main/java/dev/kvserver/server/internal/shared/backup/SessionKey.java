package dev.kvserver.server.internal.shared.backup;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * A key whose name has the form of a web session's keys, which {@code SessionKeys} of
 * {@code kv-spring-session} defines. The prefix of sessions is configurable, and an
 * application's own key can have the same form. A session therefore only counts as
 * present if both its access key and its data key have encrypted values.
 *
 * @param prefix the prefix of all sessions of the application
 * @param hash the hash of the session's id
 */
public record SessionKey(ByteString prefix, String hash) {

	private static final Pattern SUFFIX = Pattern
		.compile("(?:access|data|former|new|index/[\\w-]{24})/([\\w-]{24})\\z");

	private static final int HASH_BYTES = 24;

	private static final int MAX_SUFFIX_BYTES = "index//".length() + 2 * HASH_BYTES;

	/** The largest number of secrets in the header of an encrypted value. */
	private static final int MAX_SECRETS = 8;

	/** Returns {@code null} if no session can have this key. */
	public static @Nullable SessionKey parse(ByteString key) {
		if (key.size() <= HASH_BYTES || key.byteAt(key.size() - HASH_BYTES - 1) != '/') {
			return null;
		}
		int start = Math.max(0, key.size() - MAX_SUFFIX_BYTES);
		Matcher suffix = SUFFIX.matcher(key.substring(start).toString(StandardCharsets.ISO_8859_1));
		return suffix.find() ? new SessionKey(key.substring(0, start + suffix.start()), suffix.group(1)) : null;
	}

	boolean existsIn(RestoreRule.State state) {
		return isEncrypted(state.get(key("access/"))) && isEncrypted(state.get(key("data/")));
	}

	private ByteString key(String folder) {
		return this.prefix.concat(ByteString.copyFromUtf8(folder + this.hash));
	}

	/** At all format levels, the second byte of such a value counts its secrets. */
	private static boolean isEncrypted(@Nullable KeyValue key) {
		ByteString value = (key != null) ? key.getValue() : ByteString.EMPTY;
		return value.size() >= RestoreRule.HEADER_BYTES && value.byteAt(1) >= 1 && value.byteAt(1) <= MAX_SECRETS;
	}

}
