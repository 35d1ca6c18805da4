package dev.kvserver.server.internal.service.cluster;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.replication.log.ReadBarrier.Reader;
import dev.kvserver.server.internal.service.auth.CredentialsReader;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.shared.extension.DeferredListener;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.SimpleTokens;

/**
 * Delays calls until a member of a cluster has the state that they need: after startup,
 * and when another member has just issued their token. The second case corresponds to
 * etcd's {@code isValidSimpleToken}. If this member declares auth as enabled, no call
 * passes until auth is actually enabled.
 * <p>
 * It must be called before the interceptor that identifies callers.
 */
public final class CatchUpInterceptor implements ServerInterceptor {

	/** Methods that may bypass the gate, to diagnose a member that does not catch up. */
	private static final Set<String> STATUS = Set.of(MaintenanceGrpc.getStatusMethod().getFullMethodName(),
			InspectGrpc.SERVICE_NAME + "/Overview");

	/**
	 * Status calls wait briefly for the member to catch up, since clients also use the
	 * revision in the response.
	 */
	private static final Executor AFTER_STATUS_DELAY = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS,
			Runnable::run);

	/** Opens when the member has caught up after startup. */
	private final StartGate gate;

	/** Whether auth is enabled. */
	private final AuthStore auth;

	/** Runs a call when all committed entries have been applied. */
	private final ReadBarrier barrier;

	/** The index of the last applied entry; called on any thread. */
	private final LongSupplier appliedIndex;

	public CatchUpInterceptor(StartGate gate, AuthStore auth, ReadBarrier barrier, LongSupplier appliedIndex) {
		this.gate = gate;
		this.auth = auth;
		this.barrier = barrier;
		this.appliedIndex = appliedIndex;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		String method = call.getMethodDescriptor().getFullMethodName();
		// Health checks and reflection are services of gRPC itself.
		if (method.startsWith("grpc.")) {
			return next.startCall(call, headers);
		}
		if (this.gate.isOpen()) {
			return withToken(call, headers, next);
		}
		Delayed<Q> delayed = new Delayed<>(call, () -> withToken(call, headers, next));
		Reader waiting = Reader.of(delayed::start, delayed::fail);
		if (STATUS.contains(method) && !this.auth.isMissing()) {
			this.gate.awaitWithoutTimeout(waiting);
			AFTER_STATUS_DELAY.execute(() -> {
				if (this.gate.remove(waiting)) {
					delayed.start();
				}
			});
		}
		else {
			this.gate.await(waiting);
		}
		return delayed;
	}

	private <Q, A> ServerCall.Listener<Q> withToken(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (this.auth.isMissing()) {
			// Another member has disabled auth, and this member is about to re-enable it.
			return Statuses.refuse(call, EtcdError.NO_LEADER.status());
		}
		String token = this.auth.state().enabled() ? CredentialsReader.token(headers) : null;
		if (token == null || SimpleTokens.index(token) <= this.appliedIndex.getAsLong()) {
			return next.startCall(call, headers);
		}
		Delayed<Q> delayed = new Delayed<>(call, () -> next.startCall(call, headers));
		// If the barrier fails, the next interceptor decides whether the token is valid.
		this.barrier.await(Reader.of(delayed::start, (failure) -> delayed.start()));
		return delayed;
	}

	/** What is needed to start a call. */
	private record Start<Q>(ServerCall<Q, ?> call, Context context, Supplier<ServerCall.Listener<Q>> listener) {

		void fail(Throwable failure) {
			this.call.close(Statuses.of(failure).getStatus(), new Metadata());
		}

	}

	/** Keeps the events of a call until it starts. */
	private static final class Delayed<Q> extends DeferredListener<Q> {

		/** Dropped when the call ends, since its memory is then no longer counted. */
		private volatile @Nullable Start<Q> start;

		Delayed(ServerCall<Q, ?> call, Supplier<ServerCall.Listener<Q>> listener) {
			this.start = new Start<>(call, Context.current(), listener);
		}

		void start() {
			Start<Q> open = this.start;
			if (open != null) {
				open.context().run(() -> {
					try {
						begin(open.listener().get());
					}
					catch (Throwable ex) {
						open.fail(ex);
					}
				});
			}
		}

		void fail(Throwable failure) {
			Start<Q> open = this.start;
			if (open != null) {
				open.fail(failure);
			}
		}

		@Override
		public void onCancel() {
			this.start = null;
			super.onCancel();
		}

		@Override
		public void onComplete() {
			this.start = null;
			super.onComplete();
		}

	}

}
