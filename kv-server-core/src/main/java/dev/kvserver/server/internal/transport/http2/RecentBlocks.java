package dev.kvserver.server.internal.transport.http2;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * Recently decoded header blocks and their fields. The same bytes mean the same fields as
 * long as the header table does not change. Most clients refer to the table for repeated
 * fields, but some, such as clients based on nghttp2, always send the path as a literal.
 * Confined to the connection's event loop.
 */
final class RecentBlocks {

	/** The cache is small, since most clients call only a few methods. */
	private static final int KEPT = 4;

	private static final int MAX_KEPT_BYTES = 256;

	private static final int MAX_KEPT_FIELDS = 16;

	private static final int FIELD_BYTES = 128;

	/** Hashes of blocks that occurred once. A block is stored when it occurs again. */
	private final int[] hashes = new int[KEPT];

	private int nextHash;

	private final @Nullable Block[] blocks = new Block[KEPT];

	private int nextBlock;

	private boolean empty = true;

	/**
	 * Looks up a header block, and adds its cached fields to the given list.
	 * @return whether the block was in the cache
	 */
	boolean add(byte[] in, int from, int to, HeaderList fields) {
		if (this.empty) {
			return false;
		}
		for (Block block : this.blocks) {
			if (block != null && Arrays.equals(block.bytes, 0, block.bytes.length, in, from, to)) {
				for (HeaderField field : block.fields) {
					fields.add(field);
				}
				return true;
			}
		}
		return false;
	}

	/**
	 * Offers a decoded block to the cache. The block must not have changed the header
	 * table.
	 */
	void decoded(byte[] in, int from, int to, HeaderList fields) {
		if (to - from > MAX_KEPT_BYTES || fields.perRequest() != null || fields.isTooLarge()
				|| fields.count() > MAX_KEPT_FIELDS) {
			return;
		}
		int hash = 1;
		for (int i = from; i < to; i++) {
			hash = 31 * hash + in[i];
		}
		for (int seen : this.hashes) {
			if (seen == hash) {
				this.blocks[this.nextBlock] = new Block(Arrays.copyOfRange(in, from, to), fields.toArray());
				this.nextBlock = (this.nextBlock + 1) % KEPT;
				this.empty = false;
				return;
			}
		}
		this.hashes[this.nextHash] = hash;
		this.nextHash = (this.nextHash + 1) % KEPT;
	}

	/** An upper bound for the memory used by the cached blocks. */
	int heapBytes() {
		return this.empty ? 0 : KEPT * MAX_KEPT_FIELDS * FIELD_BYTES;
	}

	/** Called when the header table has changed. */
	void clear() {
		if (!this.empty) {
			Arrays.fill(this.blocks, null);
			this.empty = true;
		}
	}

	/** A block and its fields. */
	private static final class Block {

		private final byte[] bytes;

		private final HeaderField[] fields;

		Block(byte[] bytes, HeaderField[] fields) {
			this.bytes = bytes;
			this.fields = fields;
		}

	}

}
