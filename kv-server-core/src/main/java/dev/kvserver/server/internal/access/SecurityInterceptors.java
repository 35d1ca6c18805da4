package dev.kvserver.server.internal.access;

import java.util.function.Function;
import java.util.function.Supplier;

import dev.kvserver.api.Clock;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.internal.engine.serving.AuthRequirement;
import dev.kvserver.server.internal.engine.serving.TlsRequirement;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import dev.kvserver.server.internal.service.guard.GuardInterceptor;
import dev.kvserver.server.internal.service.interceptor.FailedLogins;
import dev.kvserver.server.internal.service.interceptor.RateLimit;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ServerInterceptor;

import static java.util.Objects.requireNonNull;

/**
 * The interceptors with which the starter protects the application's own gRPC servers and
 * logins.
 */
public final class SecurityInterceptors {

	private SecurityInterceptors() {
	}

	/**
	 * Returns an interceptor for etcd's services on another gRPC server. It rejects a
	 * call with PERMISSION_DENIED if the call lacks the TLS or the client certificate
	 * that the client port requires.
	 * @param demanded the options of the client port
	 * @return the interceptor
	 */
	public static ServerInterceptor requireTls(TlsOptions demanded) {
		return new TlsRequirement(demanded);
	}

	/**
	 * Returns an interceptor that rejects other processes with PERMISSION_DENIED while
	 * the store's authentication is disabled, unless they have a trusted certificate.
	 * @param reason what the rejected caller is told
	 * @return the interceptor
	 */
	public static ServerInterceptor requireAuthentication(String reason) {
		return new AuthRequirement(reason);
	}

	/**
	 * Whether the current call is a stream whose caller is checked again while it is
	 * open.
	 * @return {@code false} for all other calls, and outside a call
	 */
	public static boolean isRechecked() {
		return StreamAccess.current() != null;
	}

	/**
	 * Adds a check to the current call, which has to be {@linkplain #isRechecked() such a
	 * stream}.
	 * @param judge names what the check asks, for the log
	 * @param check returns {@code false} to end the stream, and throws an exception if it
	 * cannot tell; may block
	 */
	public static void addRecheck(String judge, Supplier<Boolean> check) {
		requireNonNull(StreamAccess.current()).add(judge, check);
	}

	/**
	 * Wraps all checks of the current call, which has to be {@linkplain #isRechecked()
	 * such a stream}.
	 * @param surroundings asks a question, and returns its answer
	 */
	public static void surroundRechecks(Function<Supplier<?>, ?> surroundings) {
		requireNonNull(StreamAccess.current()).setSurroundings(surroundings);
	}

	/**
	 * Returns the interceptor for a guard that is not asked again about open streams.
	 * @param guard the guard
	 * @return the interceptor
	 */
	public static ServerInterceptor guardWithoutRechecks(KvGuard guard) {
		return GuardInterceptor.of(guard).withoutRechecks();
	}

	/**
	 * Limits failed attempts at the application's own authentication. Above the limit,
	 * further calls from the same address are rejected with
	 * {@code etcdserver: too many requests}.
	 * @param failuresPerSecond the sustained rate, at least 0.000001
	 * @param burst how many calls can fail at once after a pause, at least 1
	 * @param clock measures the time
	 * @return the limit, whose interceptors share their counts
	 * @throws IllegalArgumentException if a number is out of range
	 */
	public static KvLoginLimit loginLimit(double failuresPerSecond, int burst, Clock clock) {
		return new FailedLogins(new RateLimit(failuresPerSecond, burst, false, clock));
	}

}
