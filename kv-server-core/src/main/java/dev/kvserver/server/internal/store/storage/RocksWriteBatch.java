package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.util.Arrays;

import com.google.protobuf.CodedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * A batch in RocksDB's serialized format. It is passed to the native library in one call
 * instead of one per change, which takes a third of the time for a batch of twenty:
 *
 * <pre>
 *   8 bytes sequence (0) | 4 bytes count | changes...          little-endian
 *   put     01 key value, or 05 family key value
 *   delete  00 key,       or 04 family key
 * </pre>
 *
 * where family is a varint and key and value are byte strings with a varint length. The
 * format is part of RocksDB's log format, and therefore stable.
 * <p>
 * A batch can have any size, since one revision can delete all keys. A large batch is
 * therefore passed to the native library early, and continues to grow off-heap.
 */
final class RocksWriteBatch implements WriteBatch {

	private static final int HEADER = 12;

	private static final int COUNT_AT = 8;

	private static final int CAPACITY_FIRST = 16 << 10;

	private static final int MAX_CAPACITY = 384 << 10;

	/**
	 * The maximum size of a change without key and value: tag, family, bucket, two
	 * lengths.
	 */
	private static final int MAX_HEAD = 1 + 5 + 5 + 1 + 5;

	private static final byte DELETE = 0x0;

	private static final byte PUT = 0x1;

	/** Added to the tag when a family other than the default follows. */
	private static final byte IN_FAMILY = 0x4;

	private final RocksStorage storage;

	private final int metaFamily;

	private byte[] buffer = new byte[CAPACITY_FIRST];

	private int position = HEADER;

	private int count;

	private long sizeBytes;

	/**
	 * Holds all changes instead of the buffer once the buffer is full or the batch has
	 * been written.
	 */
	private org.rocksdb.@Nullable WriteBatch nativeBatch;

	RocksWriteBatch(RocksStorage storage, int metaFamily) {
		this.storage = storage;
		this.metaFamily = metaFamily;
	}

	@Override
	public void put(Bucket bucket, byte[] key, byte[] value) {
		add(bucket, key, value);
	}

	@Override
	public void delete(Bucket bucket, byte[] key) {
		add(bucket, key, null);
	}

	private void add(Bucket bucket, byte[] key, byte @Nullable [] value) {
		long bytes = key.length + ((value != null) ? value.length : 0L);
		long end = this.position + bytes + MAX_HEAD;
		if (this.nativeBatch != null || end > MAX_CAPACITY) {
			this.storage.addNative(this, bucket, key, value);
		}
		else {
			if (end > this.buffer.length) {
				this.buffer = Arrays.copyOf(this.buffer, (int) Math.min(2 * end, MAX_CAPACITY));
			}
			append(bucket, key, value);
		}
		this.count++;
		this.sizeBytes += bytes;
	}

	private void append(Bucket bucket, byte[] key, byte @Nullable [] value) {
		CodedOutputStream out = CodedOutputStream.newInstance(this.buffer, this.position,
				this.buffer.length - this.position);
		byte tag = (value != null) ? PUT : DELETE;
		try {
			if (bucket == Bucket.KEY) {
				out.writeRawByte(tag);
				out.writeUInt32NoTag(key.length);
			}
			else {
				out.writeRawByte(tag + IN_FAMILY);
				out.writeUInt32NoTag(this.metaFamily);
				out.writeUInt32NoTag(key.length + 1);
				out.writeRawByte(RocksKeys.prefix(bucket));
			}
			out.writeRawBytes(key);
			if (value != null) {
				out.writeByteArrayNoTag(value);
			}
		}
		catch (IOException ex) {
			throw new IllegalStateException("position: " + this.position, ex);
		}
		this.position += out.getTotalBytesWritten();
	}

	/**
	 * Moves the changes to native memory, unless they are already there. The store must
	 * be held open.
	 */
	org.rocksdb.WriteBatch toNative() {
		if (this.nativeBatch == null) {
			for (int i = 0; i < Integer.BYTES; i++) {
				this.buffer[COUNT_AT + i] = (byte) (this.count >>> (8 * i));
			}
			this.nativeBatch = this.storage.newNativeBatch(Arrays.copyOf(this.buffer, this.position));
		}
		return this.nativeBatch;
	}

	@Override
	public int count() {
		return this.count;
	}

	@Override
	public long sizeBytes() {
		return this.sizeBytes;
	}

	@Override
	public void clear() {
		if (this.nativeBatch != null) {
			this.storage.free(this.nativeBatch);
			this.nativeBatch = null;
		}
		this.position = HEADER;
		this.count = 0;
		this.sizeBytes = 0;
	}

	@Override
	public void close() {
		clear();
	}

}
