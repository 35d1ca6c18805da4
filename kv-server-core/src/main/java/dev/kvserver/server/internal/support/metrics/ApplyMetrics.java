package dev.kvserver.server.internal.support.metrics;

import java.util.List;

/**
 * Metrics of applying committed requests.
 */
public final class ApplyMetrics {

	/** How long each kind of request takes. */
	private final OutcomeHistograms operations;

	/** The names of the kinds of requests, in the order of their numbers. */
	private final List<String> kinds;

	/** Requests that took too long. */
	private final SlowRequests slow = new SlowRequests("A request of kind");

	/**
	 * Creates the metrics of an apply loop.
	 * @param kinds the names of the kinds of requests, in the order of their numbers
	 */
	public ApplyMetrics(List<String> kinds) {
		this.operations = DurationHistograms.ofSteps(kinds);
		this.kinds = List.copyOf(kinds);
	}

	public SlowRequests slow() {
		return this.slow;
	}

	/**
	 * Records requests of one kind that were applied together.
	 * @param kind the number of the kind
	 * @param success whether they succeeded
	 * @param begin when applying them began, see {@link Histogram#begin()}
	 * @param count the number of requests, above 0
	 * @param logged whether to log them if they are slow; they are always counted
	 */
	public void applied(int kind, boolean success, long begin, int count, boolean logged) {
		long nanos = Histogram.begin() - begin;
		this.operations.of(kind, success).observe(nanos / count, count);
		if (logged) {
			this.slow.note(this.kinds.get(kind), nanos);
		}
		else {
			this.slow.noteSilently(nanos);
		}
	}

	void register(MetricRegistry registry, StoreMetrics store) {
		registry.histograms("etcd_server_apply_duration_seconds",
				"The latency distributions of v2 apply called by backend.",
				(name, success) -> new String[] { "op", name, "success", success, "version", "v3" }, this.operations);
		registry.counter("etcd_server_slow_apply_total",
				"The total number of slow apply requests (likely overloaded from slow disk).",
				() -> this.slow.count() + store.slowReads().count());
	}

}
