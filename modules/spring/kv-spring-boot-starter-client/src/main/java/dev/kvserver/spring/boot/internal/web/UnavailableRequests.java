package dev.kvserver.spring.boot.internal.web;

import java.time.Duration;
import java.util.Map;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.Throttle;

/** What servlet and reactive applications share for a response with 503. Thread-safe. */
final class UnavailableRequests {

	/** The reason names the addresses of members, so it is only logged. */
	static final String MESSAGE = "The service is temporarily unavailable";

	static final Map<String, String> HEADERS = Map.of("Retry-After", "5", "Cache-Control", "no-store");

	private static final Log logger = LogFactory.getLog(UnavailableRequests.class);

	/** The causes of an exception can form a cycle. */
	private static final int MAX_CAUSES = 20;

	private final Throttle warnings = new Throttle(Duration.ofSeconds(10));

	/**
	 * Returns whether an unavailable or full store has caused a failure, and logs it if
	 * so.
	 */
	boolean report(Throwable failure) {
		Throwable cause = failure;
		for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
			if (CallFailures.isUnavailableOrFull(cause)) {
				log(cause);
				return true;
			}
			cause = cause.getCause();
		}
		return false;
	}

	private void log(Throwable cause) {
		if (this.warnings.tryAcquire()) {
			// Further lines are a stack trace of gRPC.
			logger.warn("Web requests that need the store get 503. "
					+ String.valueOf(cause.getMessage()).lines().findFirst().orElse(""));
		}
		logger.debug("A web request gets 503", cause);
	}

}
