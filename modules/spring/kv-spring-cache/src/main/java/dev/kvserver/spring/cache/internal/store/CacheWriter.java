package dev.kvserver.spring.cache.internal.store;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.Write;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.spring.cache.internal.call.NonBlockingThreads;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import dev.kvserver.spring.cache.internal.local.Author;
import dev.kvserver.spring.cache.internal.local.CacheChange;
import dev.kvserver.spring.cache.internal.local.CacheMiss;
import dev.kvserver.spring.cache.internal.local.ChangeFeed;
import dev.kvserver.spring.cache.internal.local.FeedEpoch;
import dev.kvserver.spring.cache.internal.local.NearCache;
import dev.kvserver.spring.cache.internal.local.PutCondition;
import io.grpc.Status;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.NestedExceptionUtils;

import static java.util.Objects.requireNonNull;

/**
 * Sends the changes that this instance makes to one cache. Thread-safe; no method blocks.
 * <p>
 * While a change is in flight, the instance bypasses its cached entry for that key. If
 * the change fails, the key is evicted in the background, with retries until the eviction
 * succeeds. Unlike a put, an eviction is safe to retry, whatever has been written in
 * between. The ID of such a key is called <em>lost</em>.
 */
public final class CacheWriter {

	private static final Log logger = LogFactory.getLog(CacheWriter.class);

	/** If more changes have failed, the cache is cleared instead. */
	private static final int MAX_LOST = 1000;

	private final String cache;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	/** Guarded by this. */
	private final Backoff backoff;

	private final ChangeFeed feed;

	private final NearCache copy;

	private final @Nullable SharedValues shared;

	private final LongAdder failures = new LongAdder();

	/**
	 * The latest change of each ID, if it is in flight and its caller does not wait for
	 * it.
	 */
	private final Map<EntryId, Pending> deferred = new ConcurrentHashMap<>();

	/**
	 * The IDs that still have to be evicted. {@link NearCache#block} was called once for
	 * each of them. Guarded by this.
	 */
	private final Set<EntryId> lost = new LinkedHashSet<>();

	/** The in-flight evictions of lost IDs. */
	private final Map<EntryId, CompletableFuture<?>> evicting = new ConcurrentHashMap<>();

	/** Whether an eviction of a lost ID is scheduled or in flight. Guarded by this. */
	private boolean repeating;

	public CacheWriter(String cache, StoreWriter writer, ClientScheduler scheduler, ChangeFeed feed, NearCache copy,
			@Nullable SharedValues shared) {
		this.cache = cache;
		this.writer = writer;
		this.scheduler = scheduler;
		this.backoff = scheduler.newBackoff();
		this.feed = feed;
		this.copy = copy;
		this.shared = shared;
	}

	/**
	 * Evicts one entry or all entries.
	 * @return whether there was an entry: in the store if it is shared, and otherwise in
	 * this instance
	 */
	public CompletableFuture<Boolean> evict(EntryId id, Author author, Wait wait) {
		Pending pending = begin(id, null, author, wait != Wait.NONE);
		boolean present = this.copy.block(id);
		return sendEviction(id, author, this.writer, wait == Wait.FOR_ANSWER && isShared(id))
			.whenComplete((deleted, failure) -> {
				this.deferred.remove(id, pending);
				end(id, failure);
				pending.done().complete(null);
			})
			.thenApply((deleted) -> isShared(id) ? deleted : present);
	}

	public boolean isShared(EntryId id) {
		return this.shared != null && !id.isLocal();
	}

	/**
	 * Sets a shared entry unless the store has it. Ignores the local copy, and reads the
	 * store once this instance's earlier changes have reached it.
	 * @return the existing value, or {@code null} if the given value was stored
	 */
	public CompletableFuture<@Nullable ValueWrapper> putIfAbsent(Object key, EntryId id, @Nullable Object value,
			Author author) {
		SharedValues store = requireNonNull(this.shared);
		CacheChange change = new CacheChange(false, this.cache, id);
		CacheMiss miss = new CacheMiss(key, id, this.feed.epoch(), 0, 0, 0);
		CompletableFuture<?> earlier = settled(id).thenCompose(
				(settled) -> CompletableFuture.allOf(evictLost(id, this.writer), evictLost(EntryId.ALL, this.writer)));
		return earlier.thenCompose((stored) -> store.read(miss)).<@Nullable ValueWrapper>thenCompose((found) -> {
			if (found.value() != null) {
				return CompletableFuture.<@Nullable ValueWrapper>completedFuture(found.value());
			}
			if (found.miss().marker() == CacheMiss.NO_STORE) {
				throw new IllegalStateException(
						"A newer release has written this entry of the cache '" + this.cache + "'");
			}
			return store.putIfStillAbsent(found.miss(), SharedValues.bytes(value), this.feed.announce(change))
				.<@Nullable ValueWrapper>thenCompose((response) -> {
					if (!response.getSucceeded()) {
						return putIfAbsent(key, id, value, author);
					}
					acknowledged(change, author, miss.epoch(), response);
					return CompletableFuture.<@Nullable ValueWrapper>completedFuture(null);
				});
		});
	}

	/**
	 * Sends an eviction. It is safe to retry unless the caller needs to know whether a
	 * value existed.
	 */
	private CompletableFuture<Boolean> sendEviction(EntryId id, @Nullable Author author, StoreWriter sender,
			boolean asks) {
		CacheChange change = new CacheChange(true, this.cache, id);
		FeedEpoch epoch = this.feed.epoch();
		TxnRequest deletions = deletions(id).build();
		RequestOp announcement = this.feed.announce(change);
		TxnRequest request = deletions.toBuilder().addSuccess(announcement).build();
		return CompletableFuture.completedFuture(request)
			.thenComposeAsync((txn) -> asks ? requireNonNull(this.shared).evictIfPresent(id, announcement)
					: sender.submit(Write.of(txn).idempotent()), NonBlockingThreads::runOutside)
			.thenApply((response) -> {
				acknowledged(change, author, epoch, response);
				return asks && response.getSucceeded();
			})
			.exceptionallyCompose((failure) -> {
				// A full store rejects the announcement. Still delete values to free
				// space.
				CompletableFuture<Boolean> failed = CompletableFuture.failedFuture(failure);
				return (this.shared != null && CallFailures.isFull(failure))
						? sender.submit(Write.of(deletions).idempotent()).thenCompose((deleted) -> failed) : failed;
			});
	}

	private TxnRequest.Builder deletions(EntryId id) {
		return TxnRequest.newBuilder()
			.addAllSuccess((this.shared != null && !id.isLocal()) ? this.shared.evict(id) : List.of());
	}

	/**
	 * Sets an entry, and removes it from the copies of other instances.
	 * @param value an {@code EncodedValue} or {@code null}, if the cache is shared
	 * @param earlier the miss that the value may have been loaded after
	 * @param condition if it is not met, the entry is evicted instead
	 * @param waits whether the caller waits for the result
	 * @return completes normally even if the store has no room for the value, which is
	 * then only cached in this instance
	 */
	public CompletableFuture<?> put(Object key, EntryId id, @Nullable Object value, @Nullable CacheMiss earlier,
			@Nullable PutCondition condition, Author author, boolean waits) {
		Pending previous = this.deferred.get(id);
		if (condition != null && conflicts(id, condition, previous)) {
			return evict(id, author, Wait.of(waits));
		}
		CompletableFuture<?> turn = follow(previous);
		CacheChange change = new CacheChange(condition != null && condition.followsCommit(), this.cache, id);
		ByteString bytes = SharedValues.bytes(value);
		Pending pending = begin(id, new SimpleValueWrapper(value), author, waits);
		this.copy.block(id);
		return turn.thenCompose((due) -> this.feed.confirm()).thenComposeAsync((confirmed) -> {
			FeedEpoch epoch = this.feed.epoch();
			if (pending.followed().get()) {
				return CompletableFuture.<@Nullable Written>completedFuture(null);
			}
			if (condition == null && earlier != null && epoch != null && earlier.epoch() == epoch) {
				return sendPut(change, author, earlier, bytes);
			}
			// The value was not loaded after a miss, so no earlier eviction affects it.
			return sendPut(change, author, new CacheMiss(key, id, epoch, Long.MAX_VALUE, 0, 0), bytes);
		}, NonBlockingThreads::runOutside)
			.thenCompose((written) -> verify(written, condition, author))
			.whenComplete((written, failure) -> {
				if (!waits && !this.deferred.remove(id, pending) && failure == null && !pending.followed().get()) {
					// The caller's next change may have reached the store first.
					lose(id, false);
				}
				end(id, failure);
				if (written != null) {
					this.copy.store(written.miss(), written.loadedAt(), value, Long.MAX_VALUE);
				}
				pending.done().complete(null);
			});
	}

	/**
	 * The watch can deliver an asynchronous change before its author is known, so only
	 * {@link #verify} can judge the history while one is in flight.
	 */
	private boolean conflicts(EntryId id, PutCondition condition, @Nullable Pending previous) {
		if (previous != null) {
			return !condition.own().test(previous.author());
		}
		return done(EntryId.ALL).isDone() && !this.copy.meets(id, condition, Long.MAX_VALUE);
	}

	/**
	 * Lets a put wait for the asynchronous changes before it, which could otherwise
	 * overtake it. A put that is followed before it was sent is left out, so that no
	 * queue builds up.
	 */
	private CompletableFuture<?> follow(@Nullable Pending previous) {
		CompletableFuture<?> earlier = done(EntryId.ALL);
		if (previous != null) {
			previous.followed().set(true);
			earlier = CompletableFuture.allOf(earlier, previous.done());
		}
		return earlier.isDone() ? earlier : earlier.thenApplyAsync((done) -> true, DaemonThreads.ASYNC);
	}

	/**
	 * Evicts a value again if another change has preceded it. The store cannot compare
	 * that, since an eviction leaves no key behind, but the watch delivers it first.
	 */
	private CompletableFuture<@Nullable Written> verify(@Nullable Written written, @Nullable PutCondition condition,
			Author author) {
		if (written == null || condition == null) {
			return CompletableFuture.<@Nullable Written>completedFuture(written);
		}
		CacheMiss put = written.miss();
		return this.feed.delivered(condition.start().epoch(), put.revision())
			.<@Nullable Written>thenCompose(
					(complete) -> (complete && this.copy.meets(put.id(), condition, put.revision()))
							? CompletableFuture.<@Nullable Written>completedFuture(written)
							: sendEviction(put.id(), author, this.writer, false)
								.<@Nullable Written>thenApply((deleted) -> null));
	}

	private CompletableFuture<@Nullable Written> sendPut(CacheChange change, Author author, CacheMiss miss,
			ByteString bytes) {
		if (this.shared == null || miss.id().isLocal()) {
			return sendLocalPut(change, author, miss);
		}
		return this.shared.put(miss, bytes, change.eviction(), this.feed.announce(change))
			.<@Nullable Written>thenApply((response) -> written(change, author, miss, response))
			.exceptionallyCompose((failure) -> {
				if (CallFailures.isConnectionLost(failure)) {
					// A second put could overwrite a newer value, but an eviction is
					// safe.
					return sendLocalPut(change, author, miss).<@Nullable Written>thenApply((evicted) -> null);
				}
				return (failure.getCause() instanceof KvException ex
						&& (OverBudgetException.isOutOfSpace(ex) || mayBeTooLarge(ex)))
								? sendLocalPut(change, author, miss)
								: CompletableFuture.<@Nullable Written>failedFuture(failure);
			});
	}

	/** Both etcd and gRPC limit the size of a request, with different codes. */
	private static boolean mayBeTooLarge(KvException failure) {
		return failure.code() == Status.Code.INVALID_ARGUMENT || failure.code() == Status.Code.RESOURCE_EXHAUSTED;
	}

	/** Announces a value that only this instance keeps. */
	private CompletableFuture<@Nullable Written> sendLocalPut(CacheChange change, Author author, CacheMiss miss) {
		TxnRequest request = deletions(miss.id()).addSuccess(this.feed.announce(change)).build();
		return this.writer.submit(Write.of(request).idempotent())
			.thenApply((response) -> written(change, author, miss, response));
	}

	private @Nullable Written written(CacheChange change, Author author, CacheMiss miss, TxnResponse response) {
		acknowledged(change, author, miss.epoch(), response);
		long revision = response.getHeader().getRevision();
		return response.getSucceeded() ? new Written(miss.marked(revision, 0), Math.min(miss.revision(), revision))
				: null;
	}

	/**
	 * Completes, always normally, when this instance's asynchronous changes to a key have
	 * finished. A change is asynchronous if its caller does not wait for it.
	 */
	public CompletableFuture<?> settled(EntryId id) {
		return CompletableFuture.allOf(done(id), done(EntryId.ALL));
	}

	private CompletableFuture<?> done(EntryId id) {
		Pending pending = this.deferred.get(id);
		return (pending != null) ? pending.done() : CompletableFuture.completedFuture(null);
	}

	/** Returns the value of a recent in-flight put whose caller does not wait for it. */
	public @Nullable ValueWrapper pendingValue(EntryId id) {
		Pending pending = this.deferred.get(id);
		return (pending != null && this.feed.isRecent(pending.nanos(), this.scheduler.timer().nanoTime()))
				? pending.value() : null;
	}

	public long failureCount() {
		return this.failures.sum();
	}

	/** Stops retrying the evictions that have failed. */
	public synchronized void forget() {
		this.lost.forEach(this.copy::unblock);
		this.lost.clear();
	}

	private Pending begin(EntryId id, @Nullable ValueWrapper value, Author author, boolean waits) {
		Pending pending = new Pending(new CompletableFuture<>(), value, this.scheduler.timer().nanoTime(), author,
				new AtomicBoolean());
		if (id.equals(EntryId.ALL)) {
			this.deferred.clear();
		}
		if (waits) {
			this.deferred.remove(id);
		}
		else {
			this.deferred.put(id, pending);
		}
		return pending;
	}

	/** Applies a change to the local copy at once, without waiting for the watch. */
	private void acknowledged(CacheChange change, @Nullable Author author, @Nullable FeedEpoch epoch,
			TxnResponse response) {
		if (epoch != null) {
			epoch.committed(response.getHeader().getRevision());
			this.copy.apply(change, epoch, response.getHeader().getRevision(), author);
		}
	}

	private void end(EntryId id, @Nullable Throwable failure) {
		if (failure != null) {
			this.failures.increment();
			if (lose(id, true)) {
				logger.warn("A change of the cache '" + this.cache + "' has failed. Other instances may use the old "
						+ "value until the store accepts its eviction, which is repeated: "
						+ NestedExceptionUtils.getMostSpecificCause(failure));
			}
		}
		this.copy.unblock(id);
	}

	/** Queues an eviction for retry. Returns whether this started the retry loop. */
	private synchronized boolean lose(EntryId id, boolean failed) {
		add(id);
		if (this.repeating) {
			return false;
		}
		this.repeating = true;
		this.scheduler.timer().schedule(this::repeat, nextDelay(failed));
		return true;
	}

	private synchronized Duration nextDelay(boolean failed) {
		if (failed) {
			return this.backoff.next();
		}
		this.backoff.reset();
		return Duration.ZERO;
	}

	private synchronized void add(EntryId id) {
		if (this.lost.size() == MAX_LOST) {
			this.copy.block(EntryId.ALL);
			forget();
			this.lost.add(EntryId.ALL);
		}
		else if (!this.lost.contains(EntryId.ALL) && this.lost.add(id)) {
			this.copy.block(id);
		}
	}

	private void repeat() {
		EntryId id = nextLost();
		if (id == null) {
			return;
		}
		var unused = evictLost(id, this.writer.background()).whenComplete(
				(deleted, failure) -> this.scheduler.timer().schedule(this::repeat, nextDelay(failure != null)));
	}

	/** Evicts an ID if it is lost, or joins its eviction if that is already in flight. */
	private CompletableFuture<?> evictLost(EntryId id, StoreWriter sender) {
		CompletableFuture<Boolean> done = new CompletableFuture<>();
		synchronized (this) {
			if (!this.lost.remove(id)) {
				return this.evicting.getOrDefault(id, CompletableFuture.allOf());
			}
			this.evicting.put(id, done);
		}
		return sendEviction(id, null, sender, false).whenComplete((deleted, failure) -> {
			if (failure != null) {
				lose(id, true);
			}
			this.evicting.remove(id, done);
			this.copy.unblock(id);
			Futures.complete(done, true, (failure != null) ? Futures.unwrap(failure) : null);
		});
	}

	/** Returns the next ID to evict, or ends the retry loop. */
	private synchronized @Nullable EntryId nextLost() {
		if (this.feed.isClosed() && !this.lost.isEmpty()) {
			logger.warn("The cache '" + this.cache + "' is closed before all its evictions were stored");
			forget();
		}
		EntryId id = this.lost.isEmpty() ? null : this.lost.iterator().next();
		this.repeating = id != null;
		return id;
	}

	/**
	 * A put that the store has applied.
	 *
	 * @param miss has the revision of the put
	 * @param loadedAt the revision after which an eviction makes the value obsolete
	 */
	private record Written(CacheMiss miss, long loadedAt) {

	}

	/**
	 * An in-flight change.
	 *
	 * @param value the value, if it is a put
	 * @param nanos its start time
	 * @param followed whether a later put waits for it
	 */
	private record Pending(CompletableFuture<?> done, @Nullable ValueWrapper value, long nanos, Author author,
			AtomicBoolean followed) {

	}

	/** What the caller of an eviction waits for. */
	public enum Wait {

		/** The eviction runs in the background. */
		NONE,

		/** The caller waits until the store has acknowledged the eviction. */
		FOR_ACKNOWLEDGEMENT,

		/** The caller also needs to know whether there was an entry. */
		FOR_ANSWER;

		public static Wait of(boolean waits) {
			return waits ? FOR_ACKNOWLEDGEMENT : NONE;
		}

	}

}
