package dev.kvserver.server.internal.support.memory;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the memory of data that stays on the heap until clients delete it: the index of
 * all keys, data in memory, leases, users and watches. The count includes the memory
 * needed to delete all keys at once.
 * <p>
 * For a store in a database, the {@link Limit} is the store's quota instead of this
 * server's share of the heap. The keys can have a second quota, and the store is full
 * when either quota is reached.
 * <p>
 * If a limit is below this server's share of the heap, the difference is available for
 * local (not replicated) data. Only the local data that exceeds this difference counts
 * against the limit.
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

	/** Creates a limit with the given size. */
	public HeapQuota(long maxBytes) {
		this.shareBytes = maxBytes;
		this.limits = List.of(new Limit(maxBytes, true, Source.HEAP));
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

	/**
	 * Sets the supplier for the size of the local (not replicated) data. The supplier is
	 * called often, by any thread.
	 */
	public void countLocal(LongSupplier bytes) {
		this.local = bytes;
	}

	/** Replaces the limits. The list must not be empty, and a quota must come first. */
	public void limit(List<Limit> limits) {
		this.limits = List.copyOf(limits);
	}

	public List<Limit> limits() {
		return this.limits;
	}

	/** Returns the quota of a store in a database, {@code null} for any other store. */
	public @Nullable Limit quota() {
		Limit first = this.limits.get(0);
		return (first.source() == Source.QUOTA) ? first : null;
	}

	/** Returns the limit with the highest utilization. */
	public Limit fullest() {
		return highest((limit) -> (double) bytes(limit) / limit.maxBytes());
	}

	/**
	 * Returns the first limit with the highest score. If there is only one limit, it is
	 * returned without scoring.
	 */
	public Limit highest(ToDoubleFunction<Limit> score) {
		List<Limit> all = this.limits;
		return (all.size() == 1) ? all.get(0) : Collections.max(all, Comparator.comparingDouble(score));
	}

	/** Returns the lowest limit in bytes. */
	public long maxBytes() {
		return highest((limit) -> (double) -limit.maxBytes()).maxBytes();
	}

	/** Returns the approximate memory that counts against a limit, in bytes. */
	public long bytes(Limit limit) {
		long spare = Math.max(0, this.shareBytes - limit.maxBytes());
		return replicatedBytes(limit) + Math.max(0, this.local.getAsLong() - spare);
	}

	/**
	 * Returns the approximate bytes in use on this server.
	 * @param holdsValues whether this server keeps the values on its heap
	 */
	public long totalBytes(boolean holdsValues) {
		return replicatedBytes(holdsValues) + this.local.getAsLong();
	}

	/** Returns the approximate size of the replicated data, with or without values. */
	public long replicatedBytes(boolean withValues) {
		Limit nearest = highest((limit) -> (limit.holdsValues() == withValues) ? 1 : 0);
		return replicatedBytes(new Limit(nearest.maxBytes(), withValues, nearest.source()));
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
		return Math.max(0, limit.maxBytes() - bytes(limit));
	}

	/**
	 * Whether a limit is reached. Once it is, the store counts as full until a sixteenth
	 * of the limit is free again.
	 * @return {@code true} if nothing may be added
	 */
	public boolean isFull() {
		boolean before = this.full.get();
		Limit limit = fullest();
		long used = bytes(limit);
		boolean now = used >= (before ? limit.maxBytes() - limit.maxBytes() / 16 : limit.maxBytes());
		if (now != before && this.full.compareAndSet(before, now)) {
			log(now, used, limit);
		}
		return now;
	}

	/** Returns the last result of {@link #isFull()}, without the cost of computing it. */
	public boolean wasFull() {
		return this.full.get();
	}

	private void log(boolean now, long used, Limit limit) {
		if (now) {
			logger.warn(
					"Keys, leases and watches use {} MB, and the limit is {} MB. Writes that need "
							+ "memory are rejected until keys are deleted and compacted, or you raise {}",
					used >> 20, limit.maxBytes() >> 20, limit.source().setting());
		}
		else {
			logger.info("The store has room for further keys again. Writes are accepted");
		}
	}

	/**
	 * The heap that the data may take.
	 *
	 * @param maxBytes the limit in bytes
	 * @param holdsValues whether the values count, or only their index
	 * @param source what sets the limit
	 */
	public record Limit(long maxBytes, boolean holdsValues, Source source) {
	}

	/** What sets a limit. */
	public enum Source {

		/** The memory of this server. */
		HEAP("the heap (-Xmx) or 'kv.server.memory'"),

		/** The quota of a store in a database. */
		QUOTA("'kv.server.store.quota' (the command: --quota-backend-bytes)"),

		/** The quota for the keys of a store in a database. */
		KEY_QUOTA("'kv.server.store.jdbc.key-quota' (the command: --database-key-quota-bytes)");

		private final String setting;

		Source(String setting) {
			this.setting = setting;
		}

		/** Returns the setting that changes the limit, for use in messages. */
		public String setting() {
			return this.setting;
		}

	}

}
