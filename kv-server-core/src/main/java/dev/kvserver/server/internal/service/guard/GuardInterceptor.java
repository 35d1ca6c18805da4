package dev.kvserver.server.internal.service.guard;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvEffect.Operation;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.service.lease.RevocationCondition;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.service.watch.WatchRequests;
import dev.kvserver.server.internal.shared.extension.CallStep;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests based on their effect, with etcd's "permission denied". Thread-safe.
 */
public final class GuardInterceptor implements KvServerInterceptor, KvBuiltInInterceptor {

	/** Denying one of these methods also denies its operation in all other methods. */
	private static final Map<Operation, MethodDescriptor<?, ?>> METHODS = Map.of(Operation.READ,
			KVGrpc.getRangeMethod(), Operation.PUT, KVGrpc.getPutMethod(), Operation.DELETE,
			KVGrpc.getDeleteRangeMethod(), Operation.ATTACH, KVGrpc.getDeleteRangeMethod());

	/**
	 * Matches the methods whose calls are all rejected, including methods of the
	 * application's services.
	 */
	private final Predicate<String> denied;

	private final KvGuard guard;

	private final boolean nonBlocking;

	/** Whether the guard is asked again about open streams. */
	private final boolean rechecked;

	private GuardInterceptor(Predicate<String> denied, KvGuard guard, boolean nonBlocking) {
		this(denied, guard, nonBlocking, true);
	}

	private GuardInterceptor(Predicate<String> denied, KvGuard guard, boolean nonBlocking, boolean rechecked) {
		this.rechecked = rechecked;
		this.denied = denied;
		this.guard = guard;
		this.nonBlocking = nonBlocking;
	}

	/** Asks a guard of the application. */
	public static GuardInterceptor of(KvGuard guard) {
		return new GuardInterceptor((method) -> false, guard, guard.isNonBlocking());
	}

	/** Rejects every request that changes something. */
	public static GuardInterceptor readOnly() {
		return new GuardInterceptor((method) -> false, KvEffect::isReadOnly, true).withoutRechecks();
	}

	/**
	 * Rejects the given methods, and all requests that have the effect of one of them.
	 */
	public static GuardInterceptor deny(Predicate<String> denied) {
		List<Operation> operations = METHODS.entrySet()
			.stream()
			.filter((entry) -> denied.test(entry.getValue().getFullMethodName()))
			.map(Map.Entry::getKey)
			.toList();
		boolean grants = denied.test(LeaseGrpc.getLeaseGrantMethod().getFullMethodName());
		return new GuardInterceptor(denied,
				(effect) -> !(grants && effect.grantsLease())
						&& operations.stream().allMatch((operation) -> effect.ranges(operation).isEmpty()),
				true)
			.withoutRechecks();
	}

	/** Returns a copy that only asks its guard when a request arrives. */
	public GuardInterceptor withoutRechecks() {
		return new GuardInterceptor(this.denied, this.guard, this.nonBlocking, false);
	}

	@Override
	public boolean isNonBlocking() {
		return this.nonBlocking;
	}

	@Override
	public boolean mayBlockIn(CallStep step, MethodDescriptor<?, ?> method) {
		return step == CallStep.REQUESTS && !this.nonBlocking;
	}

	@Override
	public boolean makesLookupsIn(CallStep step, MethodDescriptor<?, ?> method) {
		return step == CallStep.REQUESTS;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		String method = call.getMethodDescriptor().getFullMethodName();
		if (this.denied.test(method)) {
			return Statuses.refuse(call, EtcdError.PERMISSION_DENIED.status());
		}
		ServerCall<Q, A> guarded = GuardedOverview.METHOD.equals(method) ? new GuardedOverview<>(call) : call;
		if (!MethodEffects.kind(method, null).isGuarded()) {
			return next.startCall(guarded, headers);
		}
		CallEffects effects = new CallEffects(guarded, headers, RevocationCondition.current());
		GuardRecheck recheck = this.rechecked ? GuardRecheck.register(this.guard, effects) : null;
		return new Guarded<>(guarded, effects, recheck, next.startCall(guarded, headers));
	}

	/**
	 * Checks a unary request when the client half-closes, right before the service runs.
	 * Otherwise a client could have the request checked while a lease has no keys, and
	 * executed at any later time.
	 */
	private final class Guarded<Q> extends SimpleForwardingServerCallListener<Q> {

		private final ServerCall<Q, ?> call;

		private final CallEffects effects;

		private final @Nullable GuardRecheck recheck;

		private @Nullable Q single;

		/**
		 * Whether the call was rejected. Set before the guard runs, so that the call
		 * stays rejected if the guard throws.
		 */
		private boolean refused;

		Guarded(ServerCall<Q, ?> call, CallEffects effects, @Nullable GuardRecheck recheck,
				ServerCall.Listener<Q> delegate) {
			super(delegate);
			this.call = call;
			this.effects = effects;
			this.recheck = recheck;
		}

		@Override
		public void onMessage(Q request) {
			if (this.call.getMethodDescriptor().getType().clientSendsOneMessage()) {
				this.single = request;
				super.onMessage(request);
				return;
			}
			Q passed = evaluate(request);
			if (passed != null) {
				super.onMessage(passed);
			}
		}

		@Override
		public void onHalfClose() {
			Q request = this.single;
			this.single = null;
			if ((request != null) ? evaluate(request) != null : !this.refused) {
				if (this.recheck != null && request != null) {
					this.recheck.admitted(request);
				}
				super.onHalfClose();
			}
		}

		/** Returns the request for the service, or {@code null} if the call has ended. */
		private @Nullable Q evaluate(Q request) {
			if (this.refused) {
				return null;
			}
			this.refused = true;
			try {
				Q passed = allows(request) ? request : refusal(request);
				if (this.call instanceof GuardedOverview<Q, ?> overview) {
					overview.ask(GuardInterceptor.this.guard, this.effects);
				}
				this.refused = false;
				return passed;
			}
			catch (KvException ex) {
				this.call.close(Statuses.of(ex).getStatus(), new Metadata());
				return null;
			}
		}

		private boolean allows(Q request) {
			return !MethodEffects.kind(this.effects.method(), request).isGuarded()
					|| GuardInterceptor.this.guard.allows(this.effects.of(request));
		}

		@SuppressWarnings("unchecked") // the replacement has the same type
		private Q refusal(Q request) {
			if (request instanceof WatchRequest) {
				return (Q) WatchRequests.DENIED;
			}
			throw EtcdError.PERMISSION_DENIED.exception();
		}

	}

}
