package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;

/**
 * Reads a bbolt file that is not being written to. The content is not trusted: any file
 * results in entries or a {@link BoltFormatException}, and reading keeps only the pages
 * of one path from the root to a leaf in memory.
 * <p>
 * Not thread-safe. All methods block.
 */
public final class BoltReader implements AutoCloseable {

	private final BoltFile file;

	private final BoltMeta meta;

	/** The element of each bucket in the tree of buckets. */
	private final TreeMap<byte[], Bucket> buckets = new TreeMap<>(Arrays::compareUnsigned);

	private BoltReader(BoltFile file) {
		this.file = file;
		this.meta = BoltMeta.read(file);
		BoltWalk walk = new BoltWalk(file, this.meta);
		walk.tree(this.meta.root(), (page, index) -> {
			if (!page.isBucket(index)) {
				throw page.damaged(index, "expected a bucket, but found a value");
			}
			this.buckets.put(page.key(index), new Bucket(bucket(page, index), page.valueOffset(index)));
		});
	}

	private static ByteBuffer bucket(BoltPage page, int index) {
		return ByteBuffer.wrap(page.value(index)).order(ByteOrder.LITTLE_ENDIAN);
	}

	/**
	 * Opens a file and reads the names of its buckets.
	 * @param path the file
	 * @param sizeBytes the size of the database, which may be followed by other data
	 * @return the reader
	 * @throws BoltFormatException if the file cannot be read or is not a bbolt file
	 */
	public static BoltReader open(Path path, long sizeBytes) {
		BoltFile file = BoltFile.open(path, sizeBytes);
		try {
			return new BoltReader(file);
		}
		catch (Throwable ex) {
			file.close();
			throw ex;
		}
	}

	/**
	 * The names of all buckets.
	 * @return the names in unsigned byte order
	 */
	public List<byte[]> buckets() {
		return List.copyOf(this.buckets.keySet());
	}

	/**
	 * Reads all entries of a bucket in unsigned byte order of the keys.
	 * @param name the name of the bucket; an absent bucket has no entries
	 * @param visitor called for each entry
	 * @throws BoltFormatException if a page is invalid; the visitor has received the
	 * entries before it
	 */
	public void read(byte[] name, Visitor visitor) {
		Bucket bucket = this.buckets.get(name);
		if (bucket == null) {
			return;
		}
		BoltWalk walk = new BoltWalk(this.file, this.meta);
		ObjIntConsumer<BoltPage> elements = (page, index) -> {
			if (page.isBucket(index)) {
				throw page.damaged(index, "expected a value, but found a bucket");
			}
			visitor.entry(page.key(index), page.value(index));
		};
		ByteBuffer header = bucket.value;
		if (header.limit() < BoltFormat.BUCKET_HEADER_BYTES) {
			throw this.file.damaged(bucket.offset, "an incomplete bucket of " + header.limit() + " bytes");
		}
		long root = header.getLong(0);
		if (root != 0) {
			walk.tree(root, elements);
		}
		else {
			walk.inline(header, bucket.offset, elements);
		}
	}

	@Override
	public void close() {
		this.file.close();
	}

	/** Receives the entries of a bucket. */
	@FunctionalInterface
	public interface Visitor {

		/**
		 * Receives an entry.
		 * @param key the key, not empty
		 * @param value the value, possibly empty
		 */
		void entry(byte[] key, byte[] value);

	}

	/**
	 * The value of a bucket's element: its header, followed by its entries if they are
	 * few.
	 *
	 * @param value the bytes, in the byte order of the format
	 * @param offset the offset of the value in the file
	 */
	private record Bucket(ByteBuffer value, long offset) {
	}

}
