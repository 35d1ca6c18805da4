package dev.kvserver.client.concurrency;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;

/**
 * Describes the lock, permit or leadership that a {@link Contender} acquires. Each kind
 * of contender waits for the keys with a certain prefix. The contender counts how many of
 * these keys are older than its own key, and becomes a holder when that count is less
 * than the number of permits:
 *
 * <pre>
 *   kind            own key               waits for
 *   LOCK, ELECTION  key/&lt;lease&gt;           key/
 *   PERMIT          key/&lt;lease&gt;           key/
 *   READ            key/read/&lt;lease&gt;      key/write/
 *   WRITE           key/write/&lt;lease&gt;     key/
 * </pre>
 *
 * @param kind the kind
 * @param name the name of the ownership
 * @param key the prefix of the keys of all contenders, without the slash
 * @param value the value of the contender's key
 * @param permits the number of permits of a semaphore, otherwise 1
 */
record LockSpec(Kind kind, String name, String key, ByteString value, int permits) {

	/**
	 * Returns the number of permits, which is the first word in a semaphore key's value.
	 * The text is truncated for use in a message.
	 */
	static String permitsOf(ByteString value) {
		return value.substring(0, Math.min(value.size(), 40)).toStringUtf8().split(" ", 2)[0];
	}

	/** The prefix of the contender's key. */
	ByteString ownPrefix() {
		return prefix(switch (this.kind) {
			case LOCK, ELECTION, PERMIT -> "";
			case READ -> "/read";
			case WRITE -> "/write";
		});
	}

	/** The prefix of the keys to wait for. */
	ByteString awaitedPrefix() {
		return prefix((this.kind == Kind.READ) ? "/write" : "");
	}

	private ByteString prefix(String part) {
		return LockKeys.prefix(Keys.of(this.key + part));
	}

	enum Kind {

		LOCK, ELECTION, PERMIT, READ, WRITE

	}

}
