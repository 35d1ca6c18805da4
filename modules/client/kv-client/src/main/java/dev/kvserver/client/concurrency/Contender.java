package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.internal.BlockingCall;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.PredecessorWait;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.call.TracedFuture;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.lease.Session;
import dev.kvserver.client.internal.lease.SessionPool;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Acquires a lock, a permit or a leadership:
 *
 * <pre>
 *   lease --&gt; own key --&gt; its turn now? --&gt; acquired
 *     ^                        | no                ^
 *     |                        v                   | yes
 *     |              wait for older keys --&gt; own key still there?
 *     +------ lease lost ------+--------------------+ no
 * </pre>
 *
 * Only one step runs at a time, and each step starts the next. The {@link #outcome()}
 * future may complete during a step, for example because it was cancelled. In that case,
 * the step deletes the key and releases the lease.
 * <p>
 * The transaction that finds the lock vacant can also take further vacant locks, the
 * {@link #followers()}. It never queues for them.
 */
final class Contender {

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final SessionPool sessions;

	private final LockSpec spec;

	private final Wait wait;

	private final Consumer<Contender> onEnd;

	private final Backoff backoff;

	private final CompletableFuture<KvOwnership> outcome;

	private final CompletableFuture<Void> admitted = new CompletableFuture<>();

	private final CompletableFuture<Void> left = new CompletableFuture<>();

	/** Guarded by this. */
	private boolean started;

	/** Whether the wait time is zero or has elapsed. Guarded by this. */
	private boolean expired;

	/** Whether the wait time has a limit. Guarded by this. */
	private boolean timed;

	/**
	 * Whether the test server was reset, after which this contender must not wait.
	 * Guarded by this.
	 */
	private boolean reset;

	/** Set while waiting for older keys. Guarded by this. */
	private @Nullable PredecessorWait predecessors;

	/** The last failure. It is cleared when the next attempt begins. Guarded by this. */
	private @Nullable RuntimeException failure;

	/** How many responses were lost. Only used by the step in progress. */
	private int losses;

	/** The most recent key with which this contender had to wait behind older keys. */
	private volatile @Nullable OwnedKey queued;

	/** The further locks that the next transaction tries to take. */
	private volatile Supplier<List<LockSpec>> offered = List::of;

	private volatile List<LockSpec> followers = List.of();

	private volatile Consumer<OwnedKey> onQueued = (key) -> {
	};

	/** When the ownership was granted, by the timer's clock. */
	private volatile long grantedNanos;

	/**
	 * Creates a contender, which does not start yet.
	 * @param reader reads from the store
	 * @param writer writes to the store
	 * @param scheduler provides the client's timer and threads
	 * @param tracing creates the span for the wait
	 * @param sessions provides the leases
	 * @param spec what to acquire
	 * @param wait how long to wait for older keys
	 * @param onEnd called, possibly more than once, when the contender no longer has a
	 * key and will not create another
	 */
	Contender(StoreReader reader, StoreWriter writer, ClientScheduler scheduler, ClientTracing tracing,
			SessionPool sessions, LockSpec spec, Wait wait, Consumer<Contender> onEnd) {
		this.outcome = tracing.beginWait(spec.name(), spec.kind() == LockSpec.Kind.ELECTION);
		this.reader = reader.background();
		this.writer = writer.background();
		this.scheduler = scheduler;
		this.sessions = sessions;
		this.spec = spec;
		this.wait = wait;
		this.expired = wait == Wait.NONE;
		this.onEnd = onEnd;
		this.backoff = scheduler.newBackoff();
		Futures.onDone(this.outcome, (ownership, reason) -> {
			if (ownership == null) {
				abort();
			}
		});
		if (wait == Wait.NONE) {
			limitRequests();
		}
	}

	LockSpec spec() {
		return this.spec;
	}

	/**
	 * Sets the receiver of each key with which this contender waits, before the start.
	 */
	void onQueued(Consumer<OwnedKey> receiver) {
		this.onQueued = receiver;
	}

	/** Sets the candidates for the {@link #followers()}, before the start. */
	void offer(Supplier<List<LockSpec>> locks) {
		this.offered = locks;
	}

	/**
	 * The further locks whose keys were written together with that of the ownership. Each
	 * needs a contender that {@link #follow follows} it, or its key ends with the
	 * ownership.
	 */
	List<LockSpec> followers() {
		return this.followers;
	}

	/**
	 * Takes over the key that was written together with another ownership, instead of
	 * starting. The result may already have ended.
	 */
	OwnedKey follow(OwnedKey first) {
		OwnedKey position = first.sibling(this.spec.name(), this.spec.ownPrefix(), this::ended);
		admit(position, position.token());
		return position;
	}

	boolean waits() {
		return this.wait != Wait.NONE;
	}

	/**
	 * Completes just before {@link #outcome()} completes with an ownership. This is a
	 * separate future because the outcome's dependent stages may block for as long as
	 * they hold the lock.
	 */
	CompletableFuture<Void> admitted() {
		return this.admitted;
	}

	/**
	 * Completes with the ownership, or fails with a {@link TimeoutException} if the lock
	 * was not free in time. Cancelling the future removes this contender from the queue.
	 */
	CompletableFuture<KvOwnership> outcome() {
		return this.outcome;
	}

	/** The acquired ownership, which may have ended; {@code null} if there is none. */
	@Nullable OwnedKey ownership() {
		return (this.outcome.isDone() && !this.outcome.isCompletedExceptionally()) ? (OwnedKey) this.outcome.join()
				: null;
	}

	/** For how long the ownership has been held; zero if it is not held. */
	Duration heldFor() {
		OwnedKey given = ownership();
		return (given != null && given.isHeld())
				? Duration.ofNanos(this.scheduler.timer().nanoTime() - this.grantedNanos) : Duration.ZERO;
	}

	/** Completed by {@link KvLocks} when this request no longer delays later ones. */
	CompletableFuture<Void> left() {
		return this.left;
	}

	/** Leaves the queue, but does not release an ownership that is already acquired. */
	void cancel() {
		this.outcome.completeExceptionally(
				new CancellationException("The wait for " + Text.quote(this.spec.name()) + " was cancelled"));
	}

	/**
	 * Called when the test server is reset. From now on, this request fails instead of
	 * waiting. It can still acquire a lock or a permit that is free.
	 * @param blocked whether this request is waiting behind another request from the same
	 * client
	 */
	void reset(boolean blocked) {
		synchronized (this) {
			this.reset = true;
		}
		endIfReset(blocked);
	}

	private void endIfReset(boolean blocked) {
		boolean ends;
		synchronized (this) {
			ends = this.reset && (blocked || this.predecessors != null || this.failure != null);
		}
		if (ends) {
			this.outcome.completeExceptionally((this.wait == Wait.NONE || this.wait == Wait.LIMITED)
					? new TimeoutException() : new CancellationException(
							"The test server was reset during the wait for " + Text.quote(this.spec.name())));
		}
	}

	/** Leaves the queue, or releases the ownership. */
	@SuppressWarnings("FutureReturnValueIgnored") // the caller does not wait
	void leave() {
		if (!this.outcome.cancel(true)) {
			OwnedKey given = ownership();
			if (given != null) {
				given.releaseAfterWork();
			}
		}
	}

	/**
	 * Leaves the queue, or revokes the ownership. Completes when the holder's
	 * {@code onLost} actions have run.
	 */
	CompletableFuture<?> stop() {
		cancel();
		OwnedKey given = ownership();
		return (given != null) ? given.revoke() : CompletableFuture.completedFuture(null);
	}

	private void abort() {
		PredecessorWait waiting;
		boolean idle;
		synchronized (this) {
			waiting = this.predecessors;
			idle = !this.started;
			this.started = true;
		}
		if (waiting != null) {
			waiting.abort(new CancellationException());
		}
		if (idle) {
			this.onEnd.accept(this);
		}
	}

	/**
	 * Called when the wait time has elapsed. Requests that are in flight can still
	 * succeed. Together, they get one more request timeout to finish.
	 */
	void expire() {
		Exception reason;
		synchronized (this) {
			this.expired = true;
			reason = (!this.started || this.predecessors != null) ? new TimeoutException() : this.failure;
		}
		if (reason != null) {
			this.outcome.completeExceptionally(reason);
		}
		else {
			limitRequests();
		}
	}

	/**
	 * Limits the wait time. A limited wait also ends early if a request fails because the
	 * cluster has no majority.
	 */
	void expireAfter(Duration wait) {
		synchronized (this) {
			this.timed = true;
		}
		unlessDoneAfter(wait, this::expire);
	}

	/** Runs an action after a delay, unless the outcome is done by then. */
	void unlessDoneAfter(Duration delay, Runnable action) {
		Runnable cancel = this.scheduler.timer().schedule(action, delay);
		Futures.onDone(this.outcome, (ownership, reason) -> cancel.run());
	}

	private void limitRequests() {
		Futures.onDone(new RequestTimeout(this.scheduler.requestTimeout(), false).withTimeout(this.outcome),
				(ownership, reason) -> {
					if (reason != null) {
						this.outcome.completeExceptionally(Futures.unwrap(reason));
					}
				});
	}

	private synchronized boolean isExpired() {
		return this.expired;
	}

	/** Starts, unless the outcome is already done. */
	void start() {
		if (markStarted()) {
			attempt();
		}
	}

	/** Like {@link #start()}, for a thread that has not made this request. */
	void startFromOutside() {
		if (markStarted()) {
			runFromOutside(this::attempt);
		}
	}

	/** Prevents any later start, and returns whether there was no earlier one. */
	synchronized boolean markStarted() {
		boolean first = !this.started;
		this.started = true;
		return first;
	}

	/**
	 * Runs a step for the previous holder or the timer. Their threads must not run the
	 * application's stages, which follow at once if the server responds quickly. A
	 * blocking request has no such stages, and must not depend on a free thread, since
	 * its caller may be a listener.
	 */
	private void runFromOutside(Runnable step) {
		BlockingCall.outside(() -> {
			if (this.wait == Wait.ASYNC) {
				this.scheduler.listeners().executeOrRun(step);
			}
			else {
				step.run();
			}
			return true;
		});
	}

	private void attempt() {
		if (beginAttempt()) {
			this.onEnd.accept(this);
			return;
		}
		Futures.onDone(inSpan(this.sessions::take), (session, error) -> {
			if (session == null) {
				retry(error, this::attempt);
			}
			else {
				enter(session, isExpired() ? Entry.LOOK : firstEntry());
			}
		});
	}

	/** Starts the next attempt; returns whether the outcome is already done. */
	private synchronized boolean beginAttempt() {
		this.failure = null;
		return this.outcome.isDone();
	}

	private Entry firstEntry() {
		return (this.spec.kind() == LockSpec.Kind.PERMIT) ? Entry.QUEUE_IF_SAME_PERMITS : Entry.QUEUE;
	}

	/**
	 * Creates this contender's key if the lock is vacant. Otherwise, the same transaction
	 * reads the other keys, which may all belong to locks with longer names.
	 */
	private void enter(Session session, Entry entry) {
		ByteString key = LockKeys.key(this.spec.ownPrefix(), session.id());
		RequestOp put = Requests.putOp(key, this.spec.value(), session.id());
		TxnRequest.Builder enter = TxnRequest.newBuilder()
			.addAllCompare(this.spec.vacancy())
			.addSuccess(put)
			.addFailure(Requests.op(Requests.prefix(this.spec.queuePrefix()).build()))
			.addAllFailure(switch (entry) {
				case LOOK -> List.<RequestOp>of();
				case QUEUE -> List.of(put);
				case QUEUE_IF_SAME_PERMITS -> List.of(ifSamePermits(put));
			});
		List<LockSpec> further = this.offered.get();
		for (LockSpec lock : further) {
			enter.addAllCompare(lock.vacancy())
				.addSuccess(Requests.putOp(LockKeys.key(lock.ownPrefix(), session.id()), lock.value(), session.id()));
		}
		Write write = Write.of(enter.build()).revocable().usingReserve();
		Futures.onDone(inSpan(() -> this.writer.submit(write)), (entered, error) -> {
			this.followers = (entered != null && entered.getSucceeded()) ? further : List.of();
			if (error != null && !further.isEmpty() && isOverLimit(error)) {
				this.offered = List::of;
				enter(session, entry);
			}
			else if (entered == null) {
				rejected(session, error);
			}
			else if (entered.getSucceeded()) {
				entered(session, key, entered.getHeader().getRevision(), true);
			}
			else {
				counted(session, key, entered, entry);
			}
		});
	}

	/** The reserve of a full store has a size limit for requests, too. */
	private static boolean isOverLimit(Throwable error) {
		return Futures.failedWith(error, EtcdError.TOO_MANY_OPS) || Futures.failedWith(error, EtcdError.NO_SPACE)
				|| Futures.failedWith(error, EtcdError.REQUEST_TOO_LARGE);
	}

	/**
	 * Runs an operation if all keys specify the same number of permits. Each value begins
	 * with that number and a space. "!" is the next character after the space in ASCII,
	 * so a lower and an upper bound are enough to check this prefix.
	 */
	private RequestOp ifSamePermits(RequestOp operation) {
		return Requests.op(TxnRequest.newBuilder()
			.addCompare(allValues(Compare.CompareResult.GREATER, this.spec.permits() + " "))
			.addCompare(allValues(Compare.CompareResult.LESS, this.spec.permits() + "!"))
			.addSuccess(operation)
			.build());
	}

	private Compare allValues(Compare.CompareResult result, String bound) {
		return LockKeys.none(this.spec.queuePrefix())
			.toBuilder()
			.setTarget(Compare.CompareTarget.VALUE)
			.setResult(result)
			.setValue(ByteString.copyFromUtf8(bound))
			.build();
	}

	/**
	 * Handles the response that has read the other keys. If the request must not wait, it
	 * creates its key only after it has seen a free permit. Otherwise, many non-waiting
	 * requests could block each other with their keys.
	 */
	private void counted(Session session, ByteString key, TxnResponse entered, Entry entry) {
		List<KeyValue> older = entered.getResponses(0)
			.getResponseRange()
			.getKvsList()
			.stream()
			.filter(this.spec::waitsFor)
			.toList();
		boolean free = older.size() < this.spec.permits();
		boolean queued = entry == Entry.QUEUE
				|| (entry == Entry.QUEUE_IF_SAME_PERMITS && entered.getResponses(1).getResponseTxn().getSucceeded());
		KvException mismatch = (this.spec.kind() == LockSpec.Kind.PERMIT) ? findOtherPermits(older) : null;
		if (mismatch != null && queued) {
			rejected(session, mismatch);
		}
		else if (mismatch != null) {
			reject(session, mismatch);
		}
		else if (queued) {
			entered(session, key, entered.getHeader().getRevision(), free);
		}
		else if (this.outcome.isDone() || (entry == Entry.LOOK && !free)) {
			reject(session, new TimeoutException());
		}
		else {
			// If the server has found other permits, they belong to longer names.
			enter(session, (entry == Entry.LOOK) ? firstEntry() : Entry.QUEUE);
		}
	}

	private @Nullable KvException findOtherPermits(List<KeyValue> older) {
		for (KeyValue other : older) {
			String permits = LockSpec.permitsOf(other.getValue());
			if (!permits.equals(Integer.toString(this.spec.permits()))) {
				return new KvException(Status.Code.FAILED_PRECONDITION,
						"The semaphore %s was requested with %d permits, but is in use with %s"
							.formatted(Text.quote(this.spec.name()), this.spec.permits(), Text.quote(permits)),
						null);
			}
		}
		return null;
	}

	private void reject(Session unused, Exception reason) {
		this.sessions.release(unused);
		this.outcome.completeExceptionally(reason);
		this.onEnd.accept(this);
	}

	/**
	 * Handles a failed attempt to create the key. The key may exist, or the write may
	 * still be applied. Revoking the lease rules out both, so even a request that does
	 * not wait can retry after a lost connection. The attempt is also retried if the
	 * lease is not found, since a reused lease may have expired on the server.
	 */
	private void rejected(Session session, @Nullable Throwable error) {
		CompletableFuture<?> revoked = session.revoke();
		if (error != null && Futures.failedWith(error, EtcdError.LEASE_NOT_FOUND)) {
			attempt();
		}
		else if (error != null && CallFailures.isConnectionLost(error) && ++this.losses <= CallFailures.MAX_LOSSES) {
			Futures.onDone(revoked, (ended, never) -> attempt());
		}
		else {
			retry(error, this::attempt);
		}
	}

	private void entered(Session session, ByteString key, long token, boolean free) {
		session.wrote(1 + this.followers.size());
		OwnedKey position = this.sessions.own(session, this.spec.name(), key, token, this::ended);
		if (free) {
			grant(position, token);
		}
		else {
			await(position);
		}
	}

	/**
	 * Calls {@code onEnd} only if the outcome is complete. Until then, the contender
	 * recreates a lost key.
	 */
	private void ended() {
		if (this.outcome.isDone()) {
			this.onEnd.accept(this);
		}
	}

	/**
	 * Whether this contender is queued, and its key was created after the given revision.
	 */
	boolean isQueuedAfter(long revision) {
		OwnedKey position = this.queued;
		return position != null && position.isHeld() && position.token() > revision;
	}

	private void await(OwnedKey position) {
		this.queued = position;
		this.onQueued.accept(position);
		PredecessorWait next = new PredecessorWait((read) -> inSpan(() -> this.reader.readAsync(read)),
				this.reader::stream, this.spec.queuePrefix(), position.key(), position.token(), this.spec.permits(),
				this.spec::waitsFor);
		boolean expired;
		synchronized (this) {
			this.failure = null;
			this.predecessors = next;
			expired = this.expired;
		}
		position.onLost(() -> next.abort(new CancellationException()));
		endIfReset(false);
		if (expired) {
			this.outcome.completeExceptionally(new TimeoutException());
		}
		if (this.outcome.isDone()) {
			next.abort(new CancellationException());
		}
		Futures.onDone(next.await(), (turn, error) -> {
			synchronized (this) {
				this.predecessors = null;
			}
			waited(position, turn, error);
		});
	}

	private void waited(OwnedKey position, @Nullable TxnResponse turn, @Nullable Throwable error) {
		if (this.outcome.isDone()) {
			leave(position);
		}
		else if (!position.isHeld()) {
			restart(position);
		}
		else if (turn == null) {
			retry(error, () -> await(position));
		}
		else if (turn.getSucceeded()) {
			grant(position, turn.getHeader().getRevision());
		}
		else {
			restart(position);
		}
	}

	private void grant(OwnedKey position, long revision) {
		if (position.isHeld()) {
			admit(position, revision);
		}
		else {
			restart(position);
		}
	}

	private void admit(OwnedKey position, long revision) {
		position.grantedAt(revision);
		this.grantedNanos = this.scheduler.timer().nanoTime();
		this.admitted.complete(null);
		if (!this.outcome.complete(position)) {
			leave(position);
		}
		else if (position.isLost()) {
			ended();
		}
	}

	/**
	 * Releases the key. Also calls {@code onEnd} if the key was lost before the outcome
	 * completed, since {@link #ended()} skipped the call at that time.
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // nobody waits for the release
	private void leave(OwnedKey position) {
		position.releaseAfterWork();
		if (position.isLost()) {
			ended();
		}
	}

	private void restart(OwnedKey lost) {
		lost.lose();
		lost.close();
		attempt();
	}

	/**
	 * Retries a step after a delay. If the failure is final, fails the outcome and runs
	 * the step immediately, so that the step cleans up.
	 */
	private void retry(@Nullable Throwable error, Runnable step) {
		RuntimeException cause = Futures.unwrap((error != null) ? error : new CancellationException());
		boolean permanent;
		synchronized (this) {
			this.failure = cause;
			permanent = this.expired || this.reset || this.scheduler.isClosed() || !CallFailures.isTransient(cause)
					|| (this.timed && cause instanceof KvOutageException);
		}
		if (permanent) {
			endIfReset(false);
			this.outcome.completeExceptionally(cause);
			step.run();
		}
		else {
			this.scheduler.timer().schedule(() -> runFromOutside(step), this.backoff.next());
		}
	}

	/** Sends a request within the span of this wait, if the wait is traced. */
	private <T> T inSpan(Supplier<T> request) {
		return (this.outcome instanceof TracedFuture<?> traced) ? traced.span().run(request) : request.get();
	}

	/** What a request does if the lock is not vacant. */
	private enum Entry {

		LOOK, QUEUE, QUEUE_IF_SAME_PERMITS

	}

	/** How long a request is willing to wait. */
	enum Wait {

		NONE, LIMITED, UNLIMITED,

		/** Without a limit, and the application attaches its stages to the outcome. */
		ASYNC;

		/** Returns the wait of a blocking request; {@code null} means no limit. */
		static Wait of(@Nullable Duration limit) {
			return (limit == null) ? UNLIMITED : limit.isPositive() ? LIMITED : NONE;
		}

	}

}
