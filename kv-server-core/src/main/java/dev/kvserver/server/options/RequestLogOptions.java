package dev.kvserver.server.options;

import java.time.Duration;

/**
 * Which requests are logged.
 *
 * @param slowApply how long it can take to apply a request before it is counted and
 * logged as slow; above 0. Only reads, logins and writes of keys and leases are logged,
 * by the member that has received them
 * @param slowCall how long a unary call can take before it is logged; above 0
 */
public record RequestLogOptions(Duration slowApply, Duration slowCall) {

	/** etcd's defaults: 100 ms, 300 ms. */
	public static final RequestLogOptions DEFAULTS = new RequestLogOptions(Duration.ofMillis(100),
			Duration.ofMillis(300));

	/**
	 * Checks the durations.
	 * @throws IllegalArgumentException naming the option and the value
	 */
	public RequestLogOptions {
		Checks.positive(slowApply, "slowApply");
		Checks.positive(slowCall, "slowCall");
	}

	/** Returns a copy with another {@link #slowApply()}. */
	public RequestLogOptions withSlowApply(Duration value) {
		return new RequestLogOptions(value, this.slowCall);
	}

	/** Returns a copy with another {@link #slowCall()}. */
	public RequestLogOptions withSlowCall(Duration value) {
		return new RequestLogOptions(this.slowApply, value);
	}

}
