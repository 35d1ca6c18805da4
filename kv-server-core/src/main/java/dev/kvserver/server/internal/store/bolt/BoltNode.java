package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A node that is being filled: a leaf with values, or a branch with child pages. */
final class BoltNode {

	private final int pageFlag;

	private final int elementFlags;

	private final List<byte[]> keys = new ArrayList<>();

	/** Each key, followed by its value. */
	private ByteBuffer data = ByteBuffer.allocate(BoltFormat.PAGE_BYTES);

	private final List<Integer> valueSizes = new ArrayList<>();

	private final List<Long> children = new ArrayList<>();

	private long sizeBytes = BoltFormat.PAGE_HEADER_BYTES;

	private BoltNode(int pageFlag, int elementFlags) {
		this.pageFlag = pageFlag;
		this.elementFlags = elementFlags;
	}

	/** Creates a leaf. Its elements are either all buckets or all values. */
	static BoltNode leaf(boolean holdsBuckets) {
		return new BoltNode(BoltFormat.FLAG_LEAF, holdsBuckets ? BoltFormat.FLAG_BUCKET : 0);
	}

	static BoltNode branch() {
		return new BoltNode(BoltFormat.FLAG_BRANCH, 0);
	}

	/**
	 * Whether an element fits, or this is a leaf that should overflow to avoid wasting
	 * space.
	 */
	boolean fits(byte[] key, int valueBytes) {
		long free = (long) pages() * BoltFormat.PAGE_BYTES - this.sizeBytes;
		return BoltFormat.ELEMENT_BYTES + key.length + (long) valueBytes <= free
				|| (this.pageFlag == BoltFormat.FLAG_LEAF && free > this.sizeBytes / 16);
	}

	void add(byte[] key, ByteBuffer value) {
		int bytes = key.length + value.remaining();
		if (bytes > this.data.remaining()) {
			this.data = ByteBuffer.allocate(this.data.capacity() + bytes).put(this.data.flip());
		}
		this.keys.add(key);
		this.valueSizes.add(value.remaining());
		this.data.put(key).put(value);
		this.sizeBytes += BoltFormat.ELEMENT_BYTES + bytes;
	}

	void add(byte[] key, long child) {
		this.children.add(child);
		add(key, ByteBuffer.allocate(0));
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
					.putInt(this.valueSizes.get(i));
			}
			dataAt += this.keys.get(i).length + this.valueSizes.get(i);
		}
		target.put(this.data.array(), 0, this.data.position());
	}

	void clear() {
		this.keys.clear();
		this.valueSizes.clear();
		this.data.clear();
		this.children.clear();
		this.sizeBytes = BoltFormat.PAGE_HEADER_BYTES;
	}

}
