package dev.kvserver.server.internal.support.metrics;

/**
 * Metrics of defragmentations and snapshots.
 */
public final class MaintenanceMetrics {

	/** How long each defragmentation took. */
	private final Histogram defragmentations = Histogram.ofSeconds(.1, 13);

	/** How many defragmentations are running. */
	private final Counter defragmenting = new Counter();

	/** How long each snapshot was open. */
	private final Histogram snapshots = Histogram.ofSeconds(.01, 17);

	/** How many snapshots are open. */
	private final Counter snapshotsOpen = new Counter();

	public Histogram snapshots() {
		return this.snapshots;
	}

	public Counter snapshotsOpen() {
		return this.snapshotsOpen;
	}

	/**
	 * Runs and measures a defragmentation.
	 * @param work the defragmentation, which runs on the calling thread
	 */
	public void defragment(Runnable work) {
		long begin = Histogram.begin();
		this.defragmenting.increment();
		try {
			work.run();
			this.defragmentations.end(begin);
		}
		finally {
			this.defragmenting.add(-1);
		}
	}

	void register(MetricRegistry registry) {
		registry.histogram("etcd_disk_backend_defrag_duration_seconds",
				"The latency distribution of backend defragmentation.", this.defragmentations);
		registry.gauge("etcd_disk_defrag_inflight",
				"Whether or not defrag is active on the member. 1 means active, 0 means not.",
				() -> Math.min(1, this.defragmenting.value()));
		registry.histogram("etcd_disk_backend_snapshot_duration_seconds",
				"The latency distribution of backend snapshots.", this.snapshots);
		// All reads share the published view, and each snapshot pins another state.
		registry.gauge("etcd_mvcc_db_open_read_transactions", "The number of currently open read transactions",
				() -> 1 + this.snapshotsOpen.value());
	}

}
