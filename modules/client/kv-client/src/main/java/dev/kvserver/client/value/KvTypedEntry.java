package dev.kvserver.client.value;

import java.time.Instant;
import java.util.NoSuchElementException;

import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import org.jspecify.annotations.Nullable;

/**
 * A key and its value from a {@link KvValues} view, as of one revision. The value is
 * decoded on demand, so an invalid value does not affect the other keys in a list or a
 * watch. Immutable.
 *
 * @param <T> the type of the value
 */
public final class KvTypedEntry<T> {

	private final String key;

	private final KvEntry entry;

	private final KvCodec<T> codec;

	KvTypedEntry(String key, KvEntry entry, KvCodec<T> codec) {
		this.key = key;
		this.entry = entry;
		this.codec = codec;
	}

	/**
	 * The key.
	 * @return the key without the prefix
	 */
	public String key() {
		return this.key;
	}

	/**
	 * Decodes the value. Each call returns a new object.
	 * @return the value
	 * @throws KvDecodeException if it cannot be decoded
	 * @throws NoSuchElementException if the key {@link #isDeleted() is deleted}
	 */
	public T value() {
		if (isDeleted()) {
			throw new NoSuchElementException(Text.quote(this.entry.key()) + " was deleted, and has no value");
		}
		return this.codec.decodeValueOf(this.entry);
	}

	/**
	 * Whether the key was deleted or has expired. Only watches deliver such keys.
	 * @return {@code true} if there is no value
	 */
	public boolean isDeleted() {
		return this.entry.version() == 0;
	}

	/**
	 * The revision at which the key was changed or deleted.
	 * @return the revision, above 0
	 */
	public long revision() {
		return this.entry.modRevision();
	}

	/**
	 * When the value expires.
	 * @return the time, or {@code null} if it was written without a time to live
	 */
	public @Nullable Instant expiresAt() {
		return DeadlineLeases.deadline(this.entry.lease());
	}

	/**
	 * The entry as it is stored, except that an encrypted value is decrypted.
	 * @return the key with its prefix, the bytes of the value, and its revisions
	 */
	public KvEntry entry() {
		return this.entry;
	}

	@Override
	public String toString() {
		return this.entry.toString();
	}

}
