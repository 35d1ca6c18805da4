package dev.kvserver.server.internal.support.metrics;

/**
 * Metrics of watches: how long it takes to pass responses to the network.
 *
 * @param events responses with events
 * @param perEvent the same, for each of their events
 * @param control other responses
 * @param progress checks for idle watchers
 * @param previousReads how often the previous value of an event was read
 */
public record WatchMetrics(Histogram events, Histogram perEvent, Histogram control, Histogram progress,
		Counter previousReads) {

	/**
	 * Creates the metrics of a watch loop.
	 * @return all at 0
	 */
	public static WatchMetrics create() {
		return new WatchMetrics(DurationHistograms.ofDisk(), DurationHistograms.ofDisk(), DurationHistograms.ofDisk(),
				DurationHistograms.ofDisk(), new Counter());
	}

	/**
	 * Records responses with events that were passed on together.
	 * @param nanos the time each took
	 * @param responses the number of responses
	 * @param eventCount the number of their events
	 */
	public void sent(long nanos, int responses, int eventCount) {
		this.events.observe(nanos, responses);
		this.perEvent.observe(nanos * responses / Math.max(1, eventCount), responses);
	}

	void register(MetricRegistry registry) {
		String prefix = "etcd_debugging_server_watch_send_loop_";
		registry.histogram(prefix + "watch_stream_duration_seconds",
				"The total duration in seconds of running through the send loop watch stream response all events.",
				this.events);
		registry.histogram(prefix + "watch_stream_duration_per_event_seconds",
				"The average duration in seconds of running through the send loop watch stream response, per event.",
				this.perEvent);
		registry.histogram(prefix + "control_stream_duration_seconds",
				"The total duration in seconds of running through the send loop control stream response.",
				this.control);
		registry.histogram(prefix + "progress_duration_seconds",
				"The total duration in seconds of running through the progress loop control stream response.",
				this.progress);
	}

}
