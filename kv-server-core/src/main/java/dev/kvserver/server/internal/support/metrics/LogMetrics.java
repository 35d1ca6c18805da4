package dev.kvserver.server.internal.support.metrics;

/**
 * Metrics of the log on the disk.
 */
public final class LogMetrics {

	/** How long writing a batch takes. */
	private final Histogram writes = DurationHistograms.ofDisk();

	/** How long syncing a batch to disk takes. */
	private final Histogram syncs = DurationHistograms.ofDisk();

	/** The number of written bytes. */
	private final Counter bytes = new Counter();

	public Histogram writes() {
		return this.writes;
	}

	public Histogram syncs() {
		return this.syncs;
	}

	public Counter bytes() {
		return this.bytes;
	}

	void register(MetricRegistry registry) {
		registry.histogram("etcd_disk_wal_fsync_duration_seconds", "The latency distributions of fsync called by WAL.",
				this.syncs);
		registry.histogram("etcd_disk_wal_write_duration_seconds", "The latency distributions of write called by WAL.",
				this.writes);
		registry.sizes("etcd_disk_wal_write_bytes_total", "Total number of bytes written in WAL.", this.bytes);
	}

}
