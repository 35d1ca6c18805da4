package dev.kvserver.server.internal.support.metrics;

import dev.kvserver.server.internal.shared.report.MetricType;

import static dev.kvserver.server.internal.shared.report.MetricType.COUNTER;
import static dev.kvserver.server.internal.shared.report.MetricType.GAUGE;

/**
 * etcd's metrics for features that this server does not have, such as bbolt and the v2
 * store. On a single etcd member, these metrics are also 0 or have no samples; the
 * exceptions are in {@code docs/reference/metrics.md}.
 */
final class UnusedFamilies {

	private UnusedFamilies() {
	}

	static void register(MetricRegistry registry) {
		String commit = "etcd_debugging_disk_backend_commit_";
		registry.histogram(commit + "rebalance_duration_seconds",
				"The latency distributions of commit.rebalance called by bboltdb backend.",
				DurationHistograms.ofDisk());
		registry.histogram(commit + "spill_duration_seconds",
				"The latency distributions of commit.spill called by bboltdb backend.", DurationHistograms.ofDisk());
		registry.histogram("etcd_debugging_snap_save_marshalling_duration_seconds",
				"The marshalling cost distributions of save called by snapshot.", DurationHistograms.ofDisk());

		String proxy = "etcd_grpc_proxy_";
		zero(registry, proxy + "cache_hits_total", GAUGE, "Total number of cache hits");
		zero(registry, proxy + "cache_keys_total", GAUGE, "Total number of keys/ranges cached");
		zero(registry, proxy + "cache_misses_total", GAUGE, "Total number of cache misses");
		zero(registry, proxy + "events_coalescing_total", COUNTER, "Total number of events coalescing");
		zero(registry, proxy + "watchers_coalescing_total", GAUGE, "Total number of current watchers coalescing");

		String versionTwo = "etcd_debugging_store_";
		zero(registry, versionTwo + "expires_total", COUNTER, "Total number of expired keys.");
		none(registry, versionTwo + "reads_failed_total", COUNTER,
				"Failed read actions by (get/getRecursive), local to this member.");
		none(registry, versionTwo + "reads_total", COUNTER,
				"Total number of reads action by (get/getRecursive), local to this member.");
		zero(registry, versionTwo + "watch_requests_total", COUNTER,
				"Total number of incoming watch requests (new or reestablished).");
		zero(registry, versionTwo + "watchers", GAUGE, "Count of currently active watchers.");
		none(registry, versionTwo + "writes_failed_total", COUNTER,
				"Failed write actions (e.g. set/compareAndDelete), seen by this member.");
		none(registry, versionTwo + "writes_total", COUNTER,
				"Total number of writes (e.g. set/compareAndDelete) seen by this member.");
	}

	private static void zero(MetricRegistry registry, String name, MetricType type, String help) {
		registry.add(name, type, help, (sink) -> sink.add(0));
	}

	/** A family with labels and without samples. */
	private static void none(MetricRegistry registry, String name, MetricType type, String help) {
		registry.add(name, type, help, (sink) -> {
		});
	}

}
