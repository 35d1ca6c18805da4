package dev.kvserver.server.internal.store.bolt;

/**
 * The layout of a file. The first page contains it, so it has to be known before the file
 * is written.
 *
 * @param pages the number of pages, including both meta pages
 * @param root the root page of the tree of buckets
 */
public record BoltLayout(long pages, long root) {

	/**
	 * A placeholder for a file whose first pages are written again when the layout is
	 * known.
	 */
	public static final BoltLayout UNKNOWN = new BoltLayout(0, 0);

	/** The size of the file. */
	public long sizeBytes() {
		return this.pages * BoltFormat.PAGE_BYTES;
	}

}
