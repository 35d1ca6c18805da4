package dev.kvserver.server.internal.engine.supervision;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.internal.support.loop.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs warnings for the alert rules in {@code docs/monitoring/alerts.yml} whose
 * conditions cannot be detected from a single event. It reads the same metrics as those
 * rules every five minutes, so it adds no cost to requests.
 */
public final class MetricWarnings implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(MetricWarnings.class);

	private static final long INTERVAL_SECONDS = 300;

	private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(INTERVAL_SECONDS);

	private static final String RECENTLY = "In the last five minutes, ";

	/** The intervals in four hours. */
	private static final int GROWTH_INTERVALS = 48;

	private static final Set<String> FAILURES = Set.of("Unknown", "FailedPrecondition", "ResourceExhausted", "Internal",
			"Unavailable", "DataLoss", "DeadlineExceeded");

	private final Supplier<List<MetricFamily>> metrics;

	/** The values of the counters at the last check. */
	private final Map<Series, Double> counted = new HashMap<>();

	/** The sizes of the database at the last checks, the oldest first. */
	private final Deque<Long> sizes = new ArrayDeque<>();

	/** When the counters have started. */
	private Instant since = Instant.EPOCH;

	private long dueNanos = System.nanoTime() + INTERVAL_NANOS;

	/** Creates the agent. The supplier returns an empty list while there is no engine. */
	public MetricWarnings(Supplier<List<MetricFamily>> metrics) {
		this.metrics = metrics;
	}

	@Override
	public int doWork() {
		if (System.nanoTime() - this.dueNanos >= 0) {
			this.dueNanos = System.nanoTime() + INTERVAL_NANOS;
			check().forEach(logger::warn);
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return Math.max(1, this.dueNanos - System.nanoTime());
	}

	/** Returns the problems since the last call. */
	List<String> check() {
		List<MetricFamily> families = this.metrics.get();
		if (families.isEmpty()) {
			return List.of();
		}
		if (!families.get(0).since().equals(this.since)) {
			this.since = families.get(0).since();
			this.counted.clear();
		}
		Check check = new Check(families);
		check.latency("etcd_disk_wal_fsync_duration_seconds", "", 0.5, "syncs of the log");
		check.latency("etcd_disk_backend_commit_duration_seconds", "", 0.25, "writes to the store");
		check.latency("etcd_network_peer_round_trip_time_seconds", "To", 0.15, "round trips to member ");
		check.latency("etcd_server_request_duration_seconds", "type", 0.15, "requests of the type ");
		check.calls();
		check.proposals();
		check.alarms();
		check.space();
		check.files();
		return check.warnings;
	}

	private static String label(MetricSample sample, String name) {
		int index = sample.labels().indexOf(name);
		return (index >= 0) ? sample.labels().get(index + 1) : "";
	}

	private record Series(String name, List<String> labels) {
	}

	/** One evaluation of the metrics. */
	private final class Check {

		private final Map<String, List<MetricSample>> families = new HashMap<>();

		private final List<String> warnings = new ArrayList<>();

		Check(List<MetricFamily> families) {
			families.forEach((family) -> this.families.put(family.name(), family.samples()));
		}

		/**
		 * Rounds the threshold down to a bucket boundary, so that a warning is logged
		 * whenever the alert would fire.
		 */
		void latency(String name, String by, double maxSeconds, String what) {
			Map<String, TreeMap<Double, Long>> groups = new TreeMap<>();
			for (MetricSample sample : samples(name)) {
				if (sample.suffix().equals("_bucket")) {
					double bound = Double.parseDouble(label(sample, "le").replace("Inf", "Infinity"));
					groups.computeIfAbsent(label(sample, by), (absent) -> new TreeMap<>())
						.merge(bound, increase(name, sample), Long::sum);
				}
			}
			groups.forEach((group, buckets) -> {
				Map.Entry<Double, Long> fast = buckets.floorEntry(maxSeconds);
				long all = buckets.getOrDefault(Double.POSITIVE_INFINITY, 0L);
				if (fast != null && 100 * (all - fast.getValue()) > all) {
					this.warnings.add(RECENTLY + "%d of %d %s took longer than %.0f ms".formatted(all - fast.getValue(),
							all, what + group, 1000 * fast.getKey()));
				}
			});
		}

		void calls() {
			String name = "grpc_server_handled_total";
			Map<String, Long> all = new HashMap<>();
			Map<String, Map<String, Long>> failed = new TreeMap<>();
			for (MetricSample sample : samples(name)) {
				String method = label(sample, "grpc_service") + "/" + label(sample, "grpc_method");
				String code = label(sample, "grpc_code");
				long count = increase(name, sample);
				all.merge(method, count, Long::sum);
				if (count > 0 && FAILURES.contains(code)) {
					failed.computeIfAbsent(method, (absent) -> new TreeMap<>()).put(code, count);
				}
			}
			failed.forEach((method, codes) -> {
				long count = codes.values().stream().mapToLong(Long::longValue).sum();
				long total = all.getOrDefault(method, 0L);
				if (100 * count > total) {
					this.warnings
						.add(RECENTLY + "%d of %d calls of %s failed: %s".formatted(count, total, method, codes));
				}
			});
		}

		void proposals() {
			String name = "etcd_server_proposals_failed_total";
			long failed = samples(name).stream().mapToLong((sample) -> increase(name, sample)).sum();
			if (failed > 5 * INTERVAL_SECONDS) {
				this.warnings.add(RECENTLY + failed + " writes failed or timed out");
			}
		}

		/**
		 * Reports active alarms, which may have been raised before this process started.
		 */
		void alarms() {
			samples("etcd_debugging_server_alarms").stream()
				.filter((sample) -> sample.value() > 0)
				.map((sample) -> "The alarm " + label(sample, "alarm_type") + " is active")
				.distinct()
				.forEach(this.warnings::add);
		}

		void space() {
			long size = value("etcd_mvcc_db_total_size_in_bytes");
			long used = value("etcd_mvcc_db_total_size_in_use_in_bytes");
			long quota = value("etcd_server_quota_backend_bytes");
			Deque<Long> before = MetricWarnings.this.sizes;
			long growth = before.isEmpty() ? 0 : (size - before.getFirst()) * GROWTH_INTERVALS / before.size();
			before.addLast(size);
			if (before.size() > GROWTH_INTERVALS) {
				before.removeFirst();
			}
			if (quota > 0 && size > quota - quota / 20) {
				this.warnings.add("The store uses %d%% of its quota".formatted(100 * size / quota));
			}
			else if (quota > 0 && size + growth > quota) {
				this.warnings.add("At its current growth, the store reaches its quota within four hours");
			}
			double live = samples("kvserver_store_live_ratio").stream().mapToDouble(MetricSample::value).sum();
			if (live >= 0.5) {
				this.warnings
					.add("Live data takes %d%% of the store's capacity. Sessions can be evicted above two thirds"
						.formatted((long) (100 * live)));
			}
			if (2 * used < size && (used >> 20) >= 100) {
				this.warnings.add("Only %d%% of the store is live data. 'etcdctl defrag' frees the rest"
					.formatted(100 * used / size));
			}
		}

		void files() {
			long open = value("process_open_fds");
			long max = value("process_max_fds");
			if (max > 0 && open > max - max / 5) {
				this.warnings.add("The process uses %d of its %d file descriptors".formatted(open, max));
			}
		}

		private List<MetricSample> samples(String name) {
			return this.families.getOrDefault(name, List.of());
		}

		private long value(String name) {
			return (long) samples(name).stream().mapToDouble(MetricSample::value).sum();
		}

		private long increase(String name, MetricSample sample) {
			Double before = MetricWarnings.this.counted.put(new Series(name, sample.labels()), sample.value());
			return (long) (sample.value() - ((before != null) ? before : 0));
		}

	}

}
