package dev.kvserver.spring.boot.server.internal.metrics;

import java.util.concurrent.atomic.AtomicBoolean;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs failures for the meters that share one name. The first failure is logged as a
 * warning, and later failures at debug level. Thread-safe.
 */
final class MeterFailures {

	private static final Logger logger = LoggerFactory.getLogger(MeterFailures.class);

	private final KvMeter meter;

	private final AtomicBoolean warned = new AtomicBoolean();

	MeterFailures(KvMeter meter) {
		this.meter = meter;
	}

	void report(Throwable failure) {
		logger.atLevel(this.warned.getAndSet(true) ? Level.DEBUG : Level.WARN)
			.setCause(failure)
			.log("The meters {} could not be updated", this.meter.meterName());
	}

}
