package dev.kvserver.server.internal.support.metrics;

import dev.kvserver.server.internal.shared.report.MetricType;

/**
 * Metrics of requests for the metrics.
 *
 * @param answered successful requests
 * @param failed requests that have failed
 * @param refused requests that were rejected because of overload
 * @param inFlight requests that are being processed
 */
public record ScrapeMetrics(Counter answered, Counter failed, Counter refused, Counter inFlight) {

	/**
	 * Creates the metrics.
	 * @return all at 0
	 */
	public static ScrapeMetrics create() {
		return new ScrapeMetrics(new Counter(), new Counter(), new Counter(), new Counter());
	}

	void register(MetricRegistry registry) {
		registry.gauge("promhttp_metric_handler_requests_in_flight", "Current number of scrapes being served.",
				this.inFlight::value);
		registry.add("promhttp_metric_handler_requests_total", MetricType.COUNTER,
				"Total number of scrapes by HTTP status code.", (sink) -> {
					sink.add(this.answered.value(), "code", "200");
					sink.add(this.failed.value(), "code", "500");
					sink.add(this.refused.value(), "code", "503");
				});
	}

}
