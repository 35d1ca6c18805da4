package dev.kvserver.server.internal.support.metrics;

import java.util.List;

/**
 * Metrics of proposals: the requests that go through the log.
 */
public final class ProposalMetrics {

	/** How long each kind took from the proposal to the response. */
	private final OutcomeHistograms requests;

	/** How many are pending. */
	private final Counter pending = new Counter();

	/** How many were not logged, because the server had stopped. */
	private final Counter failed = new Counter();

	/**
	 * Creates the metrics of a log loop.
	 * @param kinds the names of the kinds of requests, in the order of their numbers
	 */
	public ProposalMetrics(List<String> kinds) {
		this.requests = DurationHistograms.ofRequests(kinds);
	}

	public OutcomeHistograms requests() {
		return this.requests;
	}

	public Counter pending() {
		return this.pending;
	}

	public Counter failed() {
		return this.failed;
	}

	void register(MetricRegistry registry, StoreMetrics store) {
		registry.histograms("etcd_server_request_duration_seconds",
				"Response latency distribution in seconds for each type.",
				(name, success) -> new String[] { "success", success, "type", name }, this.requests, store.reads());
		registry.gauge("etcd_server_proposals_pending", "The current number of pending proposals to commit.",
				this.pending::value);
		registry.counter("etcd_server_proposals_failed_total", "The total number of failed proposals seen.",
				this.failed);
	}

}
