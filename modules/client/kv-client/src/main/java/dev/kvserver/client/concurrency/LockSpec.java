package dev.kvserver.client.concurrency;

import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.client.internal.lease.QueueRole;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.mvccpb.KeyValue;

/**
 * Describes the lock, permit or leadership that a {@link Contender} acquires. The
 * contender counts how many of the keys that it waits for are older than its own key, and
 * becomes a holder when that count is less than the number of permits:
 *
 * <pre>
 *   kind          own key               waits for the {@link QueueRole roles}
 *   ELECTION      key/&lt;lease&gt;           PLAIN
 *   LOCK, PERMIT  key/&lt;lease&gt;           PLAIN, WRITER, READER
 *   WRITE         key/write/&lt;lease&gt;     PLAIN, WRITER, READER
 *   READ          key/read/&lt;lease&gt;      PLAIN, WRITER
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

	/** The prefix of the keys of all contenders, and of locks with longer names. */
	ByteString queuePrefix() {
		return prefix("");
	}

	/** Whether the contender waits for an older key with the {@link #queuePrefix()}. */
	boolean waitsFor(KeyValue other) {
		return switch (QueueRole.of(queuePrefix(), other)) {
			case PLAIN -> true;
			case WRITER -> this.kind != Kind.ELECTION;
			case READER -> this.kind != Kind.ELECTION && this.kind != Kind.READ;
			case NONE -> false;
		};
	}

	/** Conditions under which there is certainly no key to wait for. */
	List<Compare> vacancy() {
		Compare none = LockKeys.none(queuePrefix());
		if (this.kind != Kind.READ) {
			return List.of(none);
		}
		return List.of(none.toBuilder().setRangeEnd(ownPrefix()).build(),
				none.toBuilder().setKey(Keys.prefixEnd(ownPrefix())).build());
	}

	private ByteString prefix(String part) {
		return LockKeys.prefix(Keys.of(this.key + part));
	}

	enum Kind {

		LOCK, ELECTION, PERMIT, READ, WRITE

	}

}
