package dev.kvserver.server.internal.store.storage;

import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.PortOptions;

/**
 * The options of a RocksDB store.
 *
 * @param writeBufferBytes the size of a write buffer in memory, which RocksDB flushes
 * when it is full; there are up to four at a time
 * @param blockCacheBytes the size of the cache for blocks of files
 * @param maxOpenFiles the maximum number of open files. It must be well above the number
 * of files in the store, since reopening a file reads its whole index
 * @param maxBackgroundJobs the maximum number of threads that flush and compact files
 */
public record RocksOptions(long writeBufferBytes, long blockCacheBytes, int maxOpenFiles, int maxBackgroundJobs) {

	/** A quarter of the files that the process can open, up to 8,192. */
	private static final int MAX_FILES = Math.max(32, PortOptions.builder().build().maxConnections() / 2);

	/**
	 * The default options, sized for this JVM's heap, a few cores and a store of up to
	 * 100 GB.
	 */
	public static final RocksOptions DEFAULTS = new RocksOptions(MemoryPlan.writeBufferBytes(),
			MemoryPlan.blockCacheBytes(), MAX_FILES, 2);

	/**
	 * Returns the same options with another block cache.
	 * @param bytes its size, 0 or more
	 * @return the options
	 */
	public RocksOptions withBlockCacheBytes(long bytes) {
		return new RocksOptions(this.writeBufferBytes, bytes, this.maxOpenFiles, this.maxBackgroundJobs);
	}

}
