package dev.kvserver.server.internal.transport.gateway;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;

import static java.util.Objects.requireNonNull;

/** Parses the header {@code Grpc-Timeout}, which is a number with a unit. */
final class GatewayTimeout {

	private static final Pattern FORM = Pattern.compile("([+-]?\\d{1,18})([HMSmun])");

	private static final Map<String, TimeUnit> UNITS = Map.of("H", TimeUnit.HOURS, "M", TimeUnit.MINUTES, "S",
			TimeUnit.SECONDS, "m", TimeUnit.MILLISECONDS, "u", TimeUnit.MICROSECONDS, "n", TimeUnit.NANOSECONDS);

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
		return requireNonNull(UNITS.get(matcher.group(2))).toNanos(Long.parseLong(matcher.group(1)));
	}

}
