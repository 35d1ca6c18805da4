package dev.kvserver.server.internal.support.metrics;

import java.util.List;

/**
 * Metrics of requests that are logged.
 *
 * @param requests how long each kind took from the proposal to the response
 * @param pending how many are pending
 * @param failed how many were not logged, because the server had stopped
 */
public record ProposalMetrics(OutcomeHistograms requests, Counter pending, Counter failed) {

	/**
	 * Creates the metrics of a log loop.
	 * @param kinds the names of the kinds of requests, in the order of their numbers
	 * @return all at 0
	 */
	public static ProposalMetrics create(List<String> kinds) {
		return new ProposalMetrics(DurationHistograms.ofRequests(kinds), new Counter(), new Counter());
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
