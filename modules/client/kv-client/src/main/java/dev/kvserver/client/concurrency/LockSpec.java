package dev.kvserver.client.concurrency;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;

/**
 * What a {@link Contender} acquires. It holds it when fewer of the keys that it waits for
 * are older than its own one than there are permits:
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

	/** Returns the first word of a semaphore's value, cut off for use in a message. */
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
