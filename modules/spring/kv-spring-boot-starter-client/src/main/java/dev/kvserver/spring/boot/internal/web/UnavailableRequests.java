package dev.kvserver.spring.boot.internal.web;

import java.time.Duration;
import java.util.Map;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.api.internal.Causes;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;

/**
 * Support for 503 responses, shared by servlet and reactive applications. Thread-safe.
 */
public final class UnavailableRequests {

	/**
	 * A generic message. The actual cause is only logged, since it contains member
	 * addresses.
	 */
	static final String MESSAGE = "The service is temporarily unavailable";

	/** The headers of each such response. */
	public static final Map<String, String> HEADERS = Map.of("Retry-After", "5", "Cache-Control", "no-store");

	private static final Log logger = LogFactory.getLog(UnavailableRequests.class);

	private final Throttle warnings = new Throttle(Duration.ofSeconds(10));

	/**
	 * Returns whether an unavailable or full store or a busy lock has caused a failure,
	 * and logs it if so.
	 */
	boolean report(Throwable failure) {
		for (Throwable cause : Causes.of(failure)) {
			if (CallFailures.isUnavailableOrFull(cause) || cause instanceof KvLockTimeoutException) {
				log(cause);
				return true;
			}
		}
		return false;
	}

	private void log(Throwable cause) {
		if (this.warnings.tryAcquire()) {
			// Log only the first line, since the rest is a gRPC stack trace.
			logger.warn("Web requests that need the store get 503. "
					+ String.valueOf(cause.getMessage()).lines().findFirst().orElse(""));
		}
		logger.debug("A web request gets 503", cause);
	}

}
