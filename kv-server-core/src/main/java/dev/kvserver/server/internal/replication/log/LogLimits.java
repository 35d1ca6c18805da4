package dev.kvserver.server.internal.replication.log;

import java.util.function.IntSupplier;
import java.util.function.Predicate;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;

/**
 * Limits for requests that wait to be logged or applied.
 *
 * @param maxRequestBytes the largest encoded request, in bytes
 * @param maxQueueBytes the memory for proposals that are not in the log yet, in bytes
 * @param maxBatchBytes the encoded size at which a batch is complete; the last request
 * may exceed it
 * @param format whether the active format level allows a request
 */
public record LogLimits(int maxRequestBytes, long maxQueueBytes, int maxBatchBytes,
		Predicate<InternalRaftRequest> format) {

	/**
	 * The defaults for a server with plenty of memory, with etcd's request limit.
	 */
	public static final LogLimits DEFAULTS = new LogLimits(3 * 512 * 1024, 64L << 20, 8 << 20, EntryLevels::isKnown);

	/**
	 * Validates the limits.
	 */
	public LogLimits {
		requirePositive("maxRequestBytes", maxRequestBytes);
		requirePositive("maxQueueBytes", maxQueueBytes);
		requirePositive("maxBatchBytes", maxBatchBytes);
	}

	/**
	 * Returns a copy with a different maximum request size.
	 * @param maxRequestBytes the largest encoded request, in bytes, above 0
	 * @return the limits
	 */
	public LogLimits withMaxRequestBytes(int maxRequestBytes) {
		return new LogLimits(maxRequestBytes, this.maxQueueBytes, this.maxBatchBytes, this.format);
	}

	/** Returns a copy with the queue size and the batch size of a memory plan. */
	public LogLimits within(MemoryPlan plan) {
		return new LogLimits(this.maxRequestBytes, plan.bytes(MemoryShare.PROPOSALS), plan.batchBytes(), this.format);
	}

	/**
	 * Returns a copy that rejects requests if they require a higher format level than the
	 * active one.
	 */
	public LogLimits withFormat(EntryLevels levels, IntSupplier activeLevel) {
		return new LogLimits(this.maxRequestBytes, this.maxQueueBytes, this.maxBatchBytes,
				(request) -> levels.allows(request, activeLevel.getAsInt()));
	}

	private static void requirePositive(String name, long value) {
		if (value <= 0) {
			throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
		}
	}

}
