package dev.kvserver.client;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.coordination.QueueKeys;
import dev.kvserver.api.coordination.Turn;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock or a leadership:
 *
 * <pre>
 *   lease --&gt; own key --&gt; the only one? --&gt; hold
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

	private final ByteString prefix;

	private final Consumer<Contender> onEnd;

	private final Backoff backoff;

	private final CompletableFuture<KvHold> outcome;

	/** Guarded by this. */
	private boolean started;

	/** Whether not to wait for older keys, or no longer. Guarded by this. */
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
	 * @param onEnd called, possibly more than once, when there is no key and none is
	 * needed
	 */
	Contender(KvClient client, Sessions sessions, Target target, Consumer<Contender> onEnd) {
		this.outcome = client.beginWait(target.name(), target.isElection());
		this.client = client.within(this.outcome);
		this.sessions = sessions;
		this.target = target;
		this.prefix = QueueKeys.prefix(Keys.of(target.key()));
		this.late = !target.waits();
		this.onEnd = onEnd;
		KvClient.Parts parts = client.parts();
		this.backoff = new Backoff(parts.firstBackoff(), parts.longestBackoff(), parts.timer().nanoTime());
		Responses.onDone(this.outcome, (hold, reason) -> {
			if (hold == null) {
				giveUp();
			}
		});
	}

	/**
	 * What to acquire.
	 *
	 * @param name the name of the hold
	 * @param key the prefix of the keys of all contenders, without the slash
	 * @param value the value of the own key
	 * @param waits whether to wait for older keys
	 * @param isElection whether it is a leadership, and not a lock
	 */
	record Target(String name, String key, ByteString value, boolean waits, boolean isElection) {

	}

	String name() {
		return this.target.name();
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
		return (given != null) ? CompletableFuture.runAsync(given::lose, this.client.parts().listeners())
				: CompletableFuture.completedFuture(null);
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
	 * The time to wait for older keys is over. A request in progress can still succeed.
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
				enter(session);
			}
		});
	}

	/** Starts the next attempt; returns whether the outcome is already done. */
	private synchronized boolean isOver() {
		this.failure = null;
		return this.outcome.isDone();
	}

	private void enter(Session session) {
		ByteString key = QueueKeys.key(this.prefix, session.id());
		RequestOp put = QueueKeys.put(key, this.target.value(), session.id());
		TxnRequest.Builder enter = TxnRequest.newBuilder().addCompare(QueueKeys.none(this.prefix)).addSuccess(put);
		if (!isLate()) {
			enter.addFailure(put);
		}
		boolean waits = enter.getFailureCount() > 0;
		Responses.onDone(this.client.txnAsync(enter.build()), (entered, refusal) -> {
			if (entered == null) {
				// The key may exist. It is deleted with its lease.
				session.end();
				rejected(refusal);
			}
			else if (entered.getSucceeded() || waits) {
				entered(session, key, entered);
			}
			else {
				this.sessions.giveBack(session);
				this.outcome.completeExceptionally(new TimeoutException());
				this.onEnd.accept(this);
			}
		});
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

	private void entered(Session session, ByteString key, TxnResponse entered) {
		long token = entered.getHeader().getRevision();
		Hold position = new Hold(this.client.background(), this.sessions, session, this.target.name(), key, token,
				this::ended);
		if (entered.getSucceeded()) {
			grant(position);
		}
		else {
			await(position);
		}
	}

	/** A lost key may be followed by another one. */
	private void ended() {
		if (this.outcome.isDone()) {
			this.onEnd.accept(this);
		}
	}

	private void await(Hold position) {
		Turn next = new Turn(this.client.store(), this.prefix, position.token());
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
		}
		else if (!this.outcome.complete(position)) {
			leave(position);
		}
		else if (position.isLost()) {
			ended();
		}
	}

	/** If the key was lost, that may have happened before the outcome was done. */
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
