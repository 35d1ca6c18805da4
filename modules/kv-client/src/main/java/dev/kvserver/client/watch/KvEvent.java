package dev.kvserver.client.watch;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvEntry;

/**
 * A change of a key.
 *
 * @param type the type of the change
 * @param entry the key after the change
 * @param previous the key before the change; {@code null} if it did not exist, or if
 * previous values were not requested
 */
public record KvEvent(Type type, KvEntry entry, @Nullable KvEntry previous) {

	/** The types of changes. */
	public enum Type {

		/** The key was set. */
		PUT,
		/** The key was deleted, or its lease ended. */
		DELETE

	}

	/**
	 * The key.
	 * @return the key, without the client's namespace
	 */
	public ByteString key() {
		return this.entry.key();
	}

	/**
	 * The key as text.
	 * @return the key, read as UTF-8
	 */
	public String keyText() {
		return this.entry.keyText();
	}

	/**
	 * The new value.
	 * @return the value; empty for a deletion
	 */
	public ByteString value() {
		return this.entry.value();
	}

	/**
	 * The new value as text.
	 * @return the value, read as UTF-8; empty for a deletion
	 */
	public String text() {
		return this.entry.text();
	}

	/**
	 * The revision of the change.
	 * @return the revision; for a deletion that the watch has missed, a revision at which
	 * the key did not exist
	 */
	public long revision() {
		return this.entry.modRevision();
	}

	/**
	 * Whether the key was deleted.
	 * @return {@code true} for a deletion
	 */
	public boolean isDelete() {
		return this.type == Type.DELETE;
	}

}
