package dev.kvserver.jdbc.internal.log;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MemoryPlan;
import dev.kvserver.server.options.MemoryShare;

/**
 * The memory that this instance has for the data.
 *
 * @param bytes the share of the heap for keys, leases and watchers
 */
public record HeapCapacity(long bytes) {

	/** A full store also has its reserve, and the writes that were under way. */
	private static final long EXCESS_BYTES = 8 << 20;

	public static HeapCapacity of(KvServerOptions options) {
		return new HeapCapacity(MemoryPlan.of(options).bytes(MemoryShare.DATA));
	}

	/** Refuses data before it fills the heap, which the application needs, too. */
	public void require(long usedBytes) {
		require(usedBytes, this.bytes + this.bytes / 4 + EXCESS_BYTES);
	}

	/** Refuses data for which this instance would stop the writes of larger ones. */
	void requireRoom(long usedBytes) {
		require(usedBytes, this.bytes);
	}

	private void require(long usedBytes, long bytesMax) {
		if (usedBytes > bytesMax) {
			throw new StorageException("""
					The store in the database needs at least %d MB of the heap, but this instance only has %d MB for \
					it. Increase the heap (-Xmx) or 'kv.server.memory'""".formatted(usedBytes >> 20, this.bytes >> 20),
					null);
		}
	}

}
