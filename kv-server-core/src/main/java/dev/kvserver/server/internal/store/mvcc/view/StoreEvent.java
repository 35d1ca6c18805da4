package dev.kvserver.server.internal.store.mvcc.view;

import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.index.StaleViewException;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import org.jspecify.annotations.Nullable;

/**
 * A change as watchers receive it. Immutable.
 */
public final class StoreEvent {

	private final ValueReader values;

	private final KeyIndex current;

	private final byte @Nullable [] value;

	private final @Nullable KeyIndex previous;

	private final byte @Nullable [] previousValue;

	public StoreEvent(ValueReader values, KeyIndex current, byte @Nullable [] value, @Nullable KeyIndex previous) {
		this.values = values;
		this.current = current;
		this.value = value;
		this.previous = previous;
		this.previousValue = (previous != null) ? previous.peekValue() : null;
	}

	/** The live state of the key before the transaction, or {@code null}. */
	public @Nullable KeyIndex previous() {
		return this.previous;
	}

	/**
	 * The key that changed.
	 * @return the key; must not be changed
	 */
	public byte[] key() {
		return this.current.key();
	}

	/**
	 * Whether the key was deleted.
	 * @return {@code true} for a delete, {@code false} for a put
	 */
	public boolean isDelete() {
		return this.value == null;
	}

	/** The approximate memory use of the event. */
	public int sizeBytes() {
		int size = 200 + this.current.key().length;
		size += (this.value != null) ? this.value.length : 0;
		return size + ((this.previousValue != null) ? this.previousValue.length : 0);
	}

	/**
	 * The event without the previous key-value pair.
	 * @return a new message
	 */
	public Event message() {
		return newEvent().build();
	}

	/**
	 * The event with the previous key-value pair. The pair is omitted if the change
	 * created the key or if the previous revision has been compacted. May block on the
	 * disk.
	 * @return a new message
	 */
	public Event messageWithPrevious() {
		KeyValue before = previousKeyValue();
		return (before != null) ? newEvent().setPrevKv(before).build() : message();
	}

	private Event.Builder newEvent() {
		if (this.value != null) {
			return Event.newBuilder().setKv(KeyValues.message(this.current, this.value));
		}
		KeyValue.Builder deleted = KeyValue.newBuilder()
			.setKey(Bytes.wrap(this.current.key()))
			.setModRevision(this.current.modRevision());
		return Event.newBuilder().setType(Event.EventType.DELETE).setKv(deleted);
	}

	/**
	 * Whether the change created the key, possibly after a delete in the same
	 * transaction.
	 * @return {@code true} for a creation
	 */
	public boolean isCreate() {
		return this.value != null && this.current.createRevision() == this.current.modRevision();
	}

	private @Nullable KeyValue previousKeyValue() {
		if (this.previous == null || isCreate()) {
			return null;
		}
		if (this.previousValue != null) {
			return KeyValues.message(this.previous, this.previousValue);
		}
		try {
			KeyValue stored = this.values.keyValue(this.previous);
			if (this.value != null) {
				// Cache the new value, since the next event for this key needs it as the
				// previous value.
				this.values.keep(this.current, this.value);
			}
			return stored;
		}
		catch (StaleViewException ex) {
			return null;
		}
	}

}
