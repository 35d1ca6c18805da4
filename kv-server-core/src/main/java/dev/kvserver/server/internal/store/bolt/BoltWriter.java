package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Writes a bbolt file sequentially, with only a few pages in memory.
 * <p>
 * The first page of a file contains the root page and the number of pages, which are only
 * known at the end. bbolt writes the first page last, but a stream cannot go back, and a
 * temporary file would need as much disk space as the data. So the same entries are
 * written twice: first to a writer that only counts pages and returns the
 * {@link BoltLayout}, then to the real one. The entries must not change in between.
 * <p>
 * Not thread-safe.
 */
public final class BoltWriter {

	private static final long TRANSACTION = 2;

	private final PageSink sink;

	private final @Nullable BoltLayout layout;

	private final List<byte[]> bucketNames = new ArrayList<>();

	private final List<Long> bucketRoots = new ArrayList<>();

	private ByteBuffer buffer = BoltFormat.allocate(BoltFormat.PAGE_BYTES);

	private long nextPage;

	private int largestPages;

	private @Nullable BoltTree bucket;

	private BoltWriter(PageSink sink, @Nullable BoltLayout layout) {
		this.sink = sink;
		this.layout = layout;
	}

	/**
	 * Creates a writer that only counts pages.
	 * @return the writer; {@link #end()} returns the layout
	 */
	public static BoltWriter counting() {
		BoltWriter writer = new BoltWriter((pages) -> {
		}, null);
		writer.nextPage = BoltFormat.FIRST_PAGE;
		return writer;
	}

	/**
	 * Creates a writer that writes the first pages immediately.
	 * @param sink receives the pages
	 * @param layout the layout that a counting writer returned for the same entries
	 * @return the writer
	 */
	public static BoltWriter writing(PageSink sink, BoltLayout layout) {
		BoltWriter writer = new BoltWriter(sink, layout);
		// As in a copy made by bbolt, both pages have the same content.
		writer.writeMeta(layout, TRANSACTION);
		writer.writeMeta(layout, TRANSACTION - 1);
		return writer;
	}

	private void writeMeta(BoltLayout counted, long transaction) {
		ByteBuffer page = cleared(1);
		page.putLong(this.nextPage).putShort((short) BoltFormat.FLAG_META).putShort((short) 0).putInt(0);
		page.putInt(BoltFormat.MAGIC).putInt(BoltFormat.VERSION).putInt(BoltFormat.PAGE_BYTES).putInt(0);
		page.putLong(counted.root()).putLong(0).putLong(BoltFormat.NO_FREE_LIST);
		page.putLong(counted.pages()).putLong(transaction);
		page.putLong(BoltFormat.checksum(page, BoltFormat.PAGE_HEADER_BYTES));
		this.sink.write(page.rewind());
		this.nextPage++;
	}

	/**
	 * Begins a bucket. The previous one must have ended.
	 * @param name the name, which must follow the previous one in unsigned byte order
	 */
	public void beginBucket(byte[] name) {
		if (this.bucket != null) {
			throw new IllegalStateException("the previous bucket has not ended");
		}
		this.bucketNames.add(name);
		this.bucket = new BoltTree(this, false);
	}

	/**
	 * Adds an entry to the current bucket.
	 * @param key the key of 1 to 32,768 bytes, which must follow the previous one in
	 * unsigned byte order; must not be changed after the call
	 * @param value the value, may be empty
	 * @throws IllegalArgumentException if the key is empty, too long or out of order
	 */
	public void put(byte[] key, byte[] value) {
		put(key, ByteBuffer.wrap(value));
	}

	/** Adds an entry with the remaining bytes of a buffer, which are copied. */
	public void put(byte[] key, ByteBuffer value) {
		requireNonNull(this.bucket, "no bucket has begun").put(key, value);
	}

	/**
	 * Whether bbolt can store a key.
	 * @param key the key
	 * @return {@code false} if it is empty or too long
	 */
	public static boolean isKey(byte[] key) {
		return key.length > 0 && key.length <= BoltFormat.MAX_KEY_BYTES;
	}

	/** Ends the current bucket. */
	public void endBucket() {
		this.bucketRoots.add(requireNonNull(this.bucket, "no bucket has begun").end());
		this.bucket = null;
	}

	/**
	 * Ends the file. The last bucket must have ended.
	 * @return the layout
	 * @throws IllegalStateException if it differs from the layout that was counted
	 */
	public BoltLayout end() {
		BoltTree tree = new BoltTree(this, true);
		for (int i = 0; i < this.bucketNames.size(); i++) {
			byte[] header = BoltFormat.allocate(BoltFormat.BUCKET_HEADER_BYTES)
				.putLong(this.bucketRoots.get(i))
				.array();
			tree.put(this.bucketNames.get(i), ByteBuffer.wrap(header));
		}
		long root = tree.end();
		BoltLayout written = new BoltLayout(this.nextPage, root);
		if (this.layout != null && !this.layout.equals(BoltLayout.UNKNOWN) && !this.layout.equals(written)) {
			throw new IllegalStateException("layout: " + written + " (expected: " + this.layout + ")");
		}
		return written;
	}

	/** The size of the largest node that has been written or counted. */
	public long largestNodeBytes() {
		return (long) this.largestPages * BoltFormat.PAGE_BYTES;
	}

	/** Writes and clears a node, and returns its page. */
	long write(BoltNode node) {
		int pages = node.pages();
		long id = this.nextPage;
		this.largestPages = Math.max(this.largestPages, pages);
		if (this.layout != null) {
			ByteBuffer target = cleared(pages);
			node.write(target, id);
			this.sink.write(target.rewind());
		}
		node.clear();
		this.nextPage += pages;
		return id;
	}

	/** Returns a buffer of zeros, which is reused. */
	private ByteBuffer cleared(int pages) {
		int bytes = Math.multiplyExact(pages, BoltFormat.PAGE_BYTES);
		if (bytes > this.buffer.capacity()) {
			this.buffer = BoltFormat.allocate(bytes);
		}
		Arrays.fill(this.buffer.array(), this.buffer.arrayOffset(), bytes, (byte) 0);
		return this.buffer.clear().limit(bytes);
	}

}
