package dev.kvserver.server.internal.service.interceptor;

import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.shared.extension.KvLoginLimit;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.jspecify.annotations.Nullable;

/** Counts the calls whose credentials have not been accepted. Thread-safe. */
public final class FailedLogins implements KvLoginLimit {

	/** The address for which the current call was counted. */
	private final Context.Key<@Nullable Object> counted = Context.key("kv-login-address");

	private final RateLimit attempts;

	/** Creates an instance. The given limit must not be used for anything else. */
	public FailedLogins(RateLimit attempts) {
		this.attempts = attempts;
	}

	@Override
	public KvServerInterceptor before() {
		return (NonBlockingInterceptor) this::count;
	}

	@Override
	public KvServerInterceptor after() {
		return (NonBlockingInterceptor) this::accept;
	}

	@Override
	public KvServerInterceptor afterAuthenticator() {
		return (NonBlockingInterceptor) this::acceptUser;
	}

	private <Q, A> ServerCall.Listener<Q> count(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
		if (this.counted.get() != null) {
			return next.startCall(call, headers);
		}
		Object address = RateLimit.address(call);
		return this.attempts.admit(address)
				? Contexts.interceptCall(Context.current().withValue(this.counted, address), call, headers, next)
				: Statuses.refuse(call, RateLimit.REFUSED);
	}

	private <Q, A> ServerCall.Listener<Q> accept(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		Object address = this.counted.get();
		if (address != null) {
			this.attempts.refund(address);
		}
		return next.startCall(call, headers);
	}

	/**
	 * Calls to the application's services always count as accepted, since they have no
	 * {@link CallerIdentity} and do not use the authenticator.
	 */
	private <Q, A> ServerCall.Listener<Q> acceptUser(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		boolean failed = CallerIdentity.CURRENT.get() != null && RateLimit.user(call, headers).isEmpty();
		return failed ? next.startCall(call, headers) : accept(call, headers, next);
	}

}
