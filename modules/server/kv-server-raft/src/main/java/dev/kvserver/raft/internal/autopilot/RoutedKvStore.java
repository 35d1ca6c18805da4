package dev.kvserver.raft.internal.autopilot;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.DaemonThreads;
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
 * falls back to the local member if it has ever caught up, or waits for either. A write
 * is only retried if it was certainly not executed. Thread-safe.
 */
final class RoutedKvStore extends ForwardingKvStore {

	private static final Executor LATER = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

	/** The time that a member has to follow a new leader. */
	private static final long FOLLOW_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final Supplier<@Nullable Engine> engine;

	private final MemberRouter routes;

	/** The pending responses from other members. */
	@SuppressWarnings("UndefinedEquals") // a future only equals itself
	private final Map<CompletableFuture<?>, Sent> awaited = new ConcurrentHashMap<>();

	/** The term of the last leader that a poll has found. */
	private volatile long term;

	private volatile long termSinceNanos;

	RoutedKvStore(Supplier<@Nullable Engine> engine, MemberRouter routes) {
		this.engine = engine;
		this.routes = routes;
	}

	/**
	 * Fails the calls in flight to members that do not follow the new leader. Those
	 * members, often including the former leader, cannot complete their calls, and would
	 * hold them until they time out. Called after each poll that has found a leader.
	 * @param leaderTerm the term of that leader
	 * @param following the members that follow that leader, and the leader itself
	 */
	void leaderFound(long leaderTerm, List<ReplicaClient> following) {
		if (leaderTerm != this.term) {
			this.term = leaderTerm;
			this.termSinceNanos = System.nanoTime();
		}
		else if (System.nanoTime() - this.termSinceNanos >= FOLLOW_NANOS) {
			this.awaited.forEach((response, sent) -> {
				if (sent.term != leaderTerm && !following.contains(sent.route.replicaClient())) {
					// The application's code must not run on the polling thread.
					DaemonThreads.ASYNC.execute(() -> response.completeExceptionally(
							new KvUnavailableException("The leader has changed before there was a response", null)));
				}
			});
		}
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

	/** Where a call has gone, and in which term. */
	private record Sent(Route route, long term) {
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

		@SuppressWarnings("CollectionUndefinedEquality") // futures are keys by identity
		private void attempt() {
			if (this.result.isDone()) {
				// The call was failed because the majority is lost.
				return;
			}
			// Read the term first, so that it is not newer than the route.
			long sentTerm = RoutedKvStore.this.term;
			Route route = RoutedKvStore.this.routes.find(MemberRouter.ANY);
			Engine own = RoutedKvStore.this.engine.get();
			if (RoutedKvStore.this.routes.isClosed()) {
				this.result.completeExceptionally(EtcdError.STOPPED.exception());
			}
			else if (System.nanoTime() - this.deadlineNanos > 0) {
				this.result.completeExceptionally(EtcdError.NO_LEADER.exception());
			}
			else if (route != null) {
				CompletableFuture<T> pending = Futures.detached(() -> this.send.apply(route.link().store()));
				RoutedKvStore.this.awaited.put(pending, new Sent(route, sentTerm));
				pending.whenComplete((response, failure) -> {
					RoutedKvStore.this.awaited.remove(pending);
					respond(route, response, failure);
				});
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
