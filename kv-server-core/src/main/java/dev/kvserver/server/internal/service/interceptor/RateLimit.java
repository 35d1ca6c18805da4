package dev.kvserver.server.internal.service.interceptor;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;

/**
 * Limits how often each caller can start a call. The only state of a caller is the time
 * at which its whole burst is available again. Thread-safe.
 */
public final class RateLimit implements NonBlockingInterceptor {

	/** Above this number, the least recently seen callers are evicted. */
	private static final int MAX_CALLERS = 20_000;

	private static final String RENEWAL = LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName();

	static final Status REFUSED = Status.RESOURCE_EXHAUSTED
		.withDescription(EtcdError.TOO_MANY_REQUESTS.status().getDescription());

	private static final String HEALTH = "grpc.health.v1.Health/";

	private final long intervalNanos;

	private final long burstNanos;

	private final boolean perUser;

	private final Clock clock;

	/** In the order of access. Guarded by itself. */
	private final Map<Object, Long> refilledAt = new LinkedHashMap<>(16, 0.75f, true);

	/** The arguments are the same as for {@code KvInterceptors.rateLimit}. */
	public RateLimit(double callsPerSecond, int burst, boolean perUser, Clock clock) {
		if (!(callsPerSecond >= 1e-6) || burst < 1) {
			throw new IllegalArgumentException("callsPerSecond: %s, burst: %d (expected: at least 0.000001 and 1)"
				.formatted(callsPerSecond, burst));
		}
		this.intervalNanos = Math.max(1, Math.round(1e9 / callsPerSecond));
		this.burstNanos = (long) Math.min(Long.MAX_VALUE / 4.0, (double) this.intervalNanos * burst);
		this.perUser = perUser;
		this.clock = clock;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		String method = call.getMethodDescriptor().getFullMethodName();
		if (method.equals(RENEWAL) || method.startsWith(HEALTH) || admit(caller(call, headers))) {
			return next.startCall(call, headers);
		}
		return Statuses.refuse(call, REFUSED);
	}

	/**
	 * Returns the caller's key in the map. Only users have string keys, so a user name is
	 * never mistaken for an address.
	 */
	private Object caller(ServerCall<?, ?> call, Metadata headers) {
		if (!this.perUser) {
			return address(call);
		}
		String user = user(call, headers);
		if (!user.isEmpty()) {
			return user;
		}
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		String principal = (caller != null) ? caller.principal() : "";
		return principal.isEmpty() ? address(call) : new PrincipalAt(principal, address(call));
	}

	static Object address(ServerCall<?, ?> call) {
		SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
		return (address instanceof InetSocketAddress remote && !remote.isUnresolved()) ? remote.getAddress()
				: Local.CALLERS;
	}

	static String user(ServerCall<?, ?> call, Metadata headers) {
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		try {
			return (caller != null) ? caller.user(call, headers) : "";
		}
		catch (EtcdException ex) {
			// An invalid token, which is rejected with the request.
			return "";
		}
	}

	boolean admit(Object caller) {
		synchronized (this.refilledAt) {
			long now = this.clock.nanoTime();
			long usedNanos = Math.max(0, this.refilledAt.getOrDefault(caller, now) - now) + this.intervalNanos;
			if (usedNanos > this.burstNanos) {
				return false;
			}
			this.refilledAt.put(caller, now + usedNanos);
			if (this.refilledAt.size() > MAX_CALLERS) {
				this.refilledAt.remove(this.refilledAt.keySet().iterator().next());
			}
			return true;
		}
	}

	/** Refunds an admitted call, so that it no longer counts toward the limit. */
	void refund(Object caller) {
		synchronized (this.refilledAt) {
			this.refilledAt.computeIfPresent(caller, (key, nanos) -> nanos - this.intervalNanos);
		}
	}

	/**
	 * A caller whom the application has authenticated. The address keeps apart the many
	 * machines that often share one principal.
	 */
	private record PrincipalAt(String principal, Object address) {
	}

	/** Callers in the same process or on a unix socket share one limit. */
	private enum Local {

		CALLERS

	}

}
