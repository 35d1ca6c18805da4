package dev.kvserver.client.watch;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import org.jspecify.annotations.Nullable;

/**
 * A change to a key.
 */
public interface KvEvent {

	/** The type of the change. */
	Type type();

	/** The entry after the change. */
	KvEntry entry();

	/**
	 * The entry before the change; {@code null} if the key did not exist, or if previous
	 * values were not requested.
	 */
	@Nullable KvEntry previous();

	/** The types of changes. */
	enum Type {

		/** The key was set. */
		PUT,
		/** The key was deleted, or its lease expired or was revoked. */
		DELETE

	}

	/**
	 * The key.
	 * @return the key, without the client's namespace
	 */
	default ByteString key() {
		return entry().key();
	}

	/**
	 * The key as text.
	 * @return the key, read as UTF-8
	 */
	default String keyText() {
		return entry().keyText();
	}

	/**
	 * The new value.
	 * @return the value; empty for a deletion
	 */
	default ByteString value() {
		return entry().value();
	}

	/**
	 * The new value as text.
	 * @return the value, read as UTF-8; empty for a deletion
	 */
	default String text() {
		return entry().text();
	}

	/**
	 * The revision of the change.
	 * @return the revision. If the watch missed the actual deletion, this is a revision
	 * at which the key did not exist
	 */
	default long revision() {
		return entry().modRevision();
	}

	/**
	 * Whether the key was deleted.
	 * @return {@code true} for a deletion
	 */
	default boolean isDelete() {
		return type() == Type.DELETE;
	}

	/** Creates an event, for example to test a listener. */
	static KvEvent of(Type type, KvEntry entry, @Nullable KvEntry previous) {
		return new WatchRecords.KvEvent(type, entry, previous);
	}

}
