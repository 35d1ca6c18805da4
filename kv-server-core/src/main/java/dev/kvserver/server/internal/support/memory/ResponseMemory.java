package dev.kvserver.server.internal.support.memory;

import java.util.Locale;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one response, from building it until it is passed to the port. The size
 * that is known in advance has already been taken from the budget. If the response grows
 * beyond that size while it is built, more memory is taken as long as the budget has
 * room.
 * <p>
 * Not thread-safe; used by the thread that builds the response.
 */
public final class ResponseMemory {

	/** Responses up to this size are not counted. */
	public static final int FREE_BYTES = 16 << 10;

	private static final int STEP_BYTES = 256 << 10;

	private final @Nullable MemoryBudget budget;

	/** The size up to which no more memory has to be taken. */
	private long available;

	private long taken;

	private long used;

	private ResponseMemory(@Nullable MemoryBudget budget, long available, long taken) {
		this.budget = budget;
		this.available = available;
		this.taken = taken;
	}

	/**
	 * Creates the memory of a response that is counted in a budget.
	 * @param budget the budget
	 * @param taken the number of bytes that were already taken from the budget; released
	 * by {@link #release()}
	 * @return the memory
	 */
	public static ResponseMemory of(MemoryBudget budget, long taken) {
		return new ResponseMemory(budget, Math.max(taken, FREE_BYTES), taken);
	}

	/**
	 * Creates the memory of a response that is not counted in a budget.
	 * @param maxBytes the size above which {@link #add} throws a
	 * {@link MemoryShortageException}
	 * @return the memory
	 */
	public static ResponseMemory uncounted(long maxBytes) {
		return new ResponseMemory(null, maxBytes, 0);
	}

	/**
	 * Creates the error for a response that is larger than the whole budget.
	 * @param bytes the size of the response
	 * @param maxBytes the size of the budget
	 * @return the error
	 */
	public static EtcdException tooLarge(long bytes, long maxBytes) {
		return EtcdError.RESPONSE_TOO_LARGE.exception(String.format(Locale.ROOT,
				"kvserver: the request would take %.1f MB of memory, more than the %.1f MB for all requests; "
						+ "read less at a time with a limit, or use RangeStream; delete smaller ranges; "
						+ "or raise 'kv.server.memory' (the command: --memory-bytes)",
				megabytes(bytes), megabytes(maxBytes)));
	}

	private static double megabytes(long bytes) {
		return bytes / (double) (1 << 20);
	}

	/**
	 * Counts data that is added to the response.
	 * @param bytes the size of the data; negative if data is removed
	 * @throws EtcdException {@code RESPONSE_TOO_LARGE} if the response is larger than the
	 * budget
	 * @throws MemoryShortageException if there is not enough memory at the moment
	 */
	public void add(long bytes) {
		this.used += bytes;
		if (this.used > this.available) {
			takeMore();
		}
	}

	private void takeMore() {
		if (this.budget == null) {
			throw new MemoryShortageException(this.used);
		}
		if (this.used > this.budget.maxBytes()) {
			throw tooLarge(this.used, this.budget.maxBytes());
		}
		if (this.budget.bytes() >= this.budget.maxBytes()) {
			throw new MemoryShortageException(Math.min(2 * this.used, this.budget.maxBytes()));
		}
		long more = this.used - this.taken + STEP_BYTES;
		this.budget.take(more);
		this.taken += more;
		this.available = this.taken;
	}

	/** Resets the counted size before the response is built again. */
	public void restart() {
		this.used = 0;
	}

	/**
	 * Releases a part of the response that is counted elsewhere from now on, and all
	 * memory that was taken but not used.
	 * @param bytes the size of the part
	 */
	public void releasePart(long bytes) {
		long left = Math.min(this.taken, Math.max(0, this.used - bytes));
		if (this.budget != null && left < this.taken) {
			this.budget.release(this.taken - left);
			this.taken = left;
		}
	}

	/** Releases all memory of the response. Calling it again has no effect. */
	public void release() {
		if (this.budget != null && this.taken > 0) {
			this.budget.release(this.taken);
			this.taken = 0;
		}
	}

}
