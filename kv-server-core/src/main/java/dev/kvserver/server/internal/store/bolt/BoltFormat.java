package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The constants of the format. A file consists of pages of equal size, and all numbers
 * are little-endian:
 *
 * <pre>
 *   page 0, 1   meta: the page of the root; the newer valid one is used
 *   page n      branch: keys and child pages; leaf: keys and values
 *
 *   page        id 8, flags 2, count 2, overflow 4 | elements | their bytes
 *   branch      position 4, key size 4, page 8                      per element
 *   leaf        flags 4, position 4, key size 4, value size 4       per element
 * </pre>
 *
 * Positions are relative to the element. A node that is larger than a page continues in
 * the {@code overflow} pages that follow. The root is a tree of buckets. Each bucket is a
 * leaf element with a flag, and its value contains the root page of the bucket's own
 * tree. If the root page is 0, the tree is a single leaf, which follows in the value.
 */
final class BoltFormat {

	static final int MAGIC = 0xED0CDAED;

	static final int VERSION = 2;

	/**
	 * The size of the pages that are written. Files that are read may have a different
	 * page size.
	 */
	static final int PAGE_BYTES = 4096;

	static final int PAGE_HEADER_BYTES = 16;

	static final int ELEMENT_BYTES = 16;

	static final int BUCKET_HEADER_BYTES = 16;

	static final int META_BYTES = 64;

	static final int FLAG_BRANCH = 0x01;

	static final int FLAG_LEAF = 0x02;

	static final int FLAG_META = 0x04;

	/** In a leaf element: the value is a bucket. */
	static final int FLAG_BUCKET = 0x01;

	/** The file has no list of free pages, so bbolt searches for them. */
	static final long NO_FREE_LIST = -1;

	/** bbolt's limit. */
	static final int MAX_KEY_BYTES = 32_768;

	static final int FIRST_PAGE = 2;

	private static final int CHECKED_BYTES = META_BYTES - Long.BYTES;

	private static final long FNV_OFFSET = 0xcbf29ce484222325L;

	private static final long FNV_PRIME = 0x100000001b3L;

	private BoltFormat() {
	}

	/** Allocates a buffer with the byte order of the format. */
	static ByteBuffer allocate(int size) {
		return ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
	}

	/** The FNV-64a checksum of a meta page. */
	static long checksum(ByteBuffer page, int metaAt) {
		long hash = FNV_OFFSET;
		for (int i = metaAt; i < metaAt + CHECKED_BYTES; i++) {
			hash = (hash ^ (page.get(i) & 0xff)) * FNV_PRIME;
		}
		return hash;
	}

}
