package dev.kvserver.client.transport;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;

/**
 * A unary call and its attempts, which run one at a time. A learner or a member without a
 * leader rejects a call before executing it, so any call is retried after those errors.
 * After other failures, only reads are retried. gRPC itself retries calls that it has not
 * sent.
 */
final class UnaryCall<Q, R> extends ClientCall.Listener<R> {

	private static final Duration ELECTION_POLL = Duration.ofMillis(100);

	private static final Executor RETRY_THREADS = DaemonThreads.cachedPool("kv-client-retry");

	/**
	 * The minimum number of members to try, since a single endpoint's host name can
	 * resolve to all members.
	 */
	private static final int MIN_MEMBERS = 3;

	/** How often a call that a learner has refused is retried without a delay. */
	private static final int MAX_MISDIRECTIONS = 10;

	/** How often a call is retried that a change of users or roles has overtaken. */
	private static final int MAX_AUTH_CHANGES = 3;

	private final CompletableFuture<R> future = new CompletableFuture<>();

	private final Context context = Context.current();

	private final long startNanos = System.nanoTime();

	private final Channel channel;

	private final MethodDescriptor<Q, R> method;

	private final Q request;

	private final Deadline deadline;

	private final String token;

	private final @Nullable Retries retries;

	/** Guarded by this. */
	private @Nullable ClientCall<Q, R> call;

	private @Nullable R message;

	private @Nullable Backoff backoff;

	private int authChanges;

	private int refusals;

	private int misdirections;

	private int failures;

	UnaryCall(Channel channel, MethodDescriptor<Q, R> method, Q request, Deadline deadline, String token,
			@Nullable Retries retries) {
		this.channel = channel;
		this.method = method;
		this.request = request;
		this.deadline = deadline;
		this.token = token;
		this.retries = retries;
	}

	CompletableFuture<R> start() {
		KvException unreachable = (this.retries != null) ? this.retries.outages.unreachable(this.startNanos) : null;
		if (unreachable != null) {
			return CompletableFuture.failedFuture(unreachable);
		}
		Futures.onDone(this.future, (response, failure) -> propagateCancellation());
		attempt();
		return this.future;
	}

	private synchronized void attempt() {
		if (this.future.isDone()) {
			return;
		}
		ClientCall<Q, R> next = this.channel.newCall(this.method,
				CallOptions.DEFAULT.withWaitForReady().withDeadline(this.deadline));
		this.message = null;
		this.call = next;
		next.start(this, AuthTokens.headers(this.token));
		next.request(2);
		next.sendMessage(this.request);
		next.halfClose();
	}

	private void propagateCancellation() {
		if (this.future.isCancelled()) {
			synchronized (this) {
				if (this.call != null) {
					this.call.cancel("The caller has cancelled the call", null);
				}
			}
		}
	}

	@Override
	public void onMessage(R received) {
		this.message = received;
	}

	@Override
	public void onClose(Status status, Metadata trailers) {
		R received = this.message;
		if (status.isOk() && received != null) {
			if (this.retries != null) {
				this.retries.outages.served();
			}
			this.future.complete(received);
		}
		else {
			failed(status.isOk() ? Status.UNAVAILABLE.withDescription("The server has sent no response") : status);
		}
	}

	private void failed(Status status) {
		RuntimeException failure = CallFailures.of(status, this.request);
		if (this.retries == null) {
			this.future.completeExceptionally(failure);
		}
		else if (Futures.failedWith(failure, EtcdError.NO_LEADER)) {
			refused(this.retries, failure);
		}
		else if (Futures.failedWith(failure, EtcdError.NOT_SUPPORTED_FOR_LEARNER)) {
			// Concurrent calls share the rotation, so a retry can reach the same member.
			retry((++this.misdirections < MAX_MISDIRECTIONS) ? Duration.ZERO : ELECTION_POLL, failure);
		}
		else if (Futures.failedWith(failure, EtcdError.AUTH_OLD_REVISION) && ++this.authChanges <= MAX_AUTH_CHANGES) {
			// Any user or role may have changed during the call, which has had no effect.
			retry(Duration.ZERO, failure);
		}
		else if (isRepeatableRead(status) && ++this.failures < this.retries.readAttempts) {
			if (this.backoff == null) {
				this.backoff = new Backoff(this.retries.initialBackoff, this.retries.maxBackoff, this.startNanos);
			}
			retry(this.backoff.next(), failure);
		}
		else {
			if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
				this.retries.outages.timedOut(this.startNanos, status);
			}
			else if (!CallFailures.isTransient(failure)) {
				this.retries.outages.served();
			}
			this.future.completeExceptionally(failure);
		}
	}

	/**
	 * Whether the call is a read that can be retried after this status. UNKNOWN is
	 * included, since gRPC reports some lost connections with that code.
	 */
	private boolean isRepeatableRead(Status status) {
		return Requests.isRead(this.request)
				&& (status.getCode() == Status.Code.UNAVAILABLE || status.getCode() == Status.Code.UNKNOWN);
	}

	/**
	 * Handles a "no leader" error. The other members are tried first, without a delay,
	 * since the member that responded may be isolated.
	 */
	private void refused(Retries policy, RuntimeException failure) {
		boolean lost = policy.outages.refused(System.nanoTime());
		if (++this.refusals < Math.max(MIN_MEMBERS, policy.endpoints)) {
			retry(Duration.ZERO, failure);
		}
		else if (lost) {
			this.future.completeExceptionally(new KvOutageException(
					"No majority or database is available: the servers that respond have no leader", false));
		}
		else {
			retry(ELECTION_POLL, failure);
		}
	}

	private void retry(Duration delay, RuntimeException failure) {
		if (delay.toNanos() >= this.deadline.timeRemaining(TimeUnit.NANOSECONDS)) {
			this.future.completeExceptionally(failure);
			return;
		}
		// Retry on a thread pool, since the application's interceptors must not run on
		// the JDK's single timeout thread.
		Executor later = CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, RETRY_THREADS);
		Futures.onDone(CompletableFuture.runAsync(this.context.wrap(this::attempt), later), (sent, thrown) -> {
			if (thrown != null) {
				this.future.completeExceptionally(Futures.unwrap(thrown));
			}
		});
	}

	/** The retry policy for a store's calls. */
	record Retries(int readAttempts, Duration initialBackoff, Duration maxBackoff, int endpoints,
			OutageDetector outages) {
	}

}
