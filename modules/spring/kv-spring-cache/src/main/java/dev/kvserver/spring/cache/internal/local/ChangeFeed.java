package dev.kvserver.spring.cache.internal.local;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.Recoverable;
import dev.kvserver.client.internal.runtime.Recoverable.Progress;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.spring.cache.internal.call.NonBlockingThreads;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;

/**
 * Receives the changes of all caches, and tracks the time up to which no change is
 * missing.
 * <p>
 * Each change is a put to the same key, so nothing accumulates, and the key's version
 * numbers the changes. A watch alone proves nothing: it is just as silent if the
 * connection is dead, or if its member is cut off from the majority. So a check reads the
 * key linearizably, and waits until the watch has delivered that revision. Everything
 * that was acknowledged before the check was sent has then been applied. Lookups start
 * the checks, so an idle application sends none, unless it has lookups that cannot wait
 * for a check (see {@link #keepConfirmed}).
 * <p>
 * The watch also covers the shared values, which other clients may delete or overwrite.
 * Our server sends their events without the values, but etcd includes the values. The
 * watch therefore asks for fragments, since etcd would otherwise send a lagging watcher
 * up to 1,000 values in one response. Each event is applied at once, and none is kept.
 * <p>
 * The watch is not resumed, since the next server may have another history. The
 * {@link FeedEpoch} ends with the stream, and the copies are emptied. Thread-safe.
 */
public final class ChangeFeed implements AutoCloseable, Recoverable {

	private static final Log logger = LogFactory.getLog(ChangeFeed.class);

	/** A check is repeated if its result is too old, or its epoch has ended. */
	private static final int MAX_CHECKS_PER_LOOKUP = 3;

	private final StoreReader reader;

	private final KvTimer timer;

	private final Set<Recoverable> recoverables;

	private final ByteString key;

	private final ByteString values;

	/**
	 * Identifies this instance as the sender when it announces a change to a local key.
	 */
	private final String sender = UUID.randomUUID().toString();

	private final long stalenessNanos;

	private final long intervalNanos;

	private final long timeoutNanos;

	private final Map<String, NearCache> copies = new ConcurrentHashMap<>();

	/**
	 * Runs the checks, so that they do not inherit a caller's trace, gRPC context or test
	 * context.
	 */
	private final Executor threads = Executors.newCachedThreadPool((task) -> DaemonThreads.create("kv-cache", task));

	/** The epoch of the watch stream. Written under the lock, like the next fields. */
	private volatile @Nullable FeedEpoch epoch;

	/** Completes, always normally, after the check that is running. */
	private volatile @Nullable CompletableFuture<?> checking;

	/**
	 * Whether the last check has failed. If so, lookups do not wait for the next check.
	 */
	private volatile boolean failing;

	private final AtomicBoolean polling = new AtomicBoolean();

	private long failedNanos;

	private @Nullable ChangeStream stream;

	private boolean closed;

	public ChangeFeed(StoreReader reader, ClientScheduler scheduler, ClientLifecycle lifecycle, String prefix,
			Duration maxStaleness) {
		this.reader = reader.background();
		this.timer = scheduler.timer();
		this.key = Keys.of(prefix + "changes");
		this.values = Keys.of(prefix + "values/");
		this.stalenessNanos = TimeUnit.NANOSECONDS.convert(maxStaleness);
		this.intervalNanos = this.stalenessNanos / 2;
		this.timeoutNanos = Math.min(this.stalenessNanos, TimeUnit.NANOSECONDS.convert(scheduler.requestTimeout()));
		this.recoverables = lifecycle.recoverables();
		this.recoverables.add(this);
	}

	/** Whether the application has asked for any cache yet. */
	public boolean hasCaches() {
		return !this.copies.isEmpty();
	}

	public synchronized void register(String cache, NearCache copy) {
		this.copies.put(cache, copy);
		ChangeStream open = this.stream;
		Long missed = (open != null) ? open.unregistered.remove(cache) : null;
		if (open != null && missed != null) {
			// A running transaction may be older than that change.
			copy.apply(new CacheChange(true, cache, EntryId.ALL), open.period, missed, null);
		}
	}

	/** The operation that tells all instances of a change. */
	public RequestOp announce(CacheChange change) {
		return Requests.putOp(this.key, ByteString.copyFromUtf8(change.text(this.sender)), 0);
	}

	/** The current epoch, even if it is not confirmed. */
	public @Nullable FeedEpoch epoch() {
		return this.epoch;
	}

	/**
	 * Returns the present point. Waits for an epoch to begin if there is none, unless the
	 * last check has failed or this thread must not block.
	 */
	public FeedPosition position() {
		if (this.epoch == null && !NonBlockingThreads.isCurrent()) {
			confirm().join();
		}
		return FeedPosition.of(this.epoch);
	}

	/**
	 * Completes, always normally, with whether the watch of an epoch has delivered all
	 * changes that were made before this call.
	 */
	public CompletableFuture<Boolean> catchUp(@Nullable FeedEpoch epoch) {
		return catchUp(epoch, Long.MAX_VALUE);
	}

	/**
	 * Like {@link #catchUp(FeedEpoch)}, but only for the changes up to a revision. Any
	 * server that has reached it knows the last of them without asking the other members
	 * or its database.
	 */
	private CompletableFuture<Boolean> catchUp(@Nullable FeedEpoch epoch, long revision) {
		boolean local = revision != Long.MAX_VALUE;
		return CompletableFuture.completedFuture(Requests.range(this.key).toBuilder().setSerializable(local).build())
			.thenComposeAsync(this.reader::rangeAsync, this.threads)
			.thenCompose((response) -> (local && response.getHeader().getRevision() < revision) ? catchUp(epoch)
					: delivered(epoch, lastChange(response).getModRevision()))
			.exceptionally((failure) -> false);
	}

	private static KeyValue lastChange(RangeResponse response) {
		return (response.getKvsCount() > 0) ? response.getKvs(0) : KeyValue.getDefaultInstance();
	}

	/**
	 * Waits for the changes up to a revision, and empties the copies if they do not
	 * arrive.
	 * @param revision {@link Long#MAX_VALUE} for all changes before this call
	 */
	public void catchUpOrEmpty(long revision) {
		FeedEpoch current = this.epoch;
		if (current != null && !this.copies.isEmpty() && !catchUp(current, revision).join()) {
			synchronized (this) {
				if (!current.hasEnded()) {
					end("the watch is behind");
				}
			}
		}
	}

	/**
	 * Completes, always normally, with whether the watch of an epoch has delivered the
	 * change with the given revision in time.
	 */
	public synchronized CompletableFuture<Boolean> delivered(@Nullable FeedEpoch epoch, long revision) {
		ChangeStream open = this.stream;
		if (open == null || open.period != epoch || open.last.getModRevision() >= revision) {
			return CompletableFuture.completedFuture(open != null && open.period == epoch);
		}
		return open.deliveries
			.computeIfAbsent(revision,
					(absent) -> new CompletableFuture<Boolean>().completeOnTimeout(false, this.timeoutNanos,
							TimeUnit.NANOSECONDS))
			.thenApplyAsync(Function.identity(), this.threads);
	}

	/**
	 * Returns the epoch if its entries may be used, and otherwise {@code null}. Starts a
	 * check if one is due, and does not block.
	 */
	public @Nullable FeedEpoch confirmed(long nowNanos) {
		FeedEpoch current = this.epoch;
		if (current != null && nowNanos - current.confirmedNanos() < this.intervalNanos) {
			return current;
		}
		if (this.checking == null) {
			var unused = check();
		}
		return (current != null && isRecent(current.confirmedNanos(), nowNanos)) ? current : null;
	}

	/**
	 * From now on, starts checks without lookups. Otherwise, a lookup that cannot wait
	 * for a check would miss after every idle period.
	 */
	public void keepConfirmed() {
		if (this.polling.compareAndSet(false, true)) {
			this.threads.execute(this::poll);
		}
	}

	private void poll() {
		if (!isClosed()) {
			confirmed(this.timer.nanoTime());
			this.timer.schedule(this::poll, Duration.ofNanos(this.intervalNanos / 2));
		}
	}

	/** Whether a time is no older than the maximum staleness. */
	public boolean isRecent(long nanos, long nowNanos) {
		return nowNanos - nanos < this.stalenessNanos;
	}

	/**
	 * Like {@link #confirmed}, but waits for a check unless the last check has failed.
	 * Never fails.
	 */
	public CompletableFuture<@Nullable FeedEpoch> confirm() {
		return confirm(MAX_CHECKS_PER_LOOKUP);
	}

	private CompletableFuture<@Nullable FeedEpoch> confirm(int checks) {
		FeedEpoch confirmed = confirmed(this.timer.nanoTime());
		return (confirmed != null || this.failing || checks == 0) ? CompletableFuture.completedFuture(confirmed)
				: check().thenCompose((checked) -> confirm(checks - 1));
	}

	private synchronized CompletableFuture<?> check() {
		CompletableFuture<?> running = this.checking;
		if (running != null) {
			return running;
		}
		long nowNanos = this.timer.nanoTime();
		if (this.closed || (this.failing && nowNanos - this.failedNanos < this.intervalNanos)) {
			return CompletableFuture.completedFuture(null);
		}
		Check check = new Check(this.stream, nowNanos);
		running = check.outcome.orTimeout(this.timeoutNanos, TimeUnit.NANOSECONDS).handleAsync((done, failure) -> {
			checked(check, failure);
			return null;
		}, this.threads);
		this.checking = running;
		var unused = CompletableFuture.completedFuture(Requests.range(this.key))
			.thenComposeAsync(this.reader::rangeAsync, this.threads)
			.thenAcceptAsync((response) -> compare(check, response), this.threads)
			.exceptionally((failure) -> {
				check.outcome.completeExceptionally(failure);
				return null;
			});
		return running;
	}

	private synchronized void compare(Check check, RangeResponse response) {
		KeyValue last = lastChange(response);
		long revision = response.getHeader().getRevision();
		ChangeStream open = this.stream;
		if (this.closed || check.outcome.isDone() || open != check.stream) {
			check.outcome.complete(null);
		}
		else if (open == null) {
			begin(check, last, revision);
		}
		else if (revision < check.revision || last.getModRevision() < check.applied) {
			end("the store has lost its data");
			begin(check, last, revision);
		}
		else {
			open.await(check, last.getModRevision());
		}
	}

	private void begin(Check check, KeyValue last, long revision) {
		ChangeStream begun = new ChangeStream(new FeedEpoch(revision, check.sentNanos), last);
		this.stream = begun;
		// The check ends when the server has accepted the watch.
		begun.waiting = check;
		WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
			.setKey(this.key)
			.setRangeEnd(Keys.prefixEnd(this.values))
			.setStartRevision(revision + 1)
			.setFragment(true);
		begun.watch = this.reader.stream(request.setUnusedValues(UnusedValues.AFTER_FIRST_KEY).build(), begun);
	}

	private synchronized void checked(Check check, @Nullable Throwable failure) {
		this.checking = null;
		ChangeStream open = this.stream;
		if (open != null && open.waiting == check) {
			end("the watch is behind");
		}
		if (failure != null && !this.failing) {
			logger.warn("Caches are bypassed until the store confirms that they are current: "
					+ NestedExceptionUtils.getMostSpecificCause(failure));
		}
		else if (failure == null && this.failing) {
			logger.info("Caches are used again");
		}
		this.failing = failure != null;
		this.failedNanos = this.timer.nanoTime();
	}

	private void end(String reason) {
		ChangeStream open = this.stream;
		if (open == null) {
			return;
		}
		if (!this.closed && !this.failing) {
			logger.info("The local copies of caches are emptied, since " + reason);
		}
		this.stream = null;
		this.epoch = null;
		open.close(reason);
		this.copies.values().forEach(NearCache::empty);
	}

	/**
	 * Starts a check after a failure, since caches are bypassed until a check succeeds.
	 */
	@Override
	public synchronized Progress recover() {
		if (!this.failing || this.closed) {
			return Progress.DONE;
		}
		var unused = check();
		return Progress.PENDING;
	}

	/** Empties all copies, and forgets that the store has failed. */
	public synchronized void reset() {
		end("they were reset");
		this.failing = false;
	}

	public synchronized boolean isClosed() {
		return this.closed;
	}

	/** Empties all copies permanently. Idle threads time out by themselves. */
	@Override
	public synchronized void close() {
		this.closed = true;
		this.recoverables.remove(this);
		end("they were closed");
	}

	/** A check, with the state of the feed at the time when the check was sent. */
	private static final class Check {

		private final CompletableFuture<@Nullable Void> outcome = new CompletableFuture<>();

		private final @Nullable ChangeStream stream;

		private final long sentNanos;

		private final long revision;

		private final long applied;

		Check(@Nullable ChangeStream stream, long sentNanos) {
			this.stream = stream;
			this.sentNanos = sentNanos;
			this.revision = (stream != null) ? stream.period.revision() : 0;
			this.applied = (stream != null) ? stream.last.getModRevision() : 0;
		}

	}

	/** The watch of an epoch. Guarded by the feed. */
	private final class ChangeStream implements KvStore.WatchListener {

		private final FeedEpoch period;

		/** The key with the last change that was applied. */
		private KeyValue last;

		/** The callers that wait for a change, by its revision. */
		private final NavigableMap<Long, CompletableFuture<Boolean>> deliveries = new TreeMap<>();

		/** The last change of each cache that this instance has not used yet. */
		private final Map<String, Long> unregistered = new HashMap<>();

		private KvStore.@Nullable Watch watch;

		private @Nullable Check waiting;

		private long awaitedRevision;

		ChangeStream(FeedEpoch period, KeyValue last) {
			this.period = period;
			this.last = last;
		}

		void await(Check check, long revision) {
			this.waiting = check;
			this.awaitedRevision = revision;
			confirmIfCaughtUp();
		}

		private void confirmIfCaughtUp() {
			Check check = this.waiting;
			if (check != null && this.last.getModRevision() >= this.awaitedRevision) {
				this.waiting = null;
				this.period.confirm(check.sentNanos);
				ChangeFeed.this.epoch = this.period;
				check.outcome.complete(null);
			}
		}

		@Override
		public void onResponse(WatchResponse response) {
			synchronized (ChangeFeed.this) {
				if (this.period.hasEnded()) {
					return;
				}
				if (response.getCanceled()) {
					end("the server has cancelled the watch: "
							+ ((response.getCompactRevision() > 0) ? "compacted" : response.getCancelReason()));
				}
				else if (response.getEventsList().stream().allMatch((event) -> apply(event.getKv()))) {
					confirmIfCaughtUp();
					Map<Long, CompletableFuture<Boolean>> due = this.deliveries.headMap(this.last.getModRevision(),
							true);
					due.values().forEach((delivery) -> delivery.complete(true));
					due.clear();
				}
				else {
					end("the key of their changes was deleted, or has a text that this release does not know");
				}
			}
		}

		private boolean apply(KeyValue next) {
			if (!next.getKey().equals(ChangeFeed.this.key)) {
				applyToValue(next);
				return true;
			}
			String text = next.getValue().toStringUtf8();
			CacheChange change = CacheChange.parse(text);
			if (change == null || next.getVersion() != this.last.getVersion() + 1) {
				return false;
			}
			this.last = next;
			this.period.committed(next.getModRevision());
			NearCache copy = ChangeFeed.this.copies.get(change.cache());
			// Skip this instance's own change to a local key: the CacheWriter applies it
			// to that key alone, rather than to all local keys.
			boolean own = change.id().equals(EntryId.ALL_LOCAL) && text.endsWith(ChangeFeed.this.sender);
			if (copy == null) {
				this.unregistered.put(change.cache(), next.getModRevision());
			}
			else if (!own) {
				copy.apply(change, this.period, next.getModRevision(), null);
			}
			return true;
		}

		private void applyToValue(KeyValue next) {
			boolean createdByCache = next.getVersion() == 1 && DeadlineLeases.deadline(next.getLease()) != null;
			if (createdByCache || !next.getKey().startsWith(ChangeFeed.this.values)) {
				return;
			}
			String[] names = next.getKey().substring(ChangeFeed.this.values.size()).toStringUtf8().split("/", 2);
			NearCache copy = ChangeFeed.this.copies.get(names[0]);
			if (copy != null && names.length == 2) {
				this.period.committed(next.getModRevision());
				copy.replaced(EntryId.of(names[1]), next.getModRevision());
			}
		}

		@Override
		public void onEnded(RuntimeException cause) {
			synchronized (ChangeFeed.this) {
				if (!this.period.hasEnded()) {
					end("the watch has ended: " + cause);
				}
			}
		}

		void close(String reason) {
			this.period.end();
			this.deliveries.values().forEach((delivery) -> delivery.complete(false));
			if (this.watch != null) {
				this.watch.close();
			}
			if (this.waiting != null && this.waiting.stream == this) {
				// The next check begins another epoch.
				this.waiting.outcome.complete(null);
			}
			else if (this.waiting != null) {
				this.waiting.outcome.completeExceptionally(new IllegalStateException(reason));
			}
		}

	}

}
