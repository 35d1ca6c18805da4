package dev.kvserver.raft.internal.autopilot;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.raft.internal.autopilot.MemberRouter.Route;
import dev.kvserver.server.internal.engine.Engine;
import io.grpc.MethodDescriptor;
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
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		return new Call<>(send, Requests.isRead(request) || request instanceof LeaseKeepAliveRequest).start();
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		Route route = this.routes.find(MemberRouter.ANY);
		if (route != null) {
			return Futures.detached(() -> route.link().store().watch(request, listener));
		}
		Engine own = this.engine.get();
		if (own != null) {
			return own.embedded().watch(request, listener);
		}
		listener.onEnded((this.routes.isClosed() ? EtcdError.STOPPED : EtcdError.NO_LEADER).exception());
		return () -> {
		};
	}

	/** A call and its attempts. */
	@SuppressWarnings("FutureReturnValueIgnored") // each attempt completes the result
	private final class Call<T> {

		private final Function<KvStore, CompletableFuture<T>> send;

		private final boolean repeatable;

		private final long deadlineNanos = RoutedKvStore.this.routes.deadlineNanos();

		private final CompletableFuture<T> result = new CompletableFuture<>();

		Call(Function<KvStore, CompletableFuture<T>> send, boolean repeatable) {
			this.send = send;
			this.repeatable = repeatable;
		}

		CompletableFuture<T> start() {
			attempt();
			return this.result;
		}

		private void attempt() {
			if (this.result.isDone()) {
				// The call was failed because the majority is lost.
				return;
			}
			Route route = RoutedKvStore.this.routes.find(MemberRouter.ANY);
			Engine own = RoutedKvStore.this.engine.get();
			if (RoutedKvStore.this.routes.isClosed()) {
				this.result.completeExceptionally(EtcdError.STOPPED.exception());
			}
			else if (System.nanoTime() - this.deadlineNanos > 0) {
				this.result.completeExceptionally(EtcdError.NO_LEADER.exception());
			}
			else if (route != null) {
				Futures.detached(() -> this.send.apply(route.link().store()))
					.whenComplete((response, failure) -> respond(route, response, failure));
			}
			else if (own != null && own.hasCaughtUp()) {
				this.send.apply(own.embedded())
					.whenComplete((response, failure) -> Futures.complete(this.result, response, failure));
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
				Futures.complete(this.result, response, cause);
			}
		}

	}

}
