package dev.kvserver.server.internal.support.metrics;

/**
 * Metrics of watches: how long it takes to pass responses to the network.
 */
public final class WatchMetrics {

	/** Responses with events. */
	private final Histogram events = DurationHistograms.ofDisk();

	/** Responses with events, with the time divided by the number of events. */
	private final Histogram perEvent = DurationHistograms.ofDisk();

	/** Other responses. */
	private final Histogram control = DurationHistograms.ofDisk();

	/** Checks for idle watchers. */
	private final Histogram progress = DurationHistograms.ofDisk();

	/** How often the previous value of an event was read. */
	private final Counter previousReads = new Counter();

	public Histogram control() {
		return this.control;
	}

	public Histogram progress() {
		return this.progress;
	}

	public Counter previousReads() {
		return this.previousReads;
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
