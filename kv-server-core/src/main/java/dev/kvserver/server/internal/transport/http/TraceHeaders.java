package dev.kvserver.server.internal.transport.http;

import java.util.Set;

/** The headers with which a client passes on its trace. */
public final class TraceHeaders {

	/**
	 * The lower-case header names of W3C Trace Context, W3C Baggage and B3. They are
	 * listed individually because they become call metadata, and a pattern could match
	 * other names that an authenticator trusts.
	 */
	public static final Set<String> NAMES = Set.of("traceparent", "tracestate", "baggage", "b3", "x-b3-traceid",
			"x-b3-spanid", "x-b3-parentspanid", "x-b3-sampled", "x-b3-flags");

	private TraceHeaders() {
	}

}
