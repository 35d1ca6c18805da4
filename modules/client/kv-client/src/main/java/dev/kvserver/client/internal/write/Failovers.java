package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;

/**
 * Lets a client's calls survive the loss of the server that was handling them.
 * <p>
 * The stores themselves wait for a connection and for a leader, and retry reads. This
 * class handles the remaining case: a write that was sent, but whose response is lost. A
 * few quick retries are enough for that, so a call still fails at once if the store is
 * known to be unavailable.
 * <p>
 * etcd does not report such a loss. It drops the requests that it has forwarded to a dead
 * leader, and lets the client wait beyond the client's timeout. So while the response of
 * an external server is late, the client polls the Raft term. If the term has increased,
 * the response counts as lost. Retrying after a fixed time would instead multiply the
 * writes to a store that is merely overloaded. Thread-safe.
 */
final class Failovers {

	private static final Duration FIRST_DELAY = Duration.ofMillis(10);

	private static final Duration MAX_DELAY = Duration.ofMillis(200);

	private static final long TERM_POLL_MILLIS = 300;

	/**
	 * A timeout that arrives sooner than this means that the server rejected the request
	 * without waiting for a leader.
	 */
	private static final long MIN_SERVER_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

	private final RequestTimeout timeouts;

	private final @Nullable KvStore external;

	/** The term in the latest response, 0 before the first one. */
	private volatile long term;

	private volatile CompletableFuture<?> poll = CompletableFuture.completedFuture(true);

	/**
	 * Creates the failover handling for a client.
	 * @param timeouts limits all attempts of a call together
	 * @param external the store, if it is on external servers
	 */
	Failovers(RequestTimeout timeouts, @Nullable KvStore external) {
		this.timeouts = timeouts;
		this.external = external;
	}

	/** Begins a call, and with it its timeout. */
	Attempts begin() {
		return new Attempts();
	}

	/**
	 * Returns the response, or fails with a {@link CallFailures#isConnectionLost lost
	 * connection} if the leader changes before the response arrives.
	 */
	<T> CompletableFuture<T> untilFailover(CompletableFuture<T> response) {
		KvStore store = this.external;
		if (store == null) {
			return response;
		}
		long sentTerm = this.term;
		CompletableFuture<T> outcome = response.thenApply(this::noteTerm);
		pollLater(store, outcome, sentTerm);
		return outcome;
	}

	private <T> T noteTerm(T response) {
		if (response instanceof TxnResponse txn) {
			this.term = txn.getHeader().getRaftTerm();
		}
		else if (response instanceof LeaseGrantResponse grant) {
			this.term = grant.getHeader().getRaftTerm();
		}
		return response;
	}

	private void pollLater(KvStore store, CompletableFuture<?> outcome, long sentTerm) {
		CompletableFuture<Boolean> late = outcome.handle((response, failure) -> false)
			.completeOnTimeout(true, TERM_POLL_MILLIS, TimeUnit.MILLISECONDS);
		Futures.onDone(late, (isLate, never) -> {
			if (!outcome.isDone()) {
				// Interceptors must not run on the JDK's single timeout thread.
				DaemonThreads.ASYNC.execute(() -> poll(store, outcome, sentTerm));
			}
		});
	}

	/**
	 * Polls the term with an empty transaction, which needs no permission. Calls share a
	 * poll that is already in flight.
	 */
	private void poll(KvStore store, CompletableFuture<?> outcome, long sentTerm) {
		CompletableFuture<?> polled = this.poll;
		if (polled.isDone()) {
			polled = store.txn(TxnRequest.getDefaultInstance()).thenApply(this::noteTerm);
			this.poll = polled;
		}
		Futures.onDone(polled, (response, failure) -> {
			long now = this.term;
			if (sentTerm != 0 && now > sentTerm) {
				DaemonThreads.ASYNC.execute(() -> outcome.completeExceptionally(
						new KvUnavailableException("The leader has changed before there was a response", null)));
			}
			else {
				pollLater(store, outcome, (sentTerm != 0) ? sentTerm : now);
			}
		});
	}

	/** The successive attempts of one call. */
	final class Attempts {

		private final long beginNanos = System.nanoTime();

		private @Nullable Backoff backoff;

		private int losses;

		private Attempts() {
		}

		/** Sends a request until it has a response. It must be safe to apply it twice. */
		<T> CompletableFuture<T> repeat(Supplier<CompletableFuture<T>> request) {
			return send(request.get(), (loss) -> repeat(request).exceptionally((failure) -> {
				// The rejection of a later request says nothing about the outcome of the
				// first one.
				RuntimeException cause = Futures.unwrap(failure);
				throw (cause instanceof KvOutageException)
						? new KvOutageException(String.valueOf(cause.getMessage()), true) : cause;
			}));
		}

		/**
		 * Returns the response. If the response is lost and there is time left, calls
		 * {@code afterLoss} with the failure, and returns its result instead.
		 */
		<T> CompletableFuture<T> send(CompletableFuture<T> response,
				Function<RuntimeException, CompletableFuture<T>> afterLoss) {
			long sentNanos = System.nanoTime();
			// The store is known to be unavailable, so a delay would not help.
			boolean failedAtOnce = response.isCompletedExceptionally();
			return untilFailover(response).exceptionallyCompose((failure) -> {
				RuntimeException cause = Futures.unwrap(failure);
				boolean timedOut = cause instanceof KvTimeoutException
						&& System.nanoTime() - sentNanos >= MIN_SERVER_TIMEOUT_NANOS;
				if (!(timedOut || CallFailures.isConnectionLost(cause)) || ++this.losses > CallFailures.MAX_LOSSES
						|| isOver()) {
					return CompletableFuture.failedFuture(cause);
				}
				CompletableFuture<?> paused = failedAtOnce ? CompletableFuture.completedFuture(true) : pause();
				return new RequestTimeout(Duration.ofNanos(remainingNanos()), false).withTimeout(paused.thenCompose(
						(ended) -> isOver() ? CompletableFuture.<T>failedFuture(cause) : afterLoss.apply(cause)));
			});
		}

		/** Waits in real time, since the clock of a test may stand still. */
		private CompletableFuture<?> pause() {
			if (this.backoff == null) {
				this.backoff = new Backoff(FIRST_DELAY, MAX_DELAY, this.beginNanos);
			}
			return CompletableFuture.supplyAsync(() -> true, CompletableFuture
				.delayedExecutor(this.backoff.next().toNanos(), TimeUnit.NANOSECONDS, DaemonThreads.ASYNC));
		}

		/** Whether the request timeout has passed. */
		boolean isOver() {
			return remainingNanos() <= 0;
		}

		private long remainingNanos() {
			return TimeUnit.NANOSECONDS.convert(Failovers.this.timeouts.timeout())
					- (System.nanoTime() - this.beginNanos);
		}

	}

}
