package dev.kvserver.spring.boot.server.internal.actuator;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

import dev.kvserver.api.Clock;
import dev.kvserver.server.report.KvServerStatus;

/**
 * Estimates when the quota will be reached. The estimate is based on how much the data
 * has grown between calls to the endpoint.
 */
final class SpaceForecast {

	/** Minimum time between two readings that are used to measure a trend. */
	private static final long STEP_NANOS = Duration.ofMinutes(1).toNanos();

	private static final int MAX_READINGS = 60;

	private static final double NANOS_PER_SECOND = 1e9;

	private final Clock clock;

	/** The readings, oldest first. Guarded by this. */
	private final Deque<SizeSample> readings = new ArrayDeque<>();

	SpaceForecast(Clock clock) {
		this.clock = clock;
	}

	/** Adds a reading, and returns the forecast. */
	synchronized KvReport.Space next(KvServerStatus.Space space) {
		long now = this.clock.nanoTime();
		boolean bounded = space.quota() != Long.MAX_VALUE;
		Long quota = bounded ? space.quota() : null;
		SizeSample oldest = this.readings.peekFirst();
		add(now, space.size());
		if (oldest == null || now - oldest.nanos < STEP_NANOS) {
			return new KvReport.Space(space.size(), space.inUse(), quota, null, null, null);
		}
		double seconds = (now - oldest.nanos) / NANOS_PER_SECOND;
		double growth = (space.size() - oldest.bytes) / seconds;
		Duration full = (bounded && growth > 0) ? untilFull(space, growth) : null;
		return new KvReport.Space(space.size(), space.inUse(), quota, growth, Duration.ofSeconds((long) seconds), full);
	}

	private static Duration untilFull(KvServerStatus.Space space, double growth) {
		return Duration.ofSeconds((long) (Math.max(0, space.quota() - space.size()) / growth));
	}

	private void add(long now, long bytes) {
		SizeSample newest = this.readings.peekLast();
		if (newest != null && now - newest.nanos < STEP_NANOS) {
			return;
		}
		this.readings.addLast(new SizeSample(now, bytes));
		if (this.readings.size() > MAX_READINGS) {
			this.readings.removeFirst();
		}
	}

	private record SizeSample(long nanos, long bytes) {

	}

}
