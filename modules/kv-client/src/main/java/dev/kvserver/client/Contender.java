package dev.kvserver.client;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.coordination.QueueKeys;
import dev.kvserver.api.coordination.Turn;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock, a permit or a leadership:
 *
 * <pre>
 *   lease --&gt; own key --&gt; its turn now? --&gt; hold
 *     ^                        | no                ^
 *     |                        v                   | yes
 *     |              wait for older keys --&gt; own key still there?
 *     +------ lease lost ------+--------------------+ no
 * </pre>
 *
 * One step is in progress at a time, and starts the next one. If the outcome is done
 * meanwhile, for example because it was cancelled, the step deletes the key and releases
 * the lease.
 */
final class Contender {

	private final KvClient client;

	private final Sessions sessions;

	private final Target target;

	private final boolean waits;

	private final Consumer<Contender> onEnd;

	private final Backoff backoff;

	private final CompletableFuture<KvHold> outcome;

	private final CompletableFuture<Void> admitted = new CompletableFuture<>();

	/** Guarded by this. */
	private boolean started;

	/** Whether the wait time is zero or has elapsed. Guarded by this. */
	private boolean late;

	/** Set while waiting for older keys. Guarded by this. */
	private @Nullable Turn turn;

	/** The last failure, set until the next attempt. Guarded by this. */
	private @Nullable RuntimeException failure;

	/**
	 * Creates a contender, which does not start yet.
	 * @param client the client
	 * @param sessions provides the leases
	 * @param target what to acquire
	 * @param waits whether to wait for older keys
	 * @param onEnd called, possibly more than once, when there is no key and none is
	 * needed
	 */
	Contender(KvClient client, Sessions sessions, Target target, boolean waits, Consumer<Contender> onEnd) {
		this.outcome = client.beginWait(target.name(), target.kind() == Target.Kind.ELECTION);
		this.client = client.within(this.outcome);
		this.sessions = sessions;
		this.target = target;
		this.waits = waits;
		this.late = !waits;
		this.onEnd = onEnd;
		KvClient.Parts parts = client.parts();
		this.backoff = new Backoff(parts.firstBackoff(), parts.longestBackoff(), parts.timer().nanoTime());
		Responses.onDone(this.outcome, (hold, reason) -> {
			if (hold == null) {
				giveUp();
			}
		});
		if (!waits) {
			limitRequests();
		}
	}

	Target target() {
		return this.target;
	}

	boolean waits() {
		return this.waits;
	}

	/**
	 * Completes just before the outcome gets its hold. The outcome's dependent stages may
	 * block as long as they hold it.
	 */
	CompletableFuture<Void> admitted() {
		return this.admitted;
	}

	/**
	 * Completes with the hold, or fails with a {@link TimeoutException} if it was not
	 * free in time. Cancelling it leaves the queue.
	 */
	CompletableFuture<KvHold> outcome() {
		return this.outcome;
	}

	/** The acquired hold, which may have ended; {@code null} if there is none. */
	@Nullable Hold hold() {
		return (this.outcome.isDone() && !this.outcome.isCompletedExceptionally()) ? (Hold) this.outcome.join() : null;
	}

	/** Leaves the queue, or releases the hold. */
	void leave() {
		if (!this.outcome.cancel(true)) {
			Hold given = hold();
			if (given != null) {
				given.close();
			}
		}
	}

	/**
	 * Leaves the queue, or revokes the hold. Completes when the actions of the holder
	 * have run.
	 */
	CompletableFuture<?> stop() {
		this.outcome.completeExceptionally(new CancellationException("All locks were released"));
		Hold given = hold();
		return (given != null) ? given.revoke() : CompletableFuture.completedFuture(null);
	}

	private void giveUp() {
		Turn waiting;
		boolean idle;
		synchronized (this) {
			waiting = this.turn;
			idle = !this.started;
			this.started = true;
		}
		if (waiting != null) {
			waiting.giveUp(new CancellationException());
		}
		if (idle) {
			this.onEnd.accept(this);
		}
	}

	/**
	 * Called when the wait time has elapsed. Pending requests can still succeed, within
	 * one request timeout in total.
	 */
	void expire() {
		Exception reason;
		synchronized (this) {
			this.late = true;
			reason = (!this.started || this.turn != null) ? new TimeoutException() : this.failure;
		}
		if (reason != null) {
			this.outcome.completeExceptionally(reason);
		}
		else {
			limitRequests();
		}
	}

	private void limitRequests() {
		Responses.onDone(new Responses(this.client.requestTimeout(), false).withTimeout(this.outcome),
				(hold, reason) -> {
					if (reason != null) {
						this.outcome.completeExceptionally(CallFailures.unwrap(reason));
					}
				});
	}

	private synchronized boolean isLate() {
		return this.late;
	}

	/** Starts, unless the outcome is already done. */
	void start() {
		synchronized (this) {
			if (this.started) {
				return;
			}
			this.started = true;
		}
		attempt();
	}

	private void attempt() {
		if (isOver()) {
			this.onEnd.accept(this);
			return;
		}
		Responses.onDone(this.sessions.take(this.client), (session, refusal) -> {
			if (session == null) {
				retry(refusal, this::attempt);
			}
			else {
				enter(session, !isLate());
			}
		});
	}

	/** Starts the next attempt; returns whether the outcome is already done. */
	private synchronized boolean isOver() {
		this.failure = null;
		return this.outcome.isDone();
	}

	/** Creates this contender's key if no key blocks it, or if it is willing to wait. */
	private void enter(Session session, boolean queues) {
		ByteString key = QueueKeys.key(this.target.ownPrefix(), session.id());
		RequestOp put = QueueKeys.put(key, this.target.value(), session.id());
		List<RequestOp> queue = queues ? List.of(put) : List.of();
		boolean counts = this.target.kind() == Target.Kind.PERMIT;
		TxnRequest enter = TxnRequest.newBuilder()
			.addCompare(QueueKeys.none(this.target.awaitedPrefix()))
			.addSuccess(put)
			.addAllFailure(counts ? countAndIfAgreed(queue) : queue)
			.build();
		Responses.onDone(this.client.txnAsync(enter), (entered, refusal) -> {
			if (entered == null) {
				// The key may exist. It is deleted with its lease.
				session.end();
				rejected(refusal);
			}
			else if (counts && !entered.getSucceeded()) {
				counted(session, key, entered, queues);
			}
			else if (entered.getSucceeded() || queues) {
				entered(session, key, entered.getHeader().getRevision(), entered.getSucceeded());
			}
			else {
				turnAway(session, new TimeoutException());
			}
		});
	}

	/** All keys of a semaphore have its number of permits as their value. */
	private List<RequestOp> countAndIfAgreed(List<RequestOp> queue) {
		Compare agreed = QueueKeys.none(this.target.awaitedPrefix())
			.toBuilder()
			.setTarget(Compare.CompareTarget.VALUE)
			.setValue(this.target.value())
			.build();
		return List.of(QueueKeys.get(QueueKeys.oldest(this.target.awaitedPrefix())),
				RequestOp.newBuilder()
					.setRequestTxn(TxnRequest.newBuilder().addCompare(agreed).addAllSuccess(queue))
					.build());
	}

	/**
	 * A request that does not wait only creates its key after it has seen a free permit.
	 * Otherwise, the keys of many such requests could block each other.
	 */
	private void counted(Session session, ByteString key, TxnResponse entered, boolean queued) {
		RangeResponse older = entered.getResponses(0).getResponseRange();
		boolean free = older.getCount() < this.target.permits();
		if (!entered.getResponses(1).getResponseTxn().getSucceeded()) {
			turnAway(session, new KvException(Status.Code.FAILED_PRECONDITION,
					"The semaphore '%s' was requested with %d permits, but is in use with '%s'".formatted(
							this.target.name(), this.target.permits(), older.getKvs(0).getValue().toStringUtf8()),
					null));
		}
		else if (queued) {
			entered(session, key, entered.getHeader().getRevision(), free);
		}
		else if (free && !this.outcome.isDone()) {
			enter(session, true);
		}
		else {
			turnAway(session, new TimeoutException());
		}
	}

	private void turnAway(Session unused, Exception reason) {
		this.sessions.giveBack(unused);
		this.outcome.completeExceptionally(reason);
		this.onEnd.accept(this);
	}

	/**
	 * A reused lease may have expired on the server.
	 */
	private void rejected(@Nullable Throwable refusal) {
		if (refusal != null && CallFailures.is(refusal, EtcdError.LEASE_NOT_FOUND)) {
			attempt();
		}
		else {
			retry(refusal, this::attempt);
		}
	}

	private void entered(Session session, ByteString key, long token, boolean free) {
		Hold position = new Hold(this.client.background(), this.sessions, session, this.target.name(), key, token,
				this::ended);
		if (free) {
			grant(position);
		}
		else {
			await(position);
		}
	}

	/** Reports the end only if the outcome is final, since a lost key is recreated. */
	private void ended() {
		if (this.outcome.isDone()) {
			this.onEnd.accept(this);
		}
	}

	private void await(Hold position) {
		Turn next = new Turn(this.client.store(), this.target.awaitedPrefix(), position.token(), this.target.permits());
		boolean expired;
		synchronized (this) {
			this.failure = null;
			this.turn = next;
			expired = this.late;
		}
		position.onLost(() -> next.giveUp(new CancellationException()));
		if (expired) {
			this.outcome.completeExceptionally(new TimeoutException());
		}
		if (this.outcome.isDone()) {
			next.giveUp(new CancellationException());
		}
		Responses.onDone(next.await(), (come, refusal) -> {
			synchronized (this) {
				this.turn = null;
			}
			waited(position, refusal);
		});
	}

	private void waited(Hold position, @Nullable Throwable refusal) {
		if (this.outcome.isDone()) {
			leave(position);
		}
		else if (!position.isHeld()) {
			restart(position);
		}
		else if (refusal != null) {
			retry(refusal, () -> await(position));
		}
		else {
			verify(position);
		}
	}

	/** The lease may have expired while waiting, and the own key with it. */
	private void verify(Hold position) {
		Responses.onDone(this.client.txnAsync(position.check()), (found, refusal) -> {
			if (found == null) {
				retry(refusal, () -> await(position));
			}
			else if (found.getSucceeded()) {
				grant(position);
			}
			else {
				restart(position);
			}
		});
	}

	private void grant(Hold position) {
		if (!position.isHeld()) {
			restart(position);
			return;
		}
		this.admitted.complete(null);
		if (!this.outcome.complete(position)) {
			leave(position);
		}
		else if (position.isLost()) {
			ended();
		}
	}

	/** Also reports the end if the key was lost before the outcome was complete. */
	private void leave(Hold position) {
		position.close();
		if (position.isLost()) {
			ended();
		}
	}

	private void restart(Hold lost) {
		lost.lose();
		attempt();
	}

	/**
	 * Repeats a step after a delay. If that is useless, the step runs immediately to
	 * clean up.
	 */
	private void retry(@Nullable Throwable refusal, Runnable step) {
		RuntimeException cause = CallFailures.unwrap((refusal != null) ? refusal : new CancellationException());
		boolean useless;
		synchronized (this) {
			this.failure = cause;
			useless = this.late || this.client.isClosed() || !CallFailures.isPassing(cause);
		}
		if (useless) {
			this.outcome.completeExceptionally(cause);
			step.run();
		}
		else {
			this.client.parts().timer().schedule(step, this.backoff.next());
		}
	}

}
