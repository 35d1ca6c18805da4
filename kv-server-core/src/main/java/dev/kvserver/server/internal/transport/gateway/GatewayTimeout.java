package dev.kvserver.server.internal.transport.gateway;

import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Parses the header {@code Grpc-Timeout}, which is a number with a unit. */
final class GatewayTimeout {

	private static final Pattern FORM = Pattern.compile("([+-]?\\d{1,18})([HMSmun])");

	private GatewayTimeout() {
	}

	/**
	 * Parses the header.
	 * @return the timeout in nanoseconds; 0 for none, negative if it has expired
	 * @throws StatusRuntimeException if the header is invalid
	 */
	static long nanos(String header) {
		if (header.isEmpty()) {
			return 0;
		}
		Matcher matcher = FORM.matcher(header);
		if (!matcher.matches()) {
			throw Status.INVALID_ARGUMENT.withDescription("invalid grpc-timeout: " + header).asRuntimeException();
		}
		TimeUnit unit = switch (matcher.group(2).charAt(0)) {
			case 'H' -> TimeUnit.HOURS;
			case 'M' -> TimeUnit.MINUTES;
			case 'S' -> TimeUnit.SECONDS;
			case 'm' -> TimeUnit.MILLISECONDS;
			case 'u' -> TimeUnit.MICROSECONDS;
			default -> TimeUnit.NANOSECONDS;
		};
		return unit.toNanos(Long.parseLong(matcher.group(1)));
	}

}
