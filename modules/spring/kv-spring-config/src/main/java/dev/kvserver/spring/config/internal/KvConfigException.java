package dev.kvserver.spring.config.internal;

import java.util.Collection;
import java.util.List;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Text;

/**
 * Thrown when configuration cannot be imported. Contains a suggested action.
 */
class KvConfigException extends RuntimeException {

	/** The suggested action when an imported value prevents the startup. */
	static final String WAY_OUT = "Correct or delete the key. If its server only runs in this application, first "
			+ "start with '--kv.config.enabled=false' (KV_CONFIG_ENABLED=false), which imports nothing; in a cluster, "
			+ "start a majority of the members in this way. Pass values that the application needs as arguments: "
			+ "'--name=value' takes precedence over the store.";

	/** How many keys or properties a message names. */
	static final int MAX_NAMES = 20;

	private static final long serialVersionUID = 1L;

	private final String action;

	KvConfigException(String message, String action, @Nullable Throwable cause) {
		super(message, cause);
		this.action = action;
	}

	static KvConfigException unreadable(String key, String problem) {
		return new KvConfigException("The key " + Text.quote(key) + " cannot be read: " + problem, WAY_OUT, null);
	}

	/** Returns up to {@link #MAX_NAMES} keys in printable form, for use in a message. */
	static List<String> firstNames(Collection<ByteString> keys) {
		return keys.stream().limit(MAX_NAMES).map(ByteString::toStringUtf8).map(Text::escape).toList();
	}

	String action() {
		return this.action;
	}

}
