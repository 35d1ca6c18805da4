package dev.kvserver.server.internal.support.metrics;

import dev.kvserver.server.report.MetricType;

import static dev.kvserver.server.report.MetricType.COUNTER;
import static dev.kvserver.server.report.MetricType.GAUGE;

/**
 * Metrics of etcd for features that a server without bbolt or without version 2 of the
 * API does not have. For a single member of etcd, they are also 0 or have no samples; the
 * exceptions are in {@code docs/reference/metrics.md}.
 */
final class UnusedFamilies {

	private final MetricRegistry registry;

	private UnusedFamilies(MetricRegistry registry) {
		this.registry = registry;
	}

	static void register(MetricRegistry registry) {
		UnusedFamilies families = new UnusedFamilies(registry);
		families.disk();
		families.proxy();
		families.versionTwo();
	}

	private void disk() {
		String commit = "etcd_debugging_disk_backend_commit_";
		this.registry.histogram(commit + "rebalance_duration_seconds",
				"The latency distributions of commit.rebalance called by bboltdb backend.",
				DurationHistograms.ofDisk());
		this.registry.histogram(commit + "spill_duration_seconds",
				"The latency distributions of commit.spill called by bboltdb backend.", DurationHistograms.ofDisk());
		this.registry.histogram("etcd_debugging_snap_save_marshalling_duration_seconds",
				"The marshalling cost distributions of save called by snapshot.", DurationHistograms.ofDisk());
	}

	private void proxy() {
		String prefix = "etcd_grpc_proxy_";
		zero(prefix + "cache_hits_total", GAUGE, "Total number of cache hits");
		zero(prefix + "cache_keys_total", GAUGE, "Total number of keys/ranges cached");
		zero(prefix + "cache_misses_total", GAUGE, "Total number of cache misses");
		zero(prefix + "events_coalescing_total", COUNTER, "Total number of events coalescing");
		zero(prefix + "watchers_coalescing_total", GAUGE, "Total number of current watchers coalescing");
	}

	private void versionTwo() {
		String prefix = "etcd_debugging_store_";
		zero(prefix + "expires_total", COUNTER, "Total number of expired keys.");
		none(prefix + "reads_failed_total", COUNTER,
				"Failed read actions by (get/getRecursive), local to this member.");
		none(prefix + "reads_total", COUNTER,
				"Total number of reads action by (get/getRecursive), local to this member.");
		zero(prefix + "watch_requests_total", COUNTER,
				"Total number of incoming watch requests (new or reestablished).");
		zero(prefix + "watchers", GAUGE, "Count of currently active watchers.");
		none(prefix + "writes_failed_total", COUNTER,
				"Failed write actions (e.g. set/compareAndDelete), seen by this member.");
		none(prefix + "writes_total", COUNTER,
				"Total number of writes (e.g. set/compareAndDelete) seen by this member.");
	}

	private void zero(String name, MetricType type, String help) {
		this.registry.add(name, type, help, (sink) -> sink.add(0));
	}

	/** A family with labels and without samples. */
	private void none(String name, MetricType type, String help) {
		this.registry.add(name, type, help, (sink) -> {
		});
	}

}
