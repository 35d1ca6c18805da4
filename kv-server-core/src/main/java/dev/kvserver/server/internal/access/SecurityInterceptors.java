package dev.kvserver.server.internal.access;

import dev.kvserver.api.Clock;
import dev.kvserver.server.internal.engine.serving.TlsRequirement;
import dev.kvserver.server.internal.service.interceptor.FailedLogins;
import dev.kvserver.server.internal.service.interceptor.RateLimit;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ServerInterceptor;

/**
 * The interceptors with which the starter protects the application's own gRPC servers and
 * logins.
 */
public final class SecurityInterceptors {

	private SecurityInterceptors() {
	}

	/**
	 * Refuses calls of the services for other gRPC servers with PERMISSION_DENIED if they
	 * lack the TLS or the certificate that the client port demands.
	 * @param demanded the options of the client port
	 * @return the interceptor
	 */
	public static ServerInterceptor requireTls(TlsOptions demanded) {
		return new TlsRequirement(demanded);
	}

	/**
	 * Limits guesses at the credentials that the application checks, and refuses further
	 * calls of their address with {@code etcdserver: too many requests}.
	 * @param failuresPerSecond the sustained rate, from 0.000001 on
	 * @param burst how many calls can fail at once after a pause, at least 1
	 * @param clock measures the time
	 * @return the limit, whose interceptors share their counts
	 * @throws IllegalArgumentException if a number is out of range
	 */
	public static KvLoginLimit loginLimit(double failuresPerSecond, int burst, Clock clock) {
		return new FailedLogins(new RateLimit(failuresPerSecond, burst, false, clock));
	}

}
