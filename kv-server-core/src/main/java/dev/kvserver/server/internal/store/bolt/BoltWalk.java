package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.ObjIntConsumer;

import org.jspecify.annotations.Nullable;

/**
 * A traversal of one tree. Each page may only occur once, so that cycles are detected,
 * and keys must be in ascending order and within the range of their branch.
 */
final class BoltWalk {

	/** More than any real tree has: a branch of 4 KiB has about a hundred elements. */
	private static final int MAX_DEPTH = 32;

	/** The limit for a page with its overflow pages. etcd's values are much smaller. */
	private static final int MAX_PAGE_BYTES = 128 << 20;

	private final BoltFile file;

	private final BoltMeta meta;

	private final BitSet visited = new BitSet();

	private byte @Nullable [] lastKey;

	BoltWalk(BoltFile file, BoltMeta meta) {
		this.file = file;
		this.meta = meta;
	}

	void tree(long root, ObjIntConsumer<BoltPage> visitor) {
		walk(page(root), null, 1, visitor);
	}

	/** Reads a small bucket, which is stored in the value of its element. */
	void inline(ByteBuffer value, long offset, ObjIntConsumer<BoltPage> visitor) {
		int base = BoltFormat.BUCKET_HEADER_BYTES;
		if (value.limit() < base + BoltFormat.PAGE_HEADER_BYTES) {
			throw this.file.damaged(offset, "an incomplete bucket of " + value.limit() + " bytes");
		}
		BoltPage page = new BoltPage(this.file, value, base, offset + base);
		if (!page.isLeaf()) {
			throw this.file.damaged(offset, "expected a leaf, but found a branch");
		}
		walk(page, null, 1, visitor);
	}

	private void walk(BoltPage page, byte @Nullable [] end, int depth, ObjIntConsumer<BoltPage> visitor) {
		for (int i = 0; i < page.count(); i++) {
			byte[] key = page.key(i);
			boolean ascends = this.lastKey == null || Arrays.compareUnsigned(this.lastKey, key) < 0;
			if (!ascends || (end != null && Arrays.compareUnsigned(key, end) >= 0)) {
				throw page.damaged(i, "a key out of order");
			}
			if (page.isLeaf()) {
				this.lastKey = key;
				visitor.accept(page, i);
			}
			else {
				if (depth == MAX_DEPTH) {
					throw page.damaged(i, "a tree of more than " + MAX_DEPTH + " levels");
				}
				child(page, i, end, depth, visitor);
			}
		}
	}

	private void child(BoltPage branch, int index, byte @Nullable [] end, int depth, ObjIntConsumer<BoltPage> visitor) {
		boolean last = index + 1 == branch.count();
		byte[] childEnd = last ? end : branch.key(index + 1);
		BoltPage page = page(branch.child(index));
		if (page.count() > 0 && Arrays.compareUnsigned(page.key(0), branch.key(index)) < 0) {
			throw page.damaged(0, "a key out of order");
		}
		walk(page, childEnd, depth + 1, visitor);
	}

	private BoltPage page(long id) {
		if (id < BoltFormat.FIRST_PAGE || id >= this.meta.pages()) {
			throw this.file.damaged(0, "a reference to page " + Long.toUnsignedString(id) + " of " + this.meta.pages());
		}
		long offset = id * this.meta.pageBytes();
		ByteBuffer first = bytes(offset, this.meta.pageBytes());
		if (first.getLong(0) != id) {
			throw this.file.damaged(offset,
					"expected page " + id + ", but found page " + Long.toUnsignedString(first.getLong(0)));
		}
		long overflow = first.getInt(12) & 0xffffffffL;
		long length = (overflow + 1) * this.meta.pageBytes();
		if (id + overflow >= this.meta.pages() || length > MAX_PAGE_BYTES) {
			throw this.file.damaged(offset + 12, "invalid length of a page: " + length + " bytes");
		}
		int from = (int) id;
		int end = (int) (id + overflow + 1);
		int taken = this.visited.nextSetBit(from);
		if (taken >= 0 && taken < end) {
			throw this.file.damaged(offset, "a second reference to the same page");
		}
		this.visited.set(from, end);
		return new BoltPage(this.file, (overflow == 0) ? first : bytes(offset, (int) length), 0, offset);
	}

	private ByteBuffer bytes(long offset, int length) {
		ByteBuffer bytes = this.file.read(offset, length);
		if (bytes == null) {
			throw this.file.damaged(offset, "the file ends here");
		}
		return bytes;
	}

}
