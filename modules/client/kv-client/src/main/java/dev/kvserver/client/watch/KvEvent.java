package dev.kvserver.client.watch;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import org.jspecify.annotations.Nullable;

/**
 * A change of a key.
 */
public interface KvEvent {

	/** The type of the change. */
	Type type();

	/** The key after the change. */
	KvEntry entry();

	/**
	 * The key before the change; {@code null} if it did not exist, or if previous values
	 * were not requested.
	 */
	@Nullable KvEntry previous();

	/** The types of changes. */
	enum Type {

		/** The key was set. */
		PUT,
		/** The key was deleted, or its lease ended. */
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
	 * @return the revision; for a deletion that the watch has missed, a revision at which
	 * the key did not exist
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

	/** Creates an event, for example for the test of a listener. */
	static KvEvent of(Type type, KvEntry entry, @Nullable KvEntry previous) {
		return new WatchRecords.KvEvent(type, entry, previous);
	}

}
