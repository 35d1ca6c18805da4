package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A node that is being filled: a leaf with values, or a branch with child pages. */
final class BoltNode {

	private static final byte[] NONE = {};

	private final int pageFlag;

	private final int elementFlags;

	private final List<byte[]> keys = new ArrayList<>();

	private final List<byte[]> values = new ArrayList<>();

	private final List<Long> children = new ArrayList<>();

	private long sizeBytes = BoltFormat.PAGE_HEADER_BYTES;

	private BoltNode(int pageFlag, int elementFlags) {
		this.pageFlag = pageFlag;
		this.elementFlags = elementFlags;
	}

	/** Creates a leaf. Its elements are either all buckets or all values. */
	static BoltNode leaf(boolean ofBuckets) {
		return new BoltNode(BoltFormat.FLAG_LEAF, ofBuckets ? BoltFormat.FLAG_BUCKET : 0);
	}

	static BoltNode branch() {
		return new BoltNode(BoltFormat.FLAG_BRANCH, 0);
	}

	/** Whether another element fits into the last page, or too much of that is empty. */
	boolean fits(byte[] key, byte[] value) {
		long free = (long) pages() * BoltFormat.PAGE_BYTES - this.sizeBytes;
		return BoltFormat.ELEMENT_BYTES + key.length + (long) value.length <= free
				|| (this.pageFlag == BoltFormat.FLAG_LEAF && free > this.sizeBytes / 16);
	}

	void add(byte[] key, byte[] value) {
		this.keys.add(key);
		this.values.add(value);
		this.sizeBytes += BoltFormat.ELEMENT_BYTES + key.length + (long) value.length;
	}

	void add(byte[] key, long child) {
		this.children.add(child);
		add(key, NONE);
	}

	int count() {
		return this.keys.size();
	}

	byte[] firstKey() {
		return this.keys.get(0);
	}

	/** The number of pages that the node needs, at least one. */
	int pages() {
		return (int) ((this.sizeBytes + BoltFormat.PAGE_BYTES - 1) / BoltFormat.PAGE_BYTES);
	}

	/** Writes the node to the beginning of a buffer of zeros. */
	void write(ByteBuffer target, long id) {
		target.putLong(id).putShort((short) this.pageFlag).putShort((short) count()).putInt(pages() - 1);
		int dataAt = BoltFormat.PAGE_HEADER_BYTES + BoltFormat.ELEMENT_BYTES * count();
		for (int i = 0; i < count(); i++) {
			int position = dataAt - target.position();
			if (this.pageFlag == BoltFormat.FLAG_BRANCH) {
				target.putInt(position).putInt(this.keys.get(i).length).putLong(this.children.get(i));
			}
			else {
				target.putInt(this.elementFlags)
					.putInt(position)
					.putInt(this.keys.get(i).length)
					.putInt(this.values.get(i).length);
			}
			dataAt += this.keys.get(i).length + this.values.get(i).length;
		}
		for (int i = 0; i < count(); i++) {
			target.put(this.keys.get(i)).put(this.values.get(i));
		}
	}

	void clear() {
		this.keys.clear();
		this.values.clear();
		this.children.clear();
		this.sizeBytes = BoltFormat.PAGE_HEADER_BYTES;
	}

}
