package dev.kvserver.server.internal.service.watch;

import java.io.IOException;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.view.StoreEvent;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import org.jspecify.annotations.Nullable;

/**
 * A change, either new or read from the history. It is encoded once for the first
 * watcher, and the bytes are copied for all others. Loop thread.
 */
abstract class WatchEvent {

	private static final int OVERHEAD_BYTES = 150;

	private static final int ARRAY_BYTES = 32;

	private final long revision;

	private final byte[] key;

	private final boolean delete;

	/** See {@link #excessDeletion}. */
	private final boolean excess;

	private byte @Nullable [] encoded;

	private byte @Nullable [] encodedWithPrevious;

	private WatchEvent(long revision, byte[] key, boolean delete, boolean excess) {
		this.revision = revision;
		this.key = key;
		this.delete = delete;
		this.excess = excess;
	}

	static WatchEvent fresh(long revision, StoreEvent event) {
		return new Published(revision, event);
	}

	/**
	 * Creates an event for a change that was read from the store. For a deletion,
	 * {@code kv} only contains the key.
	 */
	static WatchEvent stored(long revision, boolean delete, KeyValue kv) {
		byte[] key = Bytes.of(kv.getKey());
		return new Stored(revision, key, delete ? null : kv, false);
	}

	/**
	 * Creates an event for a stored deletion that no longer fits into a chunk's memory
	 * limit. This can happen because one revision can delete all keys. To save memory,
	 * the event shares its key with the index, and {@link EventEncoder} limits how many
	 * encodings are cached.
	 */
	static WatchEvent excessDeletion(long revision, KeyValue kv, StoreView view) {
		return new Stored(revision, view.sharedKey(Bytes.of(kv.getKey())), null, true);
	}

	long revision() {
		return this.revision;
	}

	byte[] key() {
		return this.key;
	}

	boolean isDelete() {
		return this.delete;
	}

	/**
	 * The approximate memory use. It includes the event's encoding without the previous
	 * value.
	 */
	int sizeBytes() {
		return 2 * contentBytes() + OVERHEAD_BYTES;
	}

	/** The approximate memory use of the encodings that {@link #evict} drops. */
	int evictableBytes() {
		int plain = (this.excess && this.encoded != null) ? this.encoded.length + ARRAY_BYTES : 0;
		byte[] made = this.encodedWithPrevious;
		return plain + ((made != null) ? made.length + contentBytes() + OVERHEAD_BYTES : 0);
	}

	/**
	 * Drops the cached encodings that do not count toward the history and chunk limits.
	 */
	void evict() {
		this.encodedWithPrevious = null;
		if (this.excess) {
			this.encoded = null;
		}
	}

	/**
	 * Returns the event, encoded as the {@code events} field of a response, including tag
	 * and length. The previous key-value pair is included if the watcher has requested
	 * it, provided that the pair exists and has not been compacted in {@code view}. The
	 * view must be the latest one.
	 */
	byte[] encoded(Watcher watcher, StoreView view) {
		if (watcher.omitsValue(this)) {
			// Not cached: few watchers omit values, so it is not worth the memory.
			return encode(WatchResponse.EVENTS_FIELD_NUMBER,
					Event.newBuilder().setKv(message().getKv().toBuilder().clearValue()).build());
		}
		if (watcher.wantsPrevious(this) && this.revision > view.compactRevision()) {
			byte[] made = this.encodedWithPrevious;
			if (made == null) {
				made = encode(WatchResponse.EVENTS_FIELD_NUMBER, messageWithPrevious(view));
				this.encodedWithPrevious = made;
			}
			return made;
		}
		byte[] made = this.encoded;
		if (made == null) {
			made = encode(WatchResponse.EVENTS_FIELD_NUMBER, message());
			this.encoded = made;
		}
		return made;
	}

	/** Whether the change created the key. */
	abstract boolean isCreate();

	abstract int contentBytes();

	abstract Event message();

	abstract Event messageWithPrevious(StoreView view);

	/** Encodes one field of a response. */
	static byte[] encode(int field, MessageLite value) {
		byte[] bytes = new byte[CodedOutputStream.computeMessageSize(field, value)];
		try {
			CodedOutputStream.newInstance(bytes).writeMessage(field, value);
		}
		catch (IOException ex) {
			throw new IllegalStateException("size: " + bytes.length, ex);
		}
		return bytes;
	}

	/** A change that the apply thread has just published. */
	private static final class Published extends WatchEvent {

		private final StoreEvent event;

		Published(long revision, StoreEvent event) {
			super(revision, event.key(), event.isDelete(), false);
			this.event = event;
		}

		@Override
		boolean isCreate() {
			return this.event.isCreate();
		}

		@Override
		int contentBytes() {
			return this.event.sizeBytes();
		}

		@Override
		Event message() {
			return this.event.message();
		}

		@Override
		Event messageWithPrevious(StoreView view) {
			return this.event.messageWithPrevious();
		}

	}

	/** A change that was read from the store. */
	private static final class Stored extends WatchEvent {

		/** {@code null} for a deletion. */
		private final @Nullable KeyValue kv;

		Stored(long revision, byte[] key, @Nullable KeyValue kv, boolean excess) {
			super(revision, key, kv == null, excess);
			this.kv = kv;
		}

		@Override
		boolean isCreate() {
			return this.kv != null && this.kv.getCreateRevision() == revision();
		}

		@Override
		int contentBytes() {
			return (this.kv != null) ? this.kv.getSerializedSize() : key().length;
		}

		@Override
		Event message() {
			if (this.kv == null) {
				KeyValue deleted = KeyValue.newBuilder().setKey(Bytes.wrap(key())).setModRevision(revision()).build();
				return Event.newBuilder().setType(Event.EventType.DELETE).setKv(deleted).build();
			}
			return Event.newBuilder().setKv(this.kv).build();
		}

		@Override
		Event messageWithPrevious(StoreView view) {
			Event event = message();
			KeyValue previous = isCreate() ? null : view.getAt(key(), revision() - 1);
			return (previous != null) ? event.toBuilder().setPrevKv(previous).build() : event;
		}

	}

}
