package dev.kvserver.server.internal.support.memory;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of data that stays on the heap until clients delete it: the index of
 * all keys, data in memory, leases, users and watches. It includes the memory for
 * deleting all keys at once.
 * <p>
 * Servers that share their data can keep the values in different places. Then there is a
 * {@link Limit} for each kind of server, and the heap is full when either is reached.
 * <p>
 * Where a limit is below the share of this server, what only this server holds takes the
 * difference first, and just the rest counts against the limit.
 * <p>
 * Thread-safe; no method blocks.
 */
public final class HeapQuota {

	private static final Logger logger = LoggerFactory.getLogger(HeapQuota.class);

	private final long shareBytes;

	private volatile List<Limit> limits;

	private volatile LongSupplier local = () -> 0;

	private final List<ToLongFunction<Limit>> parts = new CopyOnWriteArrayList<>();

	private final AtomicBoolean full = new AtomicBoolean();

	/** Creates a limit of so many bytes. */
	public HeapQuota(long bytesMax) {
		this.shareBytes = bytesMax;
		this.limits = List.of(new Limit(bytesMax, true, ""));
	}

	/**
	 * Adds a part of the server to the memory in use.
	 * @param bytes returns the approximate size of the part; called often, by any thread
	 */
	public void count(LongSupplier bytes) {
		countPerLimit((limit) -> bytes.getAsLong());
	}

	/** Adds a part whose size depends on the limit against which it counts. */
	public void countPerLimit(ToLongFunction<Limit> bytes) {
		this.parts.add(bytes);
	}

	/** Sets the part that is not replicated. It is called often, by any thread. */
	public void countLocal(LongSupplier bytes) {
		this.local = bytes;
	}

	/** Replaces the limits, of which there must be at least one. */
	public void limit(List<Limit> limits) {
		this.limits = List.copyOf(limits);
	}

	public List<Limit> limits() {
		return this.limits;
	}

	/** Returns the limit of which the largest part is used. */
	public Limit fullest() {
		return highest((limit) -> (double) bytes(limit) / limit.bytesMax());
	}

	/** Returns the first limit with the highest score. A single one is not scored. */
	public Limit highest(ToDoubleFunction<Limit> score) {
		List<Limit> all = this.limits;
		return (all.size() == 1) ? all.get(0) : Collections.max(all, Comparator.comparingDouble(score));
	}

	/** Returns the lowest limit in bytes. */
	public long bytesMax() {
		return highest((limit) -> (double) -limit.bytesMax()).bytesMax();
	}

	/** Returns the approximate memory that counts against a limit, in bytes. */
	public long bytes(Limit limit) {
		long spare = Math.max(0, this.shareBytes - limit.bytesMax());
		return replicatedBytes(limit) + Math.max(0, this.local.getAsLong() - spare);
	}

	/**
	 * Returns the approximate bytes in use on this server.
	 * @param holdsValues whether it keeps the values in its heap
	 */
	public long totalBytes(boolean holdsValues) {
		Limit own = highest((limit) -> (limit.holdsValues() == holdsValues) ? 1 : 0);
		return replicatedBytes(own) + this.local.getAsLong();
	}

	private long replicatedBytes(Limit limit) {
		long bytes = 0;
		for (int i = 0; i < this.parts.size(); i++) {
			bytes += this.parts.get(i).applyAsLong(limit);
		}
		return bytes;
	}

	/**
	 * Returns the memory that is left under all limits. Caches can use it.
	 * @return bytes, at least 0
	 */
	public long free() {
		return free(highest((limit) -> (double) -free(limit)));
	}

	/** Returns the bytes that are left under a limit, at least 0. */
	public long free(Limit limit) {
		return Math.max(0, limit.bytesMax() - bytes(limit));
	}

	/**
	 * Whether a limit is reached. Then a sixteenth of the memory has to be freed before
	 * this ends.
	 * @return {@code true} if nothing may be added
	 */
	public boolean isFull() {
		boolean before = this.full.get();
		Limit limit = fullest();
		long used = bytes(limit);
		boolean now = used >= (before ? limit.bytesMax() - limit.bytesMax() / 16 : limit.bytesMax());
		if (now != before && this.full.compareAndSet(before, now)) {
			log(now, used, limit);
		}
		return now;
	}

	/** Returns the last result of {@link #isFull()}, which is faster. */
	public boolean wasFull() {
		return this.full.get();
	}

	private void log(boolean now, long used, Limit limit) {
		if (now) {
			logger.warn("Keys, leases and watches use {} MB of the heap, and the limit is {} MB. Writes that need "
					+ "memory are rejected until keys are deleted and compacted, or the server gets more memory{}",
					used >> 20, limit.bytesMax() >> 20, limit.limitedBy().isEmpty() ? "" : ". " + limit.limitedBy());
		}
		else {
			logger.info("The heap has memory for further keys again. Writes are accepted");
		}
	}

	/**
	 * The heap that the data may take on one kind of server.
	 *
	 * @param bytesMax the limit in bytes
	 * @param holdsValues whether the values count, or only their index
	 * @param limitedBy describes the server whose heap keeps the limit low, or is empty
	 */
	public record Limit(long bytesMax, boolean holdsValues, String limitedBy) {
	}

}
