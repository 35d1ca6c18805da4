package dev.kvserver.server.internal.store.bolt;

/**
 * The layout of a file. The first page contains it, so it has to be known before the file
 * is written.
 *
 * @param pages the number of pages, including both meta pages
 * @param root the root page of the tree of buckets
 */
public record BoltLayout(long pages, long root) {

	/** The size of the file. */
	public long sizeBytes() {
		return this.pages * BoltFormat.PAGE_BYTES;
	}

}
