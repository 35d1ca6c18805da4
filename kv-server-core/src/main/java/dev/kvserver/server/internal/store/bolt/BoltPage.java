package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;

/**
 * A leaf or branch page that was read. All positions and sizes are checked before they
 * are used, so that invalid content always causes a {@link BoltFormatException}.
 */
final class BoltPage {

	private final BoltFile file;

	private final ByteBuffer bytes;

	/** The start of the page in the buffer. */
	private final int base;

	/** The start of the page in the file. */
	private final long offset;

	private final boolean leaf;

	private final int count;

	BoltPage(BoltFile file, ByteBuffer bytes, int base, long offset) {
		this.file = file;
		this.bytes = bytes;
		this.base = base;
		this.offset = offset;
		int flags = bytes.getShort(base + 8) & 0xffff;
		if (flags != BoltFormat.FLAG_LEAF && flags != BoltFormat.FLAG_BRANCH) {
			throw file.damaged(offset + 8, "page flags " + flags + " (expected: a leaf or a branch)");
		}
		this.leaf = flags == BoltFormat.FLAG_LEAF;
		this.count = bytes.getShort(base + 10) & 0xffff;
		if (this.count == 0xffff || dataAt() > bytes.limit()) {
			throw file.damaged(offset + 10, "invalid number of elements: " + this.count);
		}
		if (!this.leaf && this.count == 0) {
			throw file.damaged(offset + 10, "a branch without elements");
		}
	}

	private int dataAt() {
		return this.base + BoltFormat.PAGE_HEADER_BYTES + BoltFormat.ELEMENT_BYTES * this.count;
	}

	private int elementAt(int index) {
		return this.base + BoltFormat.PAGE_HEADER_BYTES + BoltFormat.ELEMENT_BYTES * index;
	}

	boolean isLeaf() {
		return this.leaf;
	}

	int count() {
		return this.count;
	}

	boolean isBucket(int index) {
		int flags = this.bytes.getInt(elementAt(index));
		if (flags != 0 && flags != BoltFormat.FLAG_BUCKET) {
			throw damaged(index, "an element with flags " + flags);
		}
		return flags == BoltFormat.FLAG_BUCKET;
	}

	byte[] key(int index) {
		int at = elementAt(index);
		int positionAt = this.leaf ? at + 4 : at;
		long size = this.bytes.getInt(positionAt + 4) & 0xffffffffL;
		if (size == 0) {
			throw damaged(index, "an element without a key");
		}
		return slice(index, this.bytes.getInt(positionAt) & 0xffffffffL, size);
	}

	byte[] value(int index) {
		int at = elementAt(index);
		long keySize = this.bytes.getInt(at + 8) & 0xffffffffL;
		long size = this.bytes.getInt(at + 12) & 0xffffffffL;
		return slice(index, (this.bytes.getInt(at + 4) & 0xffffffffL) + keySize, size);
	}

	/** The offset of a value in the file. */
	long valueOffset(int index) {
		int at = elementAt(index);
		long position = (this.bytes.getInt(at + 4) & 0xffffffffL) + (this.bytes.getInt(at + 8) & 0xffffffffL);
		return this.offset + at - this.base + position;
	}

	long child(int index) {
		return this.bytes.getLong(elementAt(index) + 8);
	}

	private byte[] slice(int index, long position, long size) {
		long from = elementAt(index) + position;
		if (from < dataAt() || from + size > this.bytes.limit()) {
			throw damaged(index, "an element exceeds its page");
		}
		byte[] slice = new byte[(int) size];
		this.bytes.get((int) from, slice);
		return slice;
	}

	BoltFormatException damaged(int index, String what) {
		return this.file.damaged(this.offset + elementAt(index) - this.base, what);
	}

}
