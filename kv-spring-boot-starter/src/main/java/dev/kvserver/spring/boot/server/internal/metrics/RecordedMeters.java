package dev.kvserver.spring.boot.server.internal.metrics;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The timers or distribution summaries of one metric in one registry. The meter of a
 * series is registered when its first value arrives. Thread-safe.
 * <p>
 * The threads of the server record the values, but do not register the meters.
 * Registration acquires the registry's lock and runs the application's filters, which may
 * block or use the store. Another thread therefore registers the meters, and the values
 * are buffered until it has done so.
 */
final class RecordedMeters {

	/** The maximum number of values that a series buffers until it has a meter. */
	private static final int MAX_WAITING = 10_000;

	private final KvMeter meter;

	private final MeterRegistry registry;

	private final Executor registrar;

	private final MeterFailures failures;

	private final Map<List<String>, Series> series = new ConcurrentHashMap<>();

	/** The {@code registrar} must be single-threaded. */
	RecordedMeters(KvMeter meter, MeterRegistry registry, Executor registrar) {
		this.meter = meter;
		this.registry = registry;
		this.registrar = registrar;
		this.failures = new MeterFailures(meter);
	}

	/**
	 * Returns the recorder of a series. The recorder logs failures instead of throwing
	 * them.
	 */
	LongConsumer recorder(List<String> labels) {
		return this.series.computeIfAbsent(labels, Series::new);
	}

	/** Registers the missing meters, and retries registrations that have failed. */
	void poll() {
		for (Series each : this.series.values()) {
			try {
				if (each.isWaiting()) {
					LongConsumer target = register(each.labels);
					each.connect(target).forEach(target);
				}
			}
			catch (Throwable ex) {
				this.failures.report(ex);
			}
		}
	}

	private LongConsumer register(List<String> labels) {
		if (this.meter.kind() == KvMeter.Kind.TIMER) {
			Timer timer = Timer.builder(this.meter.meterName())
				.tags(MeterTags.of(labels))
				.description(this.meter.description())
				.register(this.registry);
			return (nanos) -> timer.record(nanos, TimeUnit.NANOSECONDS);
		}
		DistributionSummary summary = DistributionSummary.builder(this.meter.meterName())
			.tags(MeterTags.of(labels))
			.baseUnit(this.meter.unit())
			.description(this.meter.description())
			.register(this.registry);
		return (amount) -> summary.record((double) amount);
	}

	private final class Series implements LongConsumer {

		private final List<String> labels;

		private volatile @Nullable LongConsumer target;

		/** Guarded by this, as is {@code waitingCount}. */
		private LongStream.Builder waiting = LongStream.builder();

		private int waitingCount;

		Series(List<String> labels) {
			this.labels = labels;
		}

		@Override
		public void accept(long value) {
			try {
				LongConsumer current = this.target;
				if (current != null) {
					current.accept(value);
				}
				else {
					keep(value);
				}
			}
			catch (Throwable ex) {
				RecordedMeters.this.failures.report(ex);
			}
		}

		private synchronized void keep(long value) {
			LongConsumer current = this.target;
			if (current != null) {
				current.accept(value);
			}
			else if (this.waitingCount < MAX_WAITING) {
				this.waiting.add(value);
				if (++this.waitingCount == 1) {
					RecordedMeters.this.registrar.execute(RecordedMeters.this::poll);
				}
			}
		}

		synchronized boolean isWaiting() {
			return this.waitingCount > 0;
		}

		/**
		 * Sends future values to the given meter, and returns the values buffered so far.
		 */
		synchronized LongStream connect(LongConsumer registered) {
			LongStream earlier = this.waiting.build();
			this.target = registered;
			this.waitingCount = 0;
			this.waiting = LongStream.builder();
			return earlier;
		}

	}

}
