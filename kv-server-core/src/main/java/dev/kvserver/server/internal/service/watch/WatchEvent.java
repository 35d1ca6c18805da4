package dev.kvserver.server.internal.service.watch;

import java.io.IOException;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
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
	 * Creates an event for a change that was read from the store.
	 * @param stored the encoded key-value pair, or {@code null} for a deletion
	 */
	static WatchEvent stored(long revision, byte[] key, byte @Nullable [] stored) {
		return new Stored(revision, key, stored, false);
	}

	/**
	 * Creates an event for a stored deletion that no longer fits into a chunk's memory
	 * limit. This can happen because one revision can delete all keys. To save memory,
	 * the event shares its key with the index, and {@link EventEncoder} limits how many
	 * encodings are cached.
	 */
	static WatchEvent excessDeletion(long revision, byte[] key, StoreView view) {
		return new Stored(revision, view.sharedKey(key), null, true);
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
		return (int) sizeBytes(contentBytes());
	}

	/** The {@link #sizeBytes()} of an event whose key and value have the given size. */
	static long sizeBytes(long contentBytes) {
		return 2 * contentBytes + OVERHEAD_BYTES;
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
					Event.newBuilder().setKv(keyValue().toBuilder().clearValue()).build());
		}
		if (watcher.wantsPrevious(this) && this.revision > view.compactRevision()) {
			byte[] made = this.encodedWithPrevious;
			if (made == null) {
				made = encodeWithPrevious(view);
				this.encodedWithPrevious = made;
			}
			return made;
		}
		byte[] made = this.encoded;
		if (made == null) {
			made = encodePlain();
			this.encoded = made;
		}
		return made;
	}

	/** The stored pair, if the event has nothing else for this watcher. */
	byte @Nullable [] barePair(Watcher watcher) {
		return null;
	}

	/** Whether the change created the key. */
	abstract boolean isCreate();

	abstract int contentBytes();

	abstract KeyValue keyValue();

	abstract byte[] encodePlain();

	abstract byte[] encodeWithPrevious(StoreView view);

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
		KeyValue keyValue() {
			return this.event.message().getKv();
		}

		@Override
		byte[] encodePlain() {
			return encode(WatchResponse.EVENTS_FIELD_NUMBER, this.event.message());
		}

		@Override
		byte[] encodeWithPrevious(StoreView view) {
			return encode(WatchResponse.EVENTS_FIELD_NUMBER, this.event.messageWithPrevious());
		}

	}

	/** A change that was read from the store. */
	private static final class Stored extends WatchEvent {

		/** {@code null} for a deletion. */
		private final byte @Nullable [] pair;

		Stored(long revision, byte[] key, byte @Nullable [] pair, boolean excess) {
			super(revision, key, pair == null, excess);
			this.pair = pair;
		}

		@Override
		byte @Nullable [] barePair(Watcher watcher) {
			return (watcher.wantsPrevious(this) || watcher.omitsValue(this)) ? null : this.pair;
		}

		@Override
		boolean isCreate() {
			return this.pair != null && KeyValues.decodeCreateRevision(revision(), this.pair) == revision();
		}

		@Override
		int contentBytes() {
			return (this.pair != null) ? this.pair.length : key().length;
		}

		@Override
		KeyValue keyValue() {
			return (this.pair != null) ? KeyValues.decode(revision(), 0, this.pair)
					: KeyValue.newBuilder().setKey(Bytes.wrap(key())).setModRevision(revision()).build();
		}

		@Override
		byte[] encodePlain() {
			return encodeWith(null);
		}

		@Override
		byte[] encodeWithPrevious(StoreView view) {
			return encodeWith(isCreate() ? null : view.storedAt(key(), revision() - 1));
		}

		private byte[] encodeWith(byte @Nullable [] previous) {
			byte[] current = (this.pair != null) ? this.pair : keyValue().toByteArray();
			byte[] bytes = new byte[StoredEventFormat.size(isDelete(), current, previous)];
			StoredEventFormat.write(isDelete(), current, previous, bytes, 0);
			return bytes;
		}

	}

}
