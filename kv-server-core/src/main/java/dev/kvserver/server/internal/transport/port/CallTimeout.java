package dev.kvserver.server.internal.transport.port;

import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * Parses {@code grpc-timeout}: up to eight digits and a unit.
 */
final class CallTimeout {

	private static final int MAX_CHARACTERS = 9;

	private static final String UNITS = "HMSmun";

	private static final TimeUnit[] SIZES = { TimeUnit.HOURS, TimeUnit.MINUTES, TimeUnit.SECONDS, TimeUnit.MILLISECONDS,
			TimeUnit.MICROSECONDS, TimeUnit.NANOSECONDS };

	private CallTimeout() {
	}

	/**
	 * Validates a timeout.
	 * @param timeout the header's value
	 * @return grpc-go's error message, or {@code null} if the timeout is valid
	 */
	static @Nullable String refusal(String timeout) {
		int digits = timeout.length() - 1;
		if (digits < 1) {
			return malformed("transport: timeout string is too short: ", timeout, "");
		}
		if (digits >= MAX_CHARACTERS) {
			return malformed("transport: timeout string is too long: ", timeout, "");
		}
		if (UNITS.indexOf(timeout.charAt(digits)) < 0) {
			return malformed("transport: timeout unit is not recognized: ", timeout, "");
		}
		for (int i = 0; i < digits; i++) {
			if (timeout.charAt(i) < '0' || timeout.charAt(i) > '9') {
				return malformed("strconv.ParseUint: parsing ", timeout.substring(0, digits), ": invalid syntax");
			}
		}
		return null;
	}

	private static String malformed(String reason, String value, String rest) {
		return "malformed grpc-timeout: " + reason + HeaderText.quoted(value) + rest;
	}

	/**
	 * Parses a timeout.
	 * @param timeout a valid value
	 * @return nanoseconds, from 0 to {@code Long.MAX_VALUE / 4}
	 */
	static long nanos(String timeout) {
		int digits = timeout.length() - 1;
		long value = Long.parseLong(timeout, 0, digits, 10);
		return Math.min(Long.MAX_VALUE / 4, SIZES[UNITS.indexOf(timeout.charAt(digits))].toNanos(value));
	}

}
