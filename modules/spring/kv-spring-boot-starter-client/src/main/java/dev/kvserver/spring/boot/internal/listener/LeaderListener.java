package dev.kvserver.spring.boot.internal.listener;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.Recoverable;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.spring.boot.internal.leader.LeaderDuty;
import dev.kvserver.spring.boot.internal.leader.LeaderRole;
import io.grpc.Status;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * A listener that only watches while this instance leads. For each leadership, it reads
 * the {@link StoredPosition}, and opens a watch there, whose events go to a new
 * {@link ListenerTerm}. Thread-safe; only {@link #awaitPosition} blocks.
 */
final class LeaderListener implements LeaderDuty, Recoverable {

	private static final Log logger = LogFactory.getLog(LeaderListener.class);

	private final KvListenerMethod method;

	private final LeaderRole role;

	private final Function<CompletableFuture<?>, KvWatchListener> calls;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final PositionKeys positions;

	private final StoredPosition stored;

	/** Completes after the attempt to create the position, with the denial if any. */
	private final CompletableFuture<Optional<KvException>> created = new CompletableFuture<>();

	private final CompletableFuture<Void> stopped = new CompletableFuture<>();

	private volatile boolean stopping;

	/** The latest position that this instance has seen. */
	private volatile long lastKnown = StoredPosition.UNKNOWN;

	private volatile @Nullable Leadership current;

	/**
	 * Creates a listener that is not started.
	 * @param calls creates what calls the method until the given future is done
	 */
	LeaderListener(KvListenerMethod method, LeaderRole role, KvClient client,
			Function<CompletableFuture<?>, KvWatchListener> calls) {
		ClientParts parts = ClientInternals.of(client);
		this.method = method;
		this.role = role;
		this.calls = calls;
		this.watcher = parts.watcher();
		this.scheduler = parts.scheduler();
		this.lifecycle = parts.lifecycle();
		this.positions = new PositionKeys(role.settings().prefix());
		this.stored = new StoredPosition(parts.reader().background(), parts.writer().background(),
				this.positions.keyOf(requireNonNull(method.leaderOnly())), method.request().startRevision());
	}

	/** Creates the position if there is none, since nobody may be leading yet. */
	void start() {
		Futures.onDone(this.stored.readOrBegin(), this::creationEnded);
		reportRunning();
		this.method.invoker().measuresLagWith(this::lag);
		this.lifecycle.recoverables().add(this);
		this.role.duties().add(this);
	}

	private void creationEnded(@Nullable Long position, @Nullable Throwable failure) {
		if (failure == null) {
			this.lastKnown = requireNonNull(position);
		}
		else if (Futures.unwrap(failure) instanceof KvException denial
				&& denial.code() == Status.Code.PERMISSION_DENIED) {
			this.created.complete(Optional.of(denial));
		}
		else {
			logger.info("The position " + this.stored.name() + " could not be created at the start. If it does not "
					+ "exist yet, its listener begins with all existing keys: " + Futures.unwrap(failure));
		}
		this.created.complete(Optional.empty());
	}

	/** A follower's listener counts as running, since it is ready to take over. */
	private void reportRunning() {
		this.method.invoker().runsWhile(() -> !this.stopping);
	}

	/**
	 * Waits until the position exists. If that takes too long, and no other instance
	 * creates it, the listener begins with a gap.
	 * @throws IllegalStateException if the application may not use the position's key
	 */
	void awaitPosition(Duration timeout) {
		long nanos = TimeUnit.NANOSECONDS.convert(timeout);
		Optional<KvException> denial = Futures
			.await(this.created.copy().completeOnTimeout(Optional.empty(), nanos, TimeUnit.NANOSECONDS));
		if (denial.isPresent()) {
			throw new IllegalStateException(
					this.method.invoker().name() + " only runs in the leader, and keeps its " + "position in the key "
							+ this.stored.name() + ". Allow the application to read and write that key",
					denial.get());
		}
	}

	@Override
	public void begin(KvOwnership ownership) {
		Leadership next = new Leadership(ownership);
		this.current = next;
		if (this.stopping) {
			next.ended.complete(null);
		}
		// A call of the previous leadership may have ignored its interruption.
		Futures.onDone(CompletableFuture.allOf(this.created, this.method.invoker().callsEnded()),
				(_, _) -> next.readPosition());
	}

	@Override
	public CompletableFuture<?> finishStep() {
		Leadership leading = this.current;
		return (leading != null) ? leading.finishStep() : CompletableFuture.completedFuture(null);
	}

	@Override
	public CompletableFuture<?> end() {
		Leadership leading = this.current;
		return (leading != null) ? leading.end() : CompletableFuture.completedFuture(null);
	}

	/** Stops after the current step, even if this instance remains the leader. */
	void stop() {
		this.stopping = true;
		this.lifecycle.recoverables().remove(this);
		Futures.onDone(finishStep().thenCompose((_) -> end()), (_, _) -> {
			this.role.duties().remove(this);
			this.stopped.complete(null);
		});
	}

	/** Completes when the listener has stopped, and has saved its position. */
	CompletableFuture<Void> stopped() {
		return this.stopped.copy();
	}

	/** Keeps the running call from counting, since it is about to be interrupted. */
	void abandonCall() {
		var _ = end();
	}

	private double lag() {
		Leadership leading = this.current;
		PositionTracker tracker = (leading != null) ? leading.tracker() : null;
		return (tracker != null) ? tracker.lag() : Double.NaN;
	}

	/** Once the watch is open, it reports its own progress. */
	@Override
	public Progress recover() {
		Leadership leading = this.current;
		if (leading == null || leading.ended.isDone()) {
			return Progress.DONE;
		}
		PositionTracker tracker = leading.tracker();
		if (tracker == null) {
			return this.method.invoker().callsEnded().isDone() ? Progress.PENDING : Progress.BUSY;
		}
		return tracker.flush() ? Progress.DONE : Progress.PENDING;
	}

	/** The listener's state during one leadership. */
	private final class Leadership {

		private final KvOwnership ownership;

		private final CompletableFuture<Void> ended = new CompletableFuture<>();

		private final Backoff backoff = LeaderListener.this.scheduler.newBackoff();

		/** Is {@code null} until the position was read. Written with the lock. */
		private volatile @Nullable ListenerTerm term;

		Leadership(KvOwnership ownership) {
			this.ownership = ownership;
		}

		@Nullable PositionTracker tracker() {
			ListenerTerm open = this.term;
			return (open != null && !this.ended.isDone()) ? open.tracker() : null;
		}

		private boolean lasts() {
			return !this.ended.isDone() && this.ownership.equals(LeaderListener.this.role.leadership());
		}

		void readPosition() {
			if (!this.ended.isDone()) {
				Futures.onDone(LeaderListener.this.stored.readOrRestore(LeaderListener.this.lastKnown),
						(position, failure) -> {
							if (failure != null) {
								retry(Futures.unwrap(failure));
							}
							else {
								watchFrom(requireNonNull(position));
							}
						});
			}
		}

		/** Retries even permanent errors, since an administrator may resolve them. */
		private void retry(RuntimeException cause) {
			if (this.backoff.isFirstAttempt() && !CallFailures.isTransient(cause)) {
				logger.warn("The listener " + LeaderListener.this.method.invoker().id() + " waits until it can read "
						+ "and write its position " + LeaderListener.this.stored.name() + ": " + cause);
			}
			LeaderListener.this.scheduler.timer().schedule(this::readPosition, this.backoff.next());
		}

		private synchronized void watchFrom(long position) {
			if (this.ended.isDone()) {
				return;
			}
			KvListenerMethod listener = LeaderListener.this.method;
			PositionTracker tracker = new PositionTracker(LeaderListener.this.stored, position, this.ownership,
					LeaderListener.this.scheduler.timer());
			ListenerTerm opened = new ListenerTerm(listener, LeaderListener.this.calls.apply(this.ended),
					LeaderListener.this.positions, tracker, this::lasts);
			reportRunning();
			KvWatch watch = LeaderListener.this.watcher.resume(listener.request(), position, opened);
			Futures.onDone(this.ended, (_, _) -> watch.close());
			this.term = opened;
		}

		CompletableFuture<?> finishStep() {
			ListenerTerm open;
			synchronized (this) {
				open = this.term;
				if (open == null) {
					return end();
				}
			}
			return CompletableFuture.anyOf(open.finishStep(), this.ended);
		}

		CompletableFuture<?> end() {
			this.ended.complete(null);
			ListenerTerm open;
			synchronized (this) {
				open = this.term;
			}
			if (open == null) {
				return CompletableFuture.completedFuture(null);
			}
			LeaderListener.this.lastKnown = open.tracker().position();
			return open.tracker().close();
		}

	}

}
