package dev.kvserver.server.internal.service.kv;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Holds the latest samples taken by {@link TrafficSampler}, and the weight of the next
 * sample. A sample's weight is the number of requests that the sample represents. The
 * weight adapts to the load, so that about 500 samples are taken per second. Thread-safe.
 */
final class TrafficRing {

	/** Enough for ten seconds, with headroom for rising load. */
	static final int MAX_SAMPLES = 8_192;

	private static final int SAMPLES_PER_SECOND = 500;

	private static final int MAX_WEIGHT = 100_000;

	private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Deque<TrafficSample> samples = new ArrayDeque<>(MAX_SAMPLES);

	private volatile int weight = 1;

	/** The ring still holds all samples that were taken after this time. */
	private long completeNanos;

	/** When the weight was last set. */
	private long adaptedNanos;

	/**
	 * The number of samples taken since the weight was last set. The field below counts
	 * the requests that these samples represent.
	 */
	private int newSamples;

	private long newRequests;

	TrafficRing(long nowNanos) {
		this.completeNanos = nowNanos;
		this.adaptedNanos = nowNanos;
	}

	/** The sampling interval n, at least 1: one in n requests is sampled. */
	int weight() {
		return this.weight;
	}

	synchronized void add(TrafficSample sample) {
		if (this.samples.size() == MAX_SAMPLES) {
			this.completeNanos = this.samples.remove().timeNanos();
		}
		this.samples.add(sample);
		this.newSamples++;
		this.newRequests += sample.weight();
		adapt(sample.timeNanos());
	}

	/**
	 * Creates a report. Also adapts the weight, since samples might stop arriving after
	 * the load has dropped.
	 */
	synchronized TrafficReport report(long nowNanos) {
		adapt(nowNanos);
		while (!this.samples.isEmpty() && nowNanos - this.samples.element().timeNanos() > TrafficSampler.WINDOW_NANOS) {
			this.samples.remove();
		}
		return new TrafficReport(List.copyOf(this.samples), nowNanos,
				Math.min(TrafficSampler.WINDOW_NANOS, nowNanos - this.completeNanos));
	}

	private void adapt(long nowNanos) {
		long elapsed = nowNanos - this.adaptedNanos;
		if (this.newSamples >= SAMPLES_PER_SECOND || elapsed >= SECOND_NANOS) {
			double rate = (double) this.newRequests * SECOND_NANOS / Math.max(1, elapsed);
			this.weight = (int) Math.max(1, Math.min(MAX_WEIGHT, Math.ceil(rate / SAMPLES_PER_SECOND)));
			this.adaptedNanos = nowNanos;
			this.newSamples = 0;
			this.newRequests = 0;
		}
	}

}
