package dev.kvserver.server.internal.engine.autopilot;

import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.common.base.Throwables;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.embedded.ForwardingKvStore;
import dev.kvserver.server.internal.replication.consensus.ReplicaLink;
import io.grpc.Context;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The store of a replica whose own member cannot serve. A call goes to another member, or
 * else to the own one if that has caught up once, or else waits for either. A write is
 * only sent again if it is certain that it was not executed. Thread-safe.
 */
final class RoutedKvStore extends ForwardingKvStore {

	private static final Executor LATER = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

	private final Supplier<@Nullable Engine> engine;

	private final Duration timeout;

	/** The best one first. */
	private volatile List<Contact> members = List.of();

	private volatile boolean closed;

	RoutedKvStore(Supplier<@Nullable Engine> engine, Duration timeout) {
		this.engine = engine;
		this.timeout = timeout;
	}

	void routeTo(List<Contact> next) {
		this.members = next;
	}

	/** Returns the link to the best member that takes calls. */
	@Nullable ReplicaLink link() {
		Route route = route();
		return (route != null) ? route.link : null;
	}

	private @Nullable Route route() {
		for (Contact member : this.members) {
			ReplicaLink link = member.serving();
			if (link != null) {
				return new Route(member, link);
			}
		}
		return null;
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
		ReplicaLink link = link();
		if (link != null) {
			return detached(() -> link.store().watch(request, listener));
		}
		Engine own = this.engine.get();
		if (own != null) {
			return own.embedded().watch(request, listener);
		}
		listener.onEnded((this.closed ? EtcdError.STOPPED : EtcdError.NO_LEADER).exception());
		return () -> {
		};
	}

	/** Like those of the embedded store, calls do not end with the caller's context. */
	private static <T> T detached(Supplier<T> call) {
		Context before = Context.ROOT.attach();
		try {
			return call.get();
		}
		finally {
			Context.ROOT.detach(before);
		}
	}

	/** Fails the calls that wait, and later ones. */
	void close() {
		this.closed = true;
		this.members = List.of();
	}

	private record Route(Contact contact, ReplicaLink link) {

	}

	/** A call and its attempts. */
	@SuppressWarnings("FutureReturnValueIgnored") // each attempt completes the result
	private final class Call<T> {

		private final Function<KvStore, CompletableFuture<T>> method;

		private final boolean repeatable;

		private final long deadlineNanos = System.nanoTime() + RoutedKvStore.this.timeout.toNanos();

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
			Route route = route();
			Engine own = RoutedKvStore.this.engine.get();
			if (RoutedKvStore.this.closed) {
				this.result.completeExceptionally(EtcdError.STOPPED.exception());
			}
			else if (System.nanoTime() - this.deadlineNanos > 0) {
				this.result.completeExceptionally(EtcdError.NO_LEADER.exception());
			}
			else if (route != null) {
				detached(() -> this.method.apply(route.link.store()))
					.whenComplete((response, failure) -> respond(route.contact, response, failure));
			}
			else if (own != null && own.hasCaughtUp()) {
				this.method.apply(own.embedded()).whenComplete(this::complete);
			}
			else {
				LATER.execute(this::attempt);
			}
		}

		private void respond(Contact member, T response, @Nullable Throwable failure) {
			Throwable cause = (failure instanceof CompletionException) ? failure.getCause() : failure;
			if (cause instanceof KvException known && known.code() == Status.Code.UNAVAILABLE
					&& (this.repeatable || wasRefused(known))) {
				member.avoid();
				attempt();
			}
			else {
				complete(response, cause);
			}
		}

		private static boolean wasRefused(KvException failure) {
			return Throwables.getCausalChain(failure).stream().anyMatch(ConnectException.class::isInstance)
					|| ReplicaCalls.NOT_SERVING.equals(Status.fromThrowable(failure).getDescription());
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
