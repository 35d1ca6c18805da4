package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Builds the tree of a bucket from entries in ascending order. Only one node per level is
 * in memory. A full node is written and becomes an element of its parent, so the file
 * contains each node after its children:
 *
 * <pre>
 *             page 4
 *            /      \
 *       page 2      page 3
 * </pre>
 *
 * A full node is only written when the next element arrives. As a result, no level is
 * empty at the end, and a branch at the root has at least two elements.
 */
final class BoltTree {

	/** Branches with a single element would add levels indefinitely. */
	private static final int MIN_BRANCH_ELEMENTS = 2;

	private final BoltWriter writer;

	private final List<BoltNode> levels = new ArrayList<>();

	private byte @Nullable [] lastKey;

	BoltTree(BoltWriter writer, boolean holdsBuckets) {
		this.writer = writer;
		this.levels.add(BoltNode.leaf(holdsBuckets));
	}

	void put(byte[] key, ByteBuffer value) {
		if (!BoltWriter.isKey(key)) {
			throw new IllegalArgumentException(
					"key: " + key.length + " bytes (expected: 1 to " + BoltFormat.MAX_KEY_BYTES + ")");
		}
		if (this.lastKey != null && Arrays.compareUnsigned(this.lastKey, key) >= 0) {
			throw new IllegalArgumentException(
					"key: " + Arrays.toString(key) + " (expected: greater than " + Arrays.toString(this.lastKey) + ")");
		}
		this.lastKey = key;
		BoltNode leaf = this.levels.get(0);
		if (leaf.count() > 0 && !leaf.fits(key, value.remaining())) {
			flush(0);
		}
		leaf.add(key, value);
	}

	/** Writes a node and adds it to its parent. */
	private void flush(int level) {
		BoltNode node = this.levels.get(level);
		byte[] firstKey = node.firstKey();
		long page = this.writer.write(node);
		if (level + 1 == this.levels.size()) {
			this.levels.add(BoltNode.branch());
		}
		BoltNode parent = this.levels.get(level + 1);
		if (parent.count() >= MIN_BRANCH_ELEMENTS && !parent.fits(firstKey, 0)) {
			flush(level + 1);
		}
		parent.add(firstKey, page);
	}

	/** Writes the remaining nodes, and returns the page of the root. */
	long end() {
		int level = 0;
		while (level + 1 < this.levels.size()) {
			flush(level);
			level++;
		}
		return this.writer.write(this.levels.get(level));
	}

}
