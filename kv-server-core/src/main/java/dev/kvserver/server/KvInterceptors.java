package dev.kvserver.server;

import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

import dev.kvserver.api.Clock;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.guard.CallAudit;
import dev.kvserver.server.internal.service.guard.GuardInterceptor;
import dev.kvserver.server.internal.service.interceptor.RateLimit;

/**
 * The built-in interceptors, for {@link KvServerExtensions#interceptors()}. They are
 * thread-safe, and all but {@link #guard} are
 * {@linkplain KvServerInterceptor#isNonBlocking() non-blocking}.
 */
public final class KvInterceptors {

	private static final String ALL_METHODS = "/*";

	private KvInterceptors() {
	}

	/**
	 * Logs every write, login and snapshot with its user, its address, each key that it
	 * writes, its status and its revision, in the category {@code dev.kvserver.audit}.
	 * Values, passwords and tokens are not logged. It also logs the calls that later
	 * interceptors refuse.
	 * @return the interceptor
	 */
	public static KvServerInterceptor audit() {
		return new CallAudit();
	}

	/**
	 * Adds the name of the current call's caller to its line in the audit log. For an
	 * interceptor that authenticates callers who are not users of the server. Has no
	 * effect outside of a call of the server's own services.
	 * @param name the name of the principal
	 */
	public static void auditPrincipal(String name) {
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		if (caller != null) {
			caller.setPrincipal(name);
		}
	}

	/**
	 * Refuses all calls of etcd's services that would change something, with
	 * {@code etcdserver: permission denied}. Reads, transactions that only read, watches,
	 * logins, snapshots and renewals of leases pass.
	 * @return the interceptor
	 */
	public static KvServerInterceptor readOnly() {
		return GuardInterceptor.readOnly();
	}

	/**
	 * Refuses the requests that a guard does not allow. It should follow the interceptors
	 * that authenticate callers or change requests.
	 * @param guard the guard
	 * @return the interceptor
	 */
	public static KvServerInterceptor guard(KvGuard guard) {
		return GuardInterceptor.of(guard);
	}

	/**
	 * Refuses methods with {@code etcdserver: permission denied}. Four methods stand for
	 * their effect, whichever request has it: {@code Range} for reading a key,
	 * {@code Put} for putting one, {@code DeleteRange} for deleting one or attaching it
	 * to a lease, and {@code LeaseGrant} for creating a lease.
	 * @param methods full names such as {@code etcdserverpb.KV/Compact}, with {@code *}
	 * after the slash for all methods of a service; unknown ones have no effect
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
	 * Limits how many calls each caller can start, and refuses further ones with
	 * {@code etcdserver: too many requests}. A stream counts as one call. Renewals of
	 * leases and health checks are never limited. Each instance counts for itself.
	 * @param callsPerSecond the sustained rate, from 0.000001 on
	 * @param burst how many calls a caller can start at once after a pause, at least 1
	 * @param perUser whether a caller is a user of the server; otherwise, and for calls
	 * without a user, it is an IP address
	 * @param clock measures the time
	 * @return the interceptor
	 * @throws IllegalArgumentException if a number is out of range
	 */
	public static KvServerInterceptor rateLimit(double callsPerSecond, int burst, boolean perUser, Clock clock) {
		return new RateLimit(callsPerSecond, burst, perUser, clock);
	}

}
