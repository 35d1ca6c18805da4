package dev.kvserver.server.internal.support.metrics;

import dev.kvserver.server.internal.shared.report.MetricType;

/**
 * Metrics of requests for the metrics.
 */
public final class ScrapeMetrics {

	/** Successful requests. */
	private final Counter answered = new Counter();

	/** Requests that have failed. */
	private final Counter failed = new Counter();

	/** Requests that were rejected because of overload. */
	private final Counter refused = new Counter();

	/** Requests that are being processed. */
	private final Counter inFlight = new Counter();

	public Counter answered() {
		return this.answered;
	}

	public Counter failed() {
		return this.failed;
	}

	public Counter refused() {
		return this.refused;
	}

	public Counter inFlight() {
		return this.inFlight;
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
