package dev.kvserver.server.internal.support.memory;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of data that stays on the heap until clients delete it: the index of
 * all keys, data in memory, leases, users and watches. It includes the memory for
 * deleting all keys at once.
 * <p>
 * Where the {@linkplain #limit limit} is below the share of this server, what only this
 * server holds takes the difference first, and just the rest counts against the limit.
 * <p>
 * Thread-safe; no method blocks.
 */
public final class HeapQuota {

	private static final Logger logger = LoggerFactory.getLogger(HeapQuota.class);

	private final long shareBytes;

	private volatile long bytesMax;

	private volatile LongSupplier local = () -> 0;

	private volatile String limitedBy = "";

	private final List<LongSupplier> parts = new CopyOnWriteArrayList<>();

	private final AtomicBoolean full = new AtomicBoolean();

	/** Creates a limit of so many bytes. */
	public HeapQuota(long bytesMax) {
		this.shareBytes = bytesMax;
		this.bytesMax = bytesMax;
	}

	/**
	 * Adds a part of the server to the memory in use.
	 * @param bytes returns the approximate size of the part; called often, by any thread
	 */
	public void count(LongSupplier bytes) {
		this.parts.add(bytes);
	}

	/** Sets the part that is not replicated. It is called often, by any thread. */
	public void countLocal(LongSupplier bytes) {
		this.local = bytes;
	}

	/**
	 * Changes the limit, for a server whose data has to fit into other heaps, too.
	 * @param bytes the limit
	 * @param limitedBy describes the server whose heap keeps the limit low, or is empty
	 */
	public void limit(long bytes, String limitedBy) {
		this.bytesMax = bytes;
		this.limitedBy = limitedBy;
	}

	/** Describes the server whose heap keeps the limit low; empty if there is none. */
	public String limitedBy() {
		return this.limitedBy;
	}

	/** Returns the limit in bytes. */
	public long bytesMax() {
		return this.bytesMax;
	}

	/** Returns the approximate memory that counts against the limit, in bytes. */
	public long bytes() {
		long spare = Math.max(0, this.shareBytes - this.bytesMax);
		return replicatedBytes() + Math.max(0, this.local.getAsLong() - spare);
	}

	/** Returns the approximate memory in use, in bytes. */
	public long totalBytes() {
		return replicatedBytes() + this.local.getAsLong();
	}

	private long replicatedBytes() {
		long bytes = 0;
		for (int i = 0; i < this.parts.size(); i++) {
			bytes += this.parts.get(i).getAsLong();
		}
		return bytes;
	}

	/**
	 * Returns the memory that is left. Caches can use it.
	 * @return bytes, at least 0
	 */
	public long free() {
		return Math.max(0, this.bytesMax - bytes());
	}

	/**
	 * Whether the limit is reached. Then a sixteenth of the memory has to be freed before
	 * this ends.
	 * @return {@code true} if nothing may be added
	 */
	public boolean isFull() {
		boolean before = this.full.get();
		long used = bytes();
		boolean now = used >= (before ? this.bytesMax - this.bytesMax / 16 : this.bytesMax);
		if (now != before && this.full.compareAndSet(before, now)) {
			log(now, used);
		}
		return now;
	}

	/** Returns the last result of {@link #isFull()}, which is faster. */
	public boolean wasFull() {
		return this.full.get();
	}

	private void log(boolean now, long used) {
		if (now) {
			logger.warn("Keys, leases and watches use {} MB of the heap, and the limit is {} MB. Writes that need "
					+ "memory are rejected until keys are deleted and compacted, or the server gets more memory{}",
					used >> 20, this.bytesMax >> 20, this.limitedBy.isEmpty() ? "" : ". " + this.limitedBy);
		}
		else {
			logger.info("The heap has memory for further keys again. Writes are accepted");
		}
	}

}
