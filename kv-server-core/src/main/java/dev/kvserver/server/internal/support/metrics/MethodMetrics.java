package dev.kvserver.server.internal.support.metrics;

import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * Metrics of one gRPC method. Thread-safe; counting needs neither locks nor allocations.
 */
public final class MethodMetrics {

	/** In the order of gRPC's numbers. */
	private static final String[] CODES = { "OK", "Canceled", "Unknown", "InvalidArgument", "DeadlineExceeded",
			"NotFound", "AlreadyExists", "PermissionDenied", "ResourceExhausted", "FailedPrecondition", "Aborted",
			"OutOfRange", "Unimplemented", "Internal", "Unavailable", "DataLoss", "Unauthenticated" };

	private static final double[] HANDLING_BOUNDS = { .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10 };

	private final String service;

	private final String method;

	private final String type;

	/** Whether it is reported before its first call. */
	private final boolean always;

	private final Counter started = new Counter();

	private final Counter received = new Counter();

	private final Counter sent = new Counter();

	private final Counter unreceived = new Counter();

	private final Counter[] handled = new Counter[CODES.length];

	private final @Nullable Histogram handling;

	MethodMetrics(String service, String method, String type, boolean always, boolean timed) {
		this.service = service;
		this.method = method;
		this.type = type;
		this.always = always;
		this.handling = timed ? Histogram.ofSeconds(HANDLING_BOUNDS) : null;
		Arrays.setAll(this.handled, (i) -> new Counter());
	}

	/** Counts a call that has begun. */
	public void started() {
		this.started.increment();
	}

	/** Counts a message of the client, or the end of its messages. */
	public void received() {
		this.received.increment();
	}

	/** Counts messages of the server. */
	public void sent(long messages) {
		this.sent.add(messages);
	}

	/** Counts a stream that has ended because a message could not be received. */
	public void receiveFailed() {
		this.unreceived.increment();
	}

	long receiveFailures() {
		return this.unreceived.value();
	}

	/**
	 * Whether {@link #handled} needs the start time.
	 * @return {@code true} if it does
	 */
	public boolean isTimed() {
		return this.handling != null;
	}

	/**
	 * Counts a call that has ended.
	 * @param code the number of its code
	 * @param begin when it began, see {@link Histogram#begin()}
	 */
	public void handled(int code, long begin) {
		this.handled[code].increment();
		if (this.handling != null) {
			this.handling.end(begin);
		}
	}

	void addStarted(SampleSink sink) {
		add(sink, this.started.value());
	}

	void addReceived(SampleSink sink) {
		add(sink, this.received.value());
	}

	void addSent(SampleSink sink) {
		add(sink, this.sent.value());
	}

	private void add(SampleSink sink, long count) {
		if (this.always || count > 0) {
			sink.add(count, labels());
		}
	}

	void addHandled(SampleSink sink) {
		for (int code = 0; code < CODES.length; code++) {
			long count = this.handled[code].value();
			if (this.always || count > 0) {
				sink.add(count, "grpc_code", CODES[code], "grpc_method", this.method, "grpc_service", this.service,
						"grpc_type", this.type);
			}
		}
	}

	void addHandling(SampleSink sink) {
		if (this.handling != null && (this.always || this.handling.count() > 0)) {
			sink.add(this.handling, labels());
		}
	}

	void feedHandling(ValueFeed feed, String family) {
		if (this.handling != null) {
			feed.add(this.handling, family, labels());
		}
	}

	private String[] labels() {
		return new String[] { "grpc_method", this.method, "grpc_service", this.service, "grpc_type", this.type };
	}

}
