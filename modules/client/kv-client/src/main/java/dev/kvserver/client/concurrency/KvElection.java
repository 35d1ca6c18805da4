package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import dev.kvserver.client.internal.lease.CandidacyListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.key.KeyNames;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.lease.SessionPool;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.runtime.Recoverable;
import dev.kvserver.client.internal.runtime.Recoverable.Progress;
import dev.kvserver.client.internal.write.Leases;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.client.watch.KvWatchListener;

/**
 * A candidate in an election, which chooses one leader among the instances. Candidates
 * lead in the order in which they have joined. A candidate that loses the leadership
 * joins the election again, until it is closed.
 * <p>
 * Each candidate has a key directly below {@code <prefix><name>/}, and the candidate with
 * the oldest key leads. To make a leader step down from outside, delete that key.
 * <p>
 * Elections are shared with all clients of the same store. That includes
 * {@code etcdctl elect}, etcd's Election service, and the package {@code concurrency} of
 * etcd's Go client. For these clients, the prefix is part of the election's name, and a
 * slash within the name is written as {@code %2F}.
 * <p>
 * This class is thread-safe.
 */
public final class KvElection implements AutoCloseable {

	/**
	 * The default hand-over timeout, which limits how long the next leader waits for the
	 * previous leader's work to stop.
	 */
	public static final Duration DEFAULT_HAND_OVER_TIMEOUT = Duration.ofSeconds(20);

	private static final Logger logger = LoggerFactory.getLogger(KvElection.class);

	private final StoreReader reader;

	private final StoreWriter writer;

	private final Leases leases;

	private final StoreWatcher watcher;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final ClientTracing tracing;

	private final FeatureRegistry features;

	private final LockSpec spec;

	private final Duration timeToLive;

	private final Duration handOverTimeout;

	private final KvElectionListener listener;

	private final SessionPool sessions;

	private final Executor events;

	private final Supplier<CompletableFuture<?>> onClientClose = this::end;

	private final Recoverable recovery = this::recover;

	/** The number of events that the listener has not finished handling. */
	private final AtomicInteger pendingEvents = new AtomicInteger();

	/** The token of the last leadership that was lost. */
	private volatile long lostToken;

	/** The token of the last leader that this candidate has seen. */
	private volatile long leaderToken;

	/** The request that revokes the lost leadership's lease. Guarded by this. */
	private CompletableFuture<?> revocation = CompletableFuture.completedFuture(null);

	/** The watch on all candidates. It is replaced if the server rejects it. */
	private volatile Candidates candidates;

	/** The thread that is calling the listener, if any. */
	private volatile @Nullable Thread listenerThread;

	/** Only written while synchronized on this. */
	private volatile @Nullable OwnedKey leadership;

	/**
	 * The current attempt to become the leader; {@code null} while this candidate leads.
	 * Guarded by this.
	 */
	private @Nullable Contender contender;

	/**
	 * Completes when the most recent leadership has been released. It is already complete
	 * if no release is in progress. Guarded by this.
	 */
	private CompletableFuture<?> handedOver = CompletableFuture.completedFuture(null);

	/** Guarded by this. */
	private boolean closed;

	/**
	 * The delays before rejoining after the leader's work has failed. Guarded by this.
	 */
	private final Backoff backoff;

	/** When the last leadership began, by the timer's clock. Guarded by this. */
	private long grantedNanos;

	private KvElection(KvClient client, LockSpec spec, Duration timeToLive, Duration handOverTimeout,
			KvElectionListener listener) {
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader().background();
		this.writer = parts.writer().background();
		this.leases = parts.leases().background();
		this.watcher = parts.watcher().background();
		this.scheduler = parts.scheduler();
		this.lifecycle = parts.lifecycle();
		this.tracing = parts.tracing().background();
		this.features = parts.features();
		this.spec = spec;
		this.timeToLive = timeToLive;
		this.handOverTimeout = handOverTimeout;
		this.listener = listener;
		this.sessions = new SessionPool(this.writer, this.leases, this.watcher, this.scheduler, timeToLive, 0);
		this.backoff = this.scheduler.newBackoff(timeToLive);
		this.events = this.scheduler.listeners().sequential();
		this.candidates = new Candidates(this.spec.key());
	}

	/**
	 * Joins an election with the prefix {@code leaders/}, a time to live of 10 seconds
	 * and a hand-over timeout of 20 seconds.
	 * @param client the client; closing it also closes the candidate
	 * @param name the name of the election, not empty
	 * @param identity the name of this candidate, which others can read
	 * @param listener notified when the candidate gains and loses the leadership
	 * @return the candidate
	 */
	public static KvElection join(KvClient client, String name, String identity, KvElectionListener listener) {
		return join(client, "leaders/", name, identity, SessionPool.DEFAULT_TIME_TO_LIVE, DEFAULT_HAND_OVER_TIMEOUT,
				listener);
	}

	/**
	 * Joins an election.
	 * @param client the client; closing it also closes the candidate
	 * @param prefix the prefix of the keys of all elections; may be empty
	 * @param name the name of the election, not empty
	 * @param identity the name of this candidate, which others can read
	 * @param timeToLive how long the leadership remains valid after the process has died
	 * or was disconnected from the server; rounded up to seconds, above 0
	 * @param handOverTimeout how long {@link KvElectionListener#onRevoked} may delay the
	 * next leader when the leadership is released
	 * @param listener notified when the candidate gains and loses the leadership
	 * @return the candidate
	 */
	public static KvElection join(KvClient client, String prefix, String name, String identity, Duration timeToLive,
			Duration handOverTimeout, KvElectionListener listener) {
		KvElection election = new KvElection(client, spec(prefix, name, identity), timeToLive, handOverTimeout,
				listener);
		election.start(ClientInternals.of(client).tracing());
		return election;
	}

	/**
	 * Starts the first campaign. Only the first campaign may start a trace, because the
	 * application triggers it. Later campaigns run in the background.
	 */
	private void start(ClientTracing caller) {
		this.features.use("leader election");
		this.lifecycle.closeActions().add(this.onClientClose);
		this.lifecycle.recoverables().add(this.recovery);
		campaign(caller);
	}

	private synchronized void observeAgain() {
		if (!this.closed) {
			this.candidates = new Candidates(this.spec.key());
		}
	}

	private void campaign() {
		campaign(this.tracing);
	}

	private void campaign(ClientTracing caller) {
		Contender next;
		synchronized (this) {
			if (this.closed) {
				return;
			}
			next = new Contender(this.reader, this.writer, this.scheduler, caller, this.sessions, this.spec,
					Contender.Wait.UNLIMITED, this::ended);
			this.contender = next;
		}
		if (this.listener instanceof CandidacyListener candidacy) {
			next.onQueued((key) -> dispatch(() -> candidacy.onQueued(key)));
		}
		Futures.onDone(next.outcome(), (won, failure) -> decided((OwnedKey) won, failure));
		next.start();
	}

	private void decided(@Nullable OwnedKey won, @Nullable Throwable failure) {
		if (won == null) {
			retry(failure);
			return;
		}
		synchronized (this) {
			if (this.closed) {
				won.close();
				return;
			}
			this.leadership = won;
			this.contender = null;
			this.grantedNanos = this.scheduler.timer().nanoTime();
			dispatch(() -> granted(won));
		}
		won.onLost(() -> lost(won));
	}

	/** A candidate has recovered when it leads, or is queued behind another candidate. */
	private synchronized Progress recover() {
		boolean notifying = this.pendingEvents.get() > 0;
		if (leadership() != null) {
			return notifying ? Progress.BUSY : Progress.DONE;
		}
		Contender waiting = this.contender;
		if (waiting == null) {
			// If no event is pending, the candidate is backing off after its work failed.
			return (notifying || this.leadership != null) ? Progress.PENDING : Progress.BUSY;
		}
		KvEntry first = this.candidates.first;
		if (first == null || !waiting.isQueuedAfter(first.createRevision())) {
			return Progress.PENDING;
		}
		if (first.createRevision() != this.lostToken) {
			return Progress.DONE;
		}
		// Revoke the lost lease explicitly. The client considers a lease lost before it
		// expires on the server, and a test may have stopped the server's clock.
		if (this.revocation.isDone()) {
			this.revocation = this.leases.revoke(first.lease());
		}
		return Progress.PENDING;
	}

	private void dispatch(Runnable event) {
		this.pendingEvents.incrementAndGet();
		this.events.execute(() -> {
			this.listenerThread = Thread.currentThread();
			try {
				event.run();
			}
			finally {
				this.listenerThread = null;
				this.pendingEvents.decrementAndGet();
			}
		});
	}

	private void granted(OwnedKey won) {
		try {
			this.listener.onGranted(won);
		}
		catch (Throwable ex) {
			logger.error("The leader of {} has failed to start its work, and steps down", Text.quote(this.spec.name()),
					ex);
			stepDownAfterFailure(won);
		}
	}

	/**
	 * Steps down if the application has called {@link KvOwnership#close()} on the
	 * leadership.
	 */
	private void ended(Contender ended) {
		OwnedKey ownership = ended.ownership();
		if (ownership != null && ownership.isClosed()) {
			stepDownAfterFailure(ownership);
		}
	}

	/** Retries even permanent errors, since an administrator may resolve their cause. */
	private void retry(@Nullable Throwable failure) {
		synchronized (this) {
			if (this.closed) {
				return;
			}
		}
		logger.warn("The server rejects the candidate for {}. It is retried", Text.quote(this.spec.name()), failure);
		this.scheduler.timer().schedule(this::campaign, this.scheduler.maxBackoff());
	}

	/**
	 * Handles a lost leadership. Does not block, so that the ownership's other
	 * {@code onLost} actions are not delayed.
	 */
	private void lost(OwnedKey ownership) {
		if (end(ownership)) {
			this.lostToken = ownership.token();
			dispatch(() -> this.listener.onRevoked(ownership));
			// The lost lease can be revoked once the listener has stopped its work.
			dispatch(ownership::close);
			dispatch(this::campaign);
		}
	}

	/**
	 * Clears the current leadership if it is the given ownership. Returns whether the
	 * leadership was cleared.
	 */
	private synchronized boolean end(OwnedKey ownership) {
		boolean led = this.leadership == ownership;
		if (led) {
			this.leadership = null;
		}
		return led;
	}

	/** Waits for the end of the leader's work, then releases the leadership. */
	private CompletableFuture<?> handOver(OwnedKey ownership) {
		CompletableFuture<Boolean> workEnded = new CompletableFuture<>();
		dispatch(() -> {
			try {
				this.listener.onRevoked(ownership);
			}
			finally {
				workEnded.complete(true);
			}
		});
		Runnable cancel = this.scheduler.timer().schedule(() -> workEnded.complete(false), this.handOverTimeout);
		return workEnded.thenCompose((inTime) -> {
			cancel.run();
			if (!inTime) {
				logger.warn("The leadership of {} is released although its work has not ended within {}",
						Text.quote(this.spec.name()), this.handOverTimeout);
			}
			return ownership.releaseAfterWork();
		});
	}

	/**
	 * The current leadership. Check it before each unit of work.
	 * @return the leadership, or {@code null} if this candidate does not lead, or may
	 * have lost the leadership
	 */
	public @Nullable KvOwnership leadership() {
		OwnedKey current = this.leadership;
		return (current != null && current.isHeld()) ? current : null;
	}

	/**
	 * The leader, as far as this client knows.
	 * @return the identity of the leader, or {@code null} if there is none
	 */
	public @Nullable String leader() {
		List<String> known = candidates();
		return known.isEmpty() ? null : known.get(0);
	}

	/**
	 * The {@linkplain KvOwnership#token() token} of the leader, as far as this client
	 * knows. While there is no leader, it is the token of the previous one.
	 * @return the token, or 0 if this candidate has not seen a leader yet
	 */
	public long leaderToken() {
		KvOwnership own = leadership();
		return (own != null) ? own.token() : this.leaderToken;
	}

	/**
	 * All candidates, as far as this client knows.
	 * @return their identities, the leader first and then in the order in which they will
	 * lead
	 */
	public List<String> candidates() {
		return this.candidates.identities;
	}

	/**
	 * Reads all candidates with their tokens. Unlike {@link #candidates()}, this method
	 * blocks for one linearizable read.
	 * @return the leader, followed by the other candidates in the order in which they
	 * will lead
	 * @throws RuntimeException if the server cannot be reached, or returns an error
	 */
	public List<KvClaim> queue() {
		return Claims.read(this.reader, this.spec, UnaryOperator.identity());
	}

	/**
	 * Reads all candidates like {@link #queue()}, without joining the election.
	 * @param client the client
	 * @param prefix the prefix of the keys of all elections, such as {@code leaders/}
	 * @param name the name of the election, not empty
	 * @return the leader, followed by the other candidates; empty if there are none
	 * @throws RuntimeException if the server cannot be reached, or returns an error
	 */
	public static List<KvClaim> queue(KvClient client, String prefix, String name) {
		return Claims.read(ClientInternals.of(client).reader(), spec(prefix, name, ""), UnaryOperator.identity());
	}

	private static LockSpec spec(String prefix, String name, String identity) {
		String key = prefix + KeyNames.escape(KeyNames.checkName(name));
		return new LockSpec(LockSpec.Kind.ELECTION, key, key, ByteString.copyFromUtf8(identity), 1);
	}

	/**
	 * Releases the leadership and joins the election again, behind all other candidates.
	 * Has no effect if this candidate does not lead.
	 * @return completes when the next candidate can lead
	 */
	public CompletableFuture<Void> stepDown() {
		CompletableFuture<?> given;
		synchronized (this) {
			OwnedKey led = this.leadership;
			if (led == null) {
				return CompletableFuture.completedFuture(null);
			}
			given = release(led);
		}
		return given.thenAccept((released) -> campaign());
	}

	/**
	 * Releases the leadership after the leader's work has failed. Unlike
	 * {@link #stepDown()}, this method rejoins the election only after a delay. The delay
	 * grows with repeated failures, up to the time to live. Does not block.
	 * @param failed the leadership; nothing happens if it has already ended
	 */
	public void stepDownAfterFailure(KvOwnership failed) {
		KvTimer timer = this.scheduler.timer();
		CompletableFuture<?> given;
		Duration delay;
		synchronized (this) {
			OwnedKey led = this.leadership;
			if (led == null || !led.equals(failed)) {
				return;
			}
			if (Duration.ofNanos(timer.nanoTime() - this.grantedNanos).compareTo(this.timeToLive) > 0) {
				this.backoff.reset();
			}
			delay = this.backoff.next();
			given = release(led);
		}
		Futures.onDone(given, (released, failure) -> timer.schedule(this::campaign, delay));
	}

	/** Guarded by this. */
	private CompletableFuture<?> release(OwnedKey led) {
		this.leadership = null;
		this.contender = null;
		this.handedOver = handOver(led);
		return this.handedOver;
	}

	/**
	 * Leaves the election. If this candidate leads, the leadership is released when
	 * {@link KvElectionListener#onRevoked} has returned. If that call takes longer than
	 * the hand-over timeout, the leadership is released after the timeout.
	 * <p>
	 * This method waits for the release, unless the listener itself calls it. Calling it
	 * again only waits for the same release.
	 */
	@Override
	public void close() {
		end().join();
	}

	/**
	 * Closes the candidate. If the listener calls this method, the returned future is
	 * already complete, since the listener would otherwise wait for itself.
	 */
	private CompletableFuture<Void> end() {
		CompletableFuture<Void> over = closeAsync();
		return Thread.currentThread().equals(this.listenerThread) ? CompletableFuture.completedFuture(null) : over;
	}

	/**
	 * Leaves the election without blocking.
	 * @return completes when the next candidate can lead
	 */
	public CompletableFuture<Void> closeAsync() {
		CompletableFuture<?> given;
		synchronized (this) {
			this.closed = true;
			this.lifecycle.recoverables().remove(this.recovery);
			OwnedKey led = this.leadership;
			given = (led != null) ? release(led) : this.handedOver;
			if (this.contender != null) {
				this.contender.leave();
			}
			this.candidates.watch.close();
		}
		return given.thenAccept((released) -> this.lifecycle.closeActions().remove(this.onClientClose));
	}

	/** Watches the keys of all candidates. */
	private final class Candidates implements KvWatchListener {

		private final Map<ByteString, KvEntry> keys = new HashMap<>();

		private final KvWatch watch;

		private volatile List<String> identities = List.of();

		private volatile @Nullable KvEntry first;

		Candidates(String election) {
			this.watch = KvElection.this.watcher.copy(election + "/", this);
		}

		@Override
		public void onEvents(List<KvEvent> changes) {
			changes.stream()
				.filter((change) -> change.keyText().lastIndexOf('/') == KvElection.this.spec.key().length())
				.forEach((change) -> this.keys.compute(change.key(),
						(key, old) -> change.isDelete() ? null : change.entry()));
			List<KvEntry> sorted = this.keys.values()
				.stream()
				.sorted(Comparator.comparingLong(KvEntry::createRevision))
				.toList();
			this.identities = sorted.stream().map(KvEntry::text).toList();
			this.first = sorted.isEmpty() ? null : sorted.get(0);
			if (!sorted.isEmpty()) {
				KvElection.this.leaderToken = sorted.getFirst().createRevision();
			}
			if (KvElection.this.listener instanceof CandidacyListener candidacy) {
				candidacy.onCandidatesChanged();
			}
		}

		/**
		 * Reopens the watch even after a permanent error, since an administrator may
		 * resolve its cause.
		 */
		@Override
		public void onFailed(RuntimeException cause) {
			KvElection.this.scheduler.timer()
				.schedule(KvElection.this::observeAgain, KvElection.this.scheduler.maxBackoff());
		}

	}

}
