package dev.kvserver.server.internal.support.metrics;

/**
 * Metrics of operations on the store.
 */
public final class OperationMetrics {

	/** Reads. */
	private final Counter ranges = new Counter();

	private final Counter puts = new Counter();

	/** Deletes, each of a key or a range. */
	private final Counter deletes = new Counter();

	/** Transactions with more than one operation. */
	private final Counter txns = new Counter();

	/** The size of all keys and values that were put. */
	private final Counter putBytes = new Counter();

	public Counter ranges() {
		return this.ranges;
	}

	public Counter puts() {
		return this.puts;
	}

	public Counter deletes() {
		return this.deletes;
	}

	public Counter txns() {
		return this.txns;
	}

	public Counter putBytes() {
		return this.putBytes;
	}

	void register(MetricRegistry registry, WatchMetrics watches) {
		registry.counter("etcd_mvcc_range_total", "Total number of ranges seen by this member.",
				() -> this.ranges.value() + watches.previousReads().value());
		registry.counter("etcd_mvcc_put_total", "Total number of puts seen by this member.", this.puts);
		registry.counter("etcd_mvcc_delete_total", "Total number of deletes seen by this member.", this.deletes);
		registry.counter("etcd_mvcc_txn_total", "Total number of txns seen by this member.", this.txns);
		registry.sizes("etcd_debugging_mvcc_total_put_size_in_bytes",
				"The total size of put kv pairs seen by this member.", this.putBytes);
	}

}
