package dev.kvserver.server.internal.support.metrics;

import java.util.List;

/**
 * Metrics of the store, by etcd's rules: reads and writes include the operations in
 * transactions and those that a request performs internally; deletes are counted by
 * request and not by key; only transactions with more than one operation count.
 */
public final class StoreMetrics {

	private static final List<String> READS = List.of("Range", "ReadonlyTxn");

	/** The index of Range requests in {@link #reads}. */
	public static final int RANGE = 0;

	/** The index of read-only transactions in {@link #reads}. */
	public static final int READONLY_TXN = 1;

	/** Reads, puts and deletes. */
	private final OperationMetrics operations = new OperationMetrics();

	/** How long requests that only read take, see {@link #RANGE}. */
	private final OutcomeHistograms reads = DurationHistograms.ofRequests(READS);

	/** How long reading the store takes. The only name has index 0. */
	private final OutcomeHistograms ranges = DurationHistograms.ofSteps(List.of(""));

	private final SlowRequests slowReads = new SlowRequests("A request of kind");

	/** How long a write to the storage takes. */
	private final Histogram commits = DurationHistograms.ofDisk();

	/** How long hashing the whole store takes. */
	private final Histogram hashes = Histogram.ofSeconds(.01, 15);

	/** How long hashing the history takes. */
	private final Histogram revisionHashes = Histogram.ofSeconds(.01, 15);

	/** Removal of old revisions. */
	private final CompactionMetrics compaction = new CompactionMetrics();

	/** Defragmentation and snapshots. */
	private final MaintenanceMetrics maintenance = new MaintenanceMetrics();

	public OperationMetrics operations() {
		return this.operations;
	}

	public OutcomeHistograms reads() {
		return this.reads;
	}

	public OutcomeHistograms ranges() {
		return this.ranges;
	}

	public SlowRequests slowReads() {
		return this.slowReads;
	}

	public Histogram commits() {
		return this.commits;
	}

	public Histogram hashes() {
		return this.hashes;
	}

	public Histogram revisionHashes() {
		return this.revisionHashes;
	}

	public CompactionMetrics compaction() {
		return this.compaction;
	}

	public MaintenanceMetrics maintenance() {
		return this.maintenance;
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
