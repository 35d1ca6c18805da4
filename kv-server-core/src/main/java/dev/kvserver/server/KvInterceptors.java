package dev.kvserver.server;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

import dev.kvserver.api.Clock;
import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.guard.CallAudit;
import dev.kvserver.server.internal.service.guard.GuardInterceptor;
import dev.kvserver.server.internal.service.interceptor.RateLimit;

/**
 * The built-in interceptors, for {@link KvServerExtensions#interceptors()}. They are
 * thread-safe and {@linkplain KvServerInterceptor#isNonBlocking() non-blocking}, except
 * for a {@link #guard} that may block.
 */
public final class KvInterceptors {

	private static final String ALL_METHODS = "/*";

	private KvInterceptors() {
	}

	/**
	 * Logs every write, every login and every snapshot. The log category is
	 * {@code dev.kvserver.audit}. An entry contains the caller's user name and address,
	 * each written key, the status and the revision. Values, passwords and tokens are not
	 * logged. Calls that later interceptors reject are logged as well.
	 * @return the interceptor
	 */
	public static KvServerInterceptor audit() {
		return new CallAudit();
	}

	/**
	 * Names the caller of the current call for the audit log, the rate limit and
	 * {@link KvEffect#principal()}. Intended for an interceptor that authenticates
	 * callers who are not users of the server. Has no effect outside a call to the
	 * server's own services.
	 * @param name the name of the principal
	 */
	public static void auditPrincipal(String name) {
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		if (caller != null) {
			caller.setPrincipal(name);
		}
	}

	/**
	 * Rejects every call to etcd's services that would change something. The error is
	 * {@code etcdserver: permission denied}. Reads, read-only transactions, watches,
	 * logins, snapshots and lease renewals are allowed.
	 * @return the interceptor
	 */
	public static KvServerInterceptor readOnly() {
		return GuardInterceptor.readOnly();
	}

	/**
	 * Rejects the requests that a guard does not allow. Register this interceptor after
	 * the interceptors that authenticate callers or change requests.
	 * @param guard the guard
	 * @return the interceptor
	 */
	public static KvServerInterceptor guard(KvGuard guard) {
		return GuardInterceptor.of(guard);
	}

	/**
	 * Rejects calls to the given methods with {@code etcdserver: permission denied}. For
	 * four methods, any other request with the same effect is rejected as well.
	 * {@code Range} covers reading a key, and {@code Put} covers putting a key.
	 * {@code DeleteRange} covers deleting a key or attaching it to a lease.
	 * {@code LeaseGrant} covers creating a lease.
	 * @param methods full names such as {@code etcdserverpb.KV/Compact}. A {@code *}
	 * after the slash matches all methods of a service. Unknown names have no effect
	 * @return the interceptor
	 */
	public static KvServerInterceptor deny(Collection<String> methods) {
		Set<String> names = Set.copyOf(methods);
		Set<String> services = names.stream()
			.filter((name) -> name.endsWith(ALL_METHODS))
			.map((name) -> name.substring(0, name.length() - ALL_METHODS.length()))
			.collect(Collectors.toUnmodifiableSet());
		return GuardInterceptor.deny((method) -> names.contains(method)
				|| (!services.isEmpty() && services.contains(method.substring(0, method.lastIndexOf('/')))));
	}

	/**
	 * Limits how many calls each caller can start, and rejects further ones with
	 * {@code etcdserver: too many requests}. A stream counts as one call. Lease renewals
	 * and health checks are never limited. Each instance counts its calls separately.
	 * @param callsPerSecond the sustained rate, at least 0.000001
	 * @param burst how many calls a caller can start at once after a pause, at least 1
	 * @param perUser whether to count calls per etcd user rather than per IP address;
	 * calls without a user are then counted per pair of {@linkplain #auditPrincipal
	 * principal} and IP address
	 * @param clock measures the time
	 * @return the interceptor
	 * @throws IllegalArgumentException if a number is out of range
	 */
	public static KvServerInterceptor rateLimit(double callsPerSecond, int burst, boolean perUser, Clock clock) {
		return new RateLimit(callsPerSecond, burst, perUser, clock);
	}

}
