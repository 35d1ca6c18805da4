package dev.kvserver.server.internal.support.metrics;

import java.util.List;

/**
 * Metrics of the store, by etcd's rules (etcd-contract section 5.1): reads and writes
 * include those in transactions and internal ones of requests; deletes are counted by
 * request and not by key; only transactions with more than one operation count.
 *
 * @param operations reads, puts and deletes
 * @param reads how long requests that only read take, see {@link #RANGE}
 * @param ranges how long reading the store takes, with name 0
 * @param slowReads slow reads
 * @param commits how long a write to the storage takes
 * @param hashes how long hashing the whole store takes
 * @param revisionHashes how long hashing the history takes
 * @param compaction removal of old revisions
 * @param maintenance defragmentation and snapshots
 */
public record StoreMetrics(OperationMetrics operations, OutcomeHistograms reads, OutcomeHistograms ranges,
		SlowRequests slowReads, Histogram commits, Histogram hashes, Histogram revisionHashes,
		CompactionMetrics compaction, MaintenanceMetrics maintenance) {

	private static final List<String> READS = List.of("Range", "ReadonlyTxn");

	/** The number of Range in {@link #reads()}. */
	public static final int RANGE = 0;

	/** The number of a transaction that only reads in {@link #reads()}. */
	public static final int READONLY_TXN = 1;

	/**
	 * Creates the metrics of a store.
	 * @return all at 0
	 */
	public static StoreMetrics create() {
		return new StoreMetrics(OperationMetrics.create(), DurationHistograms.ofRequests(READS),
				DurationHistograms.ofSteps(List.of("")), new SlowRequests("A request of kind"),
				DurationHistograms.ofDisk(), Histogram.ofSeconds(.01, 15), Histogram.ofSeconds(.01, 15),
				CompactionMetrics.create(), MaintenanceMetrics.create());
	}

	/**
	 * Records a completed read.
	 * @param kind {@link #RANGE} or {@link #READONLY_TXN}
	 * @param success whether it succeeded
	 * @param begin when the request was received, see {@link Histogram#begin()}
	 */
	public void read(int kind, boolean success, long begin) {
		long nanos = Histogram.begin() - begin;
		this.reads.of(kind, success).observe(nanos);
		this.slowReads.note(READS.get(kind), nanos);
	}

	void register(MetricRegistry registry, WatchMetrics watches) {
		this.operations.register(registry, watches);
		registry.histograms("etcd_server_range_duration_seconds", "The latency distributions of txn.Range",
				(name, success) -> new String[] { "success", success }, this.ranges);
		registry.histogram("etcd_disk_backend_commit_duration_seconds",
				"The latency distributions of commit called by backend.", this.commits);
		registry.histogram("etcd_debugging_disk_backend_commit_write_duration_seconds",
				"The latency distributions of commit.write called by bboltdb backend.", this.commits);
		registry.histogram("etcd_mvcc_hash_duration_seconds", "The latency distribution of storage hash operation.",
				this.hashes);
		registry.histogram("etcd_mvcc_hash_rev_duration_seconds",
				"The latency distribution of storage hash by revision operation.", this.revisionHashes);
		this.compaction.register(registry);
		this.maintenance.register(registry);
	}

}
