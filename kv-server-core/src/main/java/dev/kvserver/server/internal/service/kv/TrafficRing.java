package dev.kvserver.server.internal.service.kv;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The latest samples of {@link TrafficSampler}, and how many requests the next one stands
 * for. That weight follows the load, so that about 500 samples are taken in a second.
 * Thread-safe.
 */
final class TrafficRing {

	/** Enough for ten seconds, with a reserve for a load that rises. */
	static final int MAX_SAMPLES = 8_192;

	private static final int SAMPLES_PER_SECOND = 500;

	private static final int MAX_WEIGHT = 100_000;

	private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Deque<TrafficSample> samples = new ArrayDeque<>(MAX_SAMPLES);

	private volatile int weight = 1;

	/** No sample after this time is missing. */
	private long completeNanos;

	/** When the weight was last set. */
	private long adaptedNanos;

	/** The samples since then, and the requests that they stand for. */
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

	/** Also adapts the weight, since there may be no sample after the load has fallen. */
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
