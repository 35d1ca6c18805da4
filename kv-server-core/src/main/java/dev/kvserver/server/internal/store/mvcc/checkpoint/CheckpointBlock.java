package dev.kvserver.server.internal.store.mvcc.checkpoint;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;

/**
 * A block of keys in a checkpoint of the index. It starts with the length of its content
 * and a checksum. The checksum includes the block number, so that a misplaced block is
 * detected. One entry per key follows, in ascending order: <pre>
 *   shared     number of leading bytes that equal those of the previous key
 *   rest       number of remaining bytes, and these bytes
 *   flags      4 * number of earlier changes, plus 2 if leased, plus 1 if deleted
 *   mod        revision of the checkpoint - mod revision, then the sub revision
 *   create     mod - create revision, version, value size (all omitted if deleted)
 *   lease      8 bytes, only if the key has a lease
 *   earlier    for each earlier change, newest first: the revision distance to the next
 *              newer change, 2 * sub revision (plus 1 for a delete), value size
 * </pre> All other numbers are varints as in protobuf. A typical entry takes eleven bytes
 * plus the key bytes that are not shared with the previous key.
 */
final class CheckpointBlock {

	static final int HEADER_BYTES = 2 * Integer.BYTES;

	/** A block of at least this size is full. */
	static final int FULL_BYTES = 256 * 1024;

	private static final int MAX_VARINT_BYTES = 10;

	private static final byte[] NO_KEY = {};

	private static final long[] NO_CHANGES = {};

	private final long revision;

	private byte[] bytes = new byte[FULL_BYTES + FULL_BYTES / 4];

	/** The position of the next byte to write. */
	private int position = HEADER_BYTES;

	private byte[] previousKey = NO_KEY;

	CheckpointBlock(long revision) {
		this.revision = revision;
	}

	/** Starts an empty block. */
	void begin() {
		this.position = HEADER_BYTES;
		this.previousKey = NO_KEY;
	}

	boolean isEmpty() {
		return this.position == HEADER_BYTES;
	}

	boolean isFull() {
		return this.position >= FULL_BYTES;
	}

	void add(KeyIndex index) {
		try {
			writeLatest(index);
			writeOlder(index);
		}
		catch (IOException ex) {
			throw new IllegalStateException("position: " + this.position, ex);
		}
	}

	private void writeLatest(KeyIndex index) throws IOException {
		byte[] key = index.key();
		CodedOutputStream out = output(key.length + 9 * MAX_VARINT_BYTES);
		int shared = Math.max(0, Arrays.mismatch(this.previousKey, key));
		out.writeUInt64NoTag(shared);
		out.writeUInt64NoTag(key.length - shared);
		out.writeRawBytes(key, shared, key.length - shared);
		this.previousKey = key;
		out.writeUInt64NoTag(index.olderCount() * 4L + ((index.lease() != 0) ? 2 : 0) + (index.isLive() ? 0 : 1));
		out.writeUInt64NoTag(this.revision - index.modRevision());
		out.writeUInt64NoTag(index.sub());
		if (index.isLive()) {
			out.writeUInt64NoTag(index.modRevision() - index.createRevision());
			out.writeUInt64NoTag(index.version());
			out.writeUInt64NoTag(index.valueBytes());
		}
		if (index.lease() != 0) {
			out.writeFixed64NoTag(Long.reverseBytes(index.lease()));
		}
		this.position += out.getTotalBytesWritten();
	}

	private void writeOlder(KeyIndex index) throws IOException {
		long later = index.modRevision();
		for (int i = 2 * index.olderCount() - 2; i >= 0; i -= 2) {
			CodedOutputStream out = output(3 * MAX_VARINT_BYTES);
			out.writeUInt64NoTag(later - index.older(i));
			out.writeUInt64NoTag(KeyIndex.packedSub(index.older(i + 1)));
			out.writeUInt64NoTag(KeyIndex.valueBytes(index.older(i + 1)));
			this.position += out.getTotalBytesWritten();
			later = index.older(i);
		}
	}

	private CodedOutputStream output(int maxBytes) {
		ensure(maxBytes);
		return CodedOutputStream.newInstance(this.bytes, this.position, maxBytes);
	}

	private void ensure(int more) {
		if (this.bytes.length - this.position < more) {
			this.bytes = Arrays.copyOf(this.bytes, Math.max(this.position + more, this.bytes.length * 2));
		}
	}

	/**
	 * Returns the block with its header. The buffer is only valid until the next block
	 * starts.
	 */
	ByteBuffer encode(long number) {
		ByteBuffer block = ByteBuffer.wrap(this.bytes, 0, this.position);
		block.putInt(0, this.position - HEADER_BYTES);
		block.putInt(Integer.BYTES, checksum(number, this.position));
		return block;
	}

	/**
	 * Returns the content length that a block header states. The length may be wrong if
	 * the header is damaged.
	 */
	static int contentBytes(ByteBuffer header) {
		return header.getInt(0);
	}

	/** Returns a buffer for a whole block, to be filled before {@link #decode}. */
	ByteBuffer buffer(int contentBytes) {
		this.position = 0;
		ensure(HEADER_BYTES + contentBytes);
		return ByteBuffer.wrap(this.bytes, 0, HEADER_BYTES + contentBytes);
	}

	/** Whether the checksum of a block that was read is correct. */
	boolean isIntact(long number) {
		ByteBuffer block = ByteBuffer.wrap(this.bytes);
		return block.getInt(Integer.BYTES) == checksum(number, HEADER_BYTES + block.getInt(0));
	}

	private int checksum(long number, int end) {
		CRC32C crc = new CRC32C();
		crc.update(ByteBuffer.allocate(Long.BYTES).putLong(number).flip());
		crc.update(this.bytes, HEADER_BYTES, end - HEADER_BYTES);
		return (int) crc.getValue();
	}

	/**
	 * Decodes the keys of a block that was read.
	 * @param target receives the keys
	 * @param at the index of the first key in {@code target}
	 * @return the index after the last key
	 */
	int decode(KeyIndex[] target, int at) {
		CodedInputStream in = CodedInputStream.newInstance(this.bytes, HEADER_BYTES,
				contentBytes(ByteBuffer.wrap(this.bytes)));
		begin();
		int count = at;
		try {
			while (!in.isAtEnd()) {
				target[count++] = readKey(in);
			}
		}
		catch (IOException ex) {
			throw new IllegalStateException("position: " + in.getTotalBytesRead(), ex);
		}
		return count;
	}

	private KeyIndex readKey(CodedInputStream in) throws IOException {
		byte[] key = readKeyBytes(in);
		int flags = in.readUInt32();
		long mod = this.revision - in.readUInt64();
		int sub = in.readUInt32();
		boolean live = (flags & 1) == 0;
		long create = live ? mod - in.readUInt64() : 0;
		long version = live ? in.readUInt64() : 0;
		int valueBytes = live ? in.readUInt32() : 0;
		long lease = ((flags & 2) != 0) ? Long.reverseBytes(in.readFixed64()) : 0;
		return KeyIndex.restored(key, mod, sub, create, version, lease, valueBytes, readOlder(in, flags >>> 2, mod));
	}

	private byte[] readKeyBytes(CodedInputStream in) throws IOException {
		int shared = in.readUInt32();
		int rest = in.readUInt32();
		byte[] key = new byte[shared + rest];
		System.arraycopy(this.previousKey, 0, key, 0, shared);
		System.arraycopy(this.bytes, HEADER_BYTES + in.getTotalBytesRead(), key, shared, rest);
		in.skipRawBytes(rest);
		this.previousKey = key;
		return key;
	}

	private static long[] readOlder(CodedInputStream in, int count, long mod) throws IOException {
		if (count == 0) {
			return NO_CHANGES;
		}
		long[] older = new long[2 * count];
		long later = mod;
		for (int i = older.length - 2; i >= 0; i -= 2) {
			later -= in.readUInt64();
			older[i] = later;
			older[i + 1] = KeyIndex.unpacked(in.readUInt64(), in.readUInt64());
		}
		return older;
	}

}
