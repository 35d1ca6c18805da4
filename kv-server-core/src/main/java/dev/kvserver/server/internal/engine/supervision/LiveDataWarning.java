package dev.kvserver.server.internal.engine.supervision;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

import dev.kvserver.server.internal.support.loop.Agent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning every five minutes while live data takes half of the store's capacity.
 * Without it, only the alert {@code KvQuotaHalfUsed} would announce that sessions are
 * about to be evicted.
 */
public final class LiveDataWarning implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(LiveDataWarning.class);

	private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

	private final DoubleSupplier liveRatio;

	private long dueNanos = System.nanoTime() + INTERVAL_NANOS;

	public LiveDataWarning(DoubleSupplier liveRatio) {
		this.liveRatio = liveRatio;
	}

	@Override
	public int doWork() {
		if (System.nanoTime() - this.dueNanos >= 0) {
			this.dueNanos = System.nanoTime() + INTERVAL_NANOS;
			check().ifPresent(logger::warn);
		}
		return 0;
	}

	@Override
	public long idleNanos() {
		return Math.max(1, this.dueNanos - System.nanoTime());
	}

	Optional<String> check() {
		long percent = (long) (100 * this.liveRatio.getAsDouble());
		if (percent < 50) {
			return Optional.empty();
		}
		return Optional
			.of("Live data takes " + percent + "% of the store's capacity. Sessions can be evicted above two thirds. "
					+ "Delete data, or raise the quota or the heap");
	}

}
