package dev.kvserver.spring.boot.server.internal.metrics;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.spring.boot.server.internal.metrics.KvMeter.Kind;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import org.jspecify.annotations.Nullable;

/**
 * The meters that publish one metric to one registry. There is a meter for each series
 * that is in use. Thread-safe.
 * <p>
 * Counters never decrease and are never NaN. Registries that publish deltas would
 * otherwise send a negative delta after the server was reopened.
 */
final class FamilyMeters {

	/**
	 * The statuses for which a series is created when a method is first called. These are
	 * OK and the failure statuses that the alerts count.
	 */
	private static final List<String> STATUSES = List.of("OK", "Unknown", "FailedPrecondition", "ResourceExhausted",
			"Internal", "Unavailable", "DataLoss", "DeadlineExceeded");

	/** How long the meters share one reading of the metric. */
	private static final long READING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

	private final KvMeter meter;

	private final Supplier<@Nullable MetricFamily> source;

	private final MeterRegistry registry;

	private final MeterFailures failures;

	private final Map<Key, Series> series = new HashMap<>();

	private final Queue<Key> unregistered = new ConcurrentLinkedQueue<>();

	/**
	 * The time at which the metric's counters last started from 0, according to the
	 * latest reading.
	 */
	private Instant since = Instant.MIN;

	private long readNanos;

	/** The source returns {@code null} while the server is closed or being reopened. */
	FamilyMeters(KvMeter meter, Supplier<@Nullable MetricFamily> source, MeterRegistry registry) {
		this.meter = meter;
		this.source = source;
		this.registry = registry;
		this.failures = new MeterFailures(meter);
	}

	/**
	 * Registers meters for new series, and keeps the counts in case the server is
	 * reopened. Failures are logged rather than thrown, since a server can recover from
	 * running out of memory, and its meters must keep working afterward. Must be called
	 * by one thread at a time.
	 */
	void poll() {
		try {
			updateIfNeeded();
			// Register without holding this object's lock, since a registry can read
			// meters while it holds its own lock.
			this.unregistered.removeIf(this::tryToRegister);
		}
		catch (Throwable ex) {
			this.failures.report(ex);
		}
	}

	private synchronized void updateIfNeeded() {
		// Skip needless reads: a metric without labels never gets another series, and
		// some metrics are read from files.
		if (this.meter.kind().continues() || !this.series.containsKey(Key.ONLY)) {
			update();
		}
	}

	private boolean tryToRegister(Key key) {
		try {
			register(key);
			return true;
		}
		catch (Throwable ex) {
			this.failures.report(ex);
			return false;
		}
	}

	private void register(Key key) {
		String name = this.meter.meterName();
		Tags tags = MeterTags.of(key.labels());
		if (this.meter.kind().isGauge()) {
			Gauge.builder(name, this, key::read)
				.tags(tags)
				.baseUnit(this.meter.unit())
				.description(this.meter.description())
				.register(this.registry);
		}
		else if (this.meter.kind() != Kind.FUNCTION_TIMER) {
			FunctionCounter.builder(name, this, key::read)
				.tags(tags)
				.baseUnit(this.meter.unit())
				.description(this.meter.description())
				.register(this.registry);
		}
		else if (key.suffix().equals("_count")) {
			FunctionTimer
				.builder(name, this, (meters) -> (long) key.read(meters), new Key("_sum", key.labels())::read,
						TimeUnit.SECONDS)
				.tags(tags)
				.description(this.meter.description())
				.register(this.registry);
		}
	}

	/**
	 * Returns the value of a series. A registry reads all meters in sequence, so the
	 * meters share one reading of the metric. This keeps their values consistent, and
	 * avoids collecting hundreds of series again for each meter.
	 */
	private synchronized double read(Key key) {
		Series wanted = series(key);
		if (!wanted.unread || System.nanoTime() - this.readNanos > READING_NANOS) {
			update();
			this.readNanos = System.nanoTime();
			this.series.values().forEach((each) -> each.unread = true);
		}
		wanted.unread = false;
		return wanted.value;
	}

	private void update() {
		MetricFamily family = this.source.get();
		Kind kind = this.meter.kind();
		if (kind.isGauge()) {
			// Reset all series, since a reopened server omits the series of closed
			// connections.
			double absent = (family != null || kind == Kind.STATE) ? 0 : Double.NaN;
			this.series.values().forEach((each) -> each.value = absent);
		}
		if (family == null) {
			return;
		}
		if (kind.continues() && !family.since().equals(this.since)) {
			this.since = family.since();
			this.series.values().forEach((each) -> each.earlier = each.value);
		}
		for (MetricSample sample : family.samples()) {
			if (!sample.suffix().equals("_bucket") && (sample.value() > 0 || this.meter.existsBeforeUse())) {
				Series known = series(new Key(sample.suffix(), sample.labels()));
				known.value = kind.isGauge() ? sample.value() : Math.max(known.value, known.earlier + sample.value());
				if (this.meter == KvMeter.CALLS_HANDLED) {
					addStatuses(sample.labels());
				}
			}
		}
	}

	private void addStatuses(List<String> labels) {
		List<String> other = new ArrayList<>(labels);
		for (String status : STATUSES) {
			other.set(labels.indexOf("grpc_code") + 1, status);
			series(new Key("", List.copyOf(other)));
		}
	}

	private Series series(Key key) {
		return this.series.computeIfAbsent(key, this::add);
	}

	private Series add(Key key) {
		this.unregistered.add(key);
		return new Series();
	}

	/** Identifies a series of the metric. */
	private record Key(String suffix, List<String> labels) {

		static final Key ONLY = new Key("", List.of());

		double read(FamilyMeters meters) {
			return meters.read(this);
		}

	}

	private static final class Series {

		private double value;

		/** The count before the server was last reopened. */
		private double earlier;

		/** Whether the meter of this series has yet to consume the last reading. */
		private boolean unread;

	}

}
