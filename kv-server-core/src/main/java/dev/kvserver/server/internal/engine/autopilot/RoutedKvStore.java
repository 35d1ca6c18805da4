package dev.kvserver.server.internal.engine.autopilot;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.autopilot.MemberRouter.Route;
import dev.kvserver.server.internal.engine.embedded.ForwardingKvStore;
import io.grpc.Context;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The store of a replica whose local member cannot serve. A call goes to another member,
 * falls back to the local member if that has ever caught up, or waits for either. A write
 * is only retried if it was certainly not executed. Thread-safe.
 */
final class RoutedKvStore extends ForwardingKvStore {

	private static final Executor LATER = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

	private final Supplier<@Nullable Engine> engine;

	private final MemberRouter routes;

	RoutedKvStore(Supplier<@Nullable Engine> engine, MemberRouter routes) {
		this.engine = engine;
		this.routes = routes;
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return new Call<>((store) -> store.range(request), true).start();
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return new Call<>((store) -> store.leaseKeepAlive(id), true).start();
	}

	@Override
	protected <T> CompletableFuture<T> call(Function<KvStore, CompletableFuture<T>> method) {
		return new Call<>(method, false).start();
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		Route route = this.routes.find(MemberRouter.ANY);
		if (route != null) {
			return detached(() -> route.link().store().watch(request, listener));
		}
		Engine own = this.engine.get();
		if (own != null) {
			return own.embedded().watch(request, listener);
		}
		listener.onEnded((this.routes.isClosed() ? EtcdError.STOPPED : EtcdError.NO_LEADER).exception());
		return () -> {
		};
	}

	/** Runs a call in the root gRPC context, so the caller's context cannot cancel it. */
	private static <T> T detached(Supplier<T> call) {
		Context before = Context.ROOT.attach();
		try {
			return call.get();
		}
		finally {
			Context.ROOT.detach(before);
		}
	}

	/** A call and its attempts. */
	@SuppressWarnings("FutureReturnValueIgnored") // each attempt completes the result
	private final class Call<T> {

		private final Function<KvStore, CompletableFuture<T>> method;

		private final boolean repeatable;

		private final long deadlineNanos = RoutedKvStore.this.routes.deadlineNanos();

		private final CompletableFuture<T> result = new CompletableFuture<>();

		Call(Function<KvStore, CompletableFuture<T>> method, boolean repeatable) {
			this.method = method;
			this.repeatable = repeatable;
		}

		CompletableFuture<T> start() {
			attempt();
			return this.result;
		}

		private void attempt() {
			Route route = RoutedKvStore.this.routes.find(MemberRouter.ANY);
			Engine own = RoutedKvStore.this.engine.get();
			if (RoutedKvStore.this.routes.isClosed()) {
				this.result.completeExceptionally(EtcdError.STOPPED.exception());
			}
			else if (System.nanoTime() - this.deadlineNanos > 0) {
				this.result.completeExceptionally(EtcdError.NO_LEADER.exception());
			}
			else if (route != null) {
				detached(() -> this.method.apply(route.link().store()))
					.whenComplete((response, failure) -> respond(route, response, failure));
			}
			else if (own != null && own.hasCaughtUp()) {
				this.method.apply(own.embedded()).whenComplete(this::complete);
			}
			else {
				LATER.execute(this::attempt);
			}
		}

		private void respond(Route member, T response, @Nullable Throwable failure) {
			Throwable cause = (failure instanceof CompletionException) ? failure.getCause() : failure;
			if (cause instanceof KvException known && known.code() == Status.Code.UNAVAILABLE
					&& (this.repeatable || MemberRouter.wasRefused(known))) {
				member.avoid();
				attempt();
			}
			else {
				complete(response, cause);
			}
		}

		private void complete(T response, @Nullable Throwable failure) {
			if (failure != null) {
				this.result.completeExceptionally(failure);
			}
			else {
				this.result.complete(response);
			}
		}

	}

}
