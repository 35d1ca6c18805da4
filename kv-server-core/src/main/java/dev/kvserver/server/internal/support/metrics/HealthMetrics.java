package dev.kvserver.server.internal.support.metrics;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

import dev.kvserver.server.internal.shared.report.MetricType;

/**
 * Metrics of health checks. Thread-safe.
 */
public final class HealthMetrics {

	private final Counter healthy = new Counter();

	private final Counter unhealthy = new Counter();

	/** Keyed by kind and name, separated by a space. */
	private final Map<String, Check> checks = new ConcurrentSkipListMap<>();

	/**
	 * Records a response of {@code /health}.
	 * @param success whether the server was healthy
	 */
	public void health(boolean success) {
		(success ? this.healthy : this.unhealthy).increment();
	}

	/**
	 * Records a check of {@code /livez} or {@code /readyz}.
	 * @param kind {@code livez} or {@code readyz}
	 * @param name the check
	 * @param success whether it succeeded
	 */
	public void check(String kind, String name, boolean success) {
		this.checks.computeIfAbsent(kind + ' ' + name, (key) -> new Check(kind, name)).record(success);
	}

	void register(MetricRegistry registry) {
		registry.counter("etcd_server_health_success", "The total number of successful health checks", this.healthy);
		registry.counter("etcd_server_health_failures", "The total number of failed health checks", this.unhealthy);
		registry.add("etcd_server_healthcheck", MetricType.GAUGE, "The result of each kind of healthcheck.",
				(sink) -> this.checks.values()
					.forEach((check) -> sink.add(check.last ? 1 : 0, "name", check.name, "type", check.kind)));
		registry.add("etcd_server_healthchecks_total", MetricType.COUNTER,
				"The total number of each kind of healthcheck.",
				(sink) -> this.checks.values().forEach((check) -> check.total(sink)));
	}

	private static final class Check {

		private final String kind;

		private final String name;

		private final Counter successes = new Counter();

		private final Counter failures = new Counter();

		private volatile boolean last;

		Check(String kind, String name) {
			this.kind = kind;
			this.name = name;
		}

		void record(boolean success) {
			this.last = success;
			(success ? this.successes : this.failures).increment();
		}

		void total(SampleSink sink) {
			sink.addIfCounted(this.failures.value(), "name", this.name, "status", "error", "type", this.kind);
			sink.addIfCounted(this.successes.value(), "name", this.name, "status", "success", "type", this.kind);
		}

	}

}
