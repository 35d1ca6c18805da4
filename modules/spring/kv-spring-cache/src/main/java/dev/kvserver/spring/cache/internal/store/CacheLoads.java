package dev.kvserver.spring.cache.internal.store;

import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.cache.internal.call.NonBlockingThreads;
import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.entry.EncodedValue;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import dev.kvserver.spring.cache.internal.local.CacheMiss;
import dev.kvserver.spring.cache.internal.local.ChangeFeed;
import dev.kvserver.spring.cache.internal.local.FeedEpoch;
import dev.kvserver.spring.cache.internal.local.FeedPosition;
import dev.kvserver.spring.cache.internal.local.NearCache;
import dev.kvserver.spring.cache.internal.store.SharedValues.LookupResult;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache.ValueWrapper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * Handles a miss in the local copy of one cache: looks up the value in the store, loads
 * it, and stores the result. Thread-safe; no method blocks. A store failure is treated as
 * a miss.
 */
public final class CacheLoads {

	private static final Log logger = LogFactory.getLog(CacheLoads.class);

	/** The maximum time to wait for a load in another instance. */
	private static final Duration MAX_WAIT = Duration.ofSeconds(30);

	private static final Duration WAIT_CHECK_INTERVAL = Duration.ofSeconds(1);

	private final String cache;

	private final KvTimer timer;

	private final ChangeFeed feed;

	private final NearCache copy;

	private final CacheWriter writer;

	private final @Nullable SharedValues shared;

	private final KvLocks locks;

	/** The latest load of each id. */
	private final Map<EntryId, Load> running = new ConcurrentHashMap<>();

	/** The key types that prevent sharing, and for which a warning was already logged. */
	private final Set<String> loggedTypes = ConcurrentHashMap.newKeySet();

	/** The classes of the keys that this instance has looked up. */
	private final Set<Class<?>> keyClasses = ConcurrentHashMap.newKeySet();

	public CacheLoads(String cache, KvTimer timer, ChangeFeed feed, NearCache copy, CacheWriter writer,
			@Nullable SharedValues shared, KvLocks locks) {
		this.cache = cache;
		this.timer = timer;
		this.feed = feed;
		this.copy = copy;
		this.writer = writer;
		this.shared = shared;
		this.locks = locks;
	}

	/** Lets the values that are stored from now on expire no later than after a time. */
	public void shortenTimeToLive(Duration time) {
		this.copy.shortenTimeToLive(time);
		if (this.shared != null) {
			this.shared.setTimeToLive(time);
		}
	}

	/** Returns the ID of a key, and warns if a shared cache cannot share its value. */
	public EntryId id(Object key) {
		EntryId id = CacheKeys.id(key);
		if (id.isLocal() && this.shared != null) {
			String type = CacheKeys.unknownType(key);
			if (this.loggedTypes.add(type)) {
				logger.warn("The cache '" + this.cache + "' does not share values whose key is or contains a " + type
						+ ", since other instances cannot recognize it. Make the key of its parts, as in "
						+ "key = \"{#page.pageNumber, #page.pageSize}\"");
			}
		}
		return id;
	}

	/**
	 * Returns the other entries that a change may mean. If no lookup has used the class
	 * of its key, the entry for {@code 7} may well be under {@code 7L} or {@code "7"}.
	 */
	public List<EntryId> otherForms(Object key) {
		return this.keyClasses.contains(key.getClass()) ? List.of()
				: CacheKeys.formsOfNumber(key).stream().filter((form) -> !form.equals(key)).map(CacheKeys::id).toList();
	}

	/**
	 * Checks that the local copy is current, and then begins a lookup, even if the check
	 * has failed.
	 */
	public CompletableFuture<CacheMiss> begin(Object key, EntryId id) {
		this.keyClasses.add(key.getClass());
		return this.feed.confirm()
			.thenCompose((epoch) -> (epoch == null) ? CompletableFuture.<@Nullable FeedEpoch>completedFuture(null)
					: this.writer.settled(id).thenCompose((settled) -> this.feed.confirm()))
			.thenApply((epoch) -> this.copy.miss(key, id, epoch));
	}

	/**
	 * Begins a lookup without waiting. The loaded value is never written to the store,
	 * but may be cached locally.
	 */
	public CacheMiss beginLocally(Object key, EntryId id) {
		return this.copy.miss(key, id, this.feed.confirmed(this.timer.nanoTime())).localOnly();
	}

	/** Looks for a value. If there is none, the result allows the caller to store one. */
	public CompletableFuture<LookupResult> find(CacheMiss miss) {
		return read(miss).thenCompose(this::mark);
	}

	private CompletableFuture<LookupResult> read(CacheMiss miss) {
		LookupResult local = LookupResult.local(miss, (miss.epoch() != null) ? this.copy.find(miss.key()) : null);
		return ask(local, SharedValues::read);
	}

	private CompletableFuture<LookupResult> mark(LookupResult found) {
		return ask(found, SharedValues::mark);
	}

	private CompletableFuture<LookupResult> ask(LookupResult before,
			BiFunction<SharedValues, CacheMiss, CompletableFuture<LookupResult>> request) {
		SharedValues store = this.shared;
		if (store == null || !needsStore(before)) {
			return CompletableFuture.completedFuture(before);
		}
		return CompletableFuture.completedFuture(before.miss())
			.thenComposeAsync((miss) -> request.apply(store, miss), NonBlockingThreads::runOutside)
			.thenApply((found) -> {
				if (found.value() != null) {
					this.copy.store(found.miss(), found.miss().revision(), found.value().get(), found.remainingNanos());
				}
				return found;
			})
			.exceptionally((failure) -> {
				logger.debug("A lookup in the cache '" + this.cache + "' has failed", failure);
				return LookupResult.nothing(before.miss().localOnly());
			});
	}

	private boolean needsStore(LookupResult found) {
		return this.shared != null && !found.miss().id().isLocal() && found.value() == null
				&& found.miss().epoch() != null && found.miss().marker() != CacheMiss.NO_STORE;
	}

	/**
	 * Stores a value that was loaded after a miss, unless the key has changed since.
	 * @param start how old the loader's rows can be, if they can be older than the miss
	 * @return completes, always normally, when other instances can find the value
	 */
	public CompletableFuture<?> fill(CacheMiss lookup, @Nullable Object value, @Nullable FeedPosition start) {
		CacheMiss miss = lookup.since(start);
		SharedValues store = miss.id().isLocal() ? null : this.shared;
		this.copy.store(miss, value);
		if (store == null || miss.marker() <= 0 || !this.copy.isCurrent(miss)) {
			return CompletableFuture.completedFuture(null);
		}
		// The marker only reveals the evictions after the lookup.
		CompletableFuture<Boolean> informed = (start != null) ? this.feed.catchUp(miss.epoch()) : completedFuture(true);
		CompletableFuture<?> written = informed.thenComposeAsync((complete) -> (complete && this.copy.isCurrent(miss))
				? CompletableFuture.allOf(store.fill(miss, SharedValues.bytes(value))) : CompletableFuture.allOf(),
				NonBlockingThreads::runOutside);
		return written.handle((response, failure) -> {
			if (failure != null) {
				logger.debug("A value of the cache '" + this.cache + "' is only stored in this instance", failure);
			}
			return null;
		});
	}

	/**
	 * Returns a running load whose value the caller may use. If there is none, registers
	 * and returns the caller's own load.
	 */
	public Load join(Load own) {
		Load before = this.running.get(own.miss.id());
		Load load = this.running.merge(own.miss.id(), own,
				(other, same) -> mayUse(other.source, own.miss) ? other : own);
		if (before != null && load == own && !this.copy.isCurrent(before.source)) {
			end(before);
		}
		return load;
	}

	/** Without the store, only the age of a load limits how stale its value is. */
	private boolean mayUse(CacheMiss earlier, CacheMiss later) {
		boolean recent = this.feed.isRecent(earlier.nanos(), later.nanos());
		return (earlier.epoch() != null) ? this.copy.isCurrent(earlier) && (later.epoch() != null || recent) : recent;
	}

	/** Stops later callers from waiting for the running load of an ID, or all loads. */
	void abandon(EntryId id) {
		if (id.equals(EntryId.ALL)) {
			this.running.values().forEach(this::end);
		}
		else {
			Optional.ofNullable(this.running.get(id)).ifPresent(this::end);
		}
	}

	/**
	 * Like {@link #find}, but waits for a load in another instance. If nothing is found,
	 * this instance keeps the key's lock, so other instances wait until {@link #end} is
	 * called.
	 */
	public CompletableFuture<LookupResult> claim(Load load) {
		return read(load.miss).thenCompose((found) -> needsStore(found) ? completedFuture(found)
			.thenComposeAsync((missed) -> lock(load, missed), NonBlockingThreads::runOutside) : completedFuture(found));
	}

	private CompletableFuture<LookupResult> lock(Load load, LookupResult found) {
		if (!requireNonNull(this.shared).hasRoom()) {
			// The lock would take the space that the application's own locks need.
			return CompletableFuture.completedFuture(LookupResult.nothing(found.miss().localOnly()));
		}
		long beginNanos = this.timer.nanoTime();
		CompletableFuture<KvOwnership> lock = this.locks
			.acquireAsync(this.cache + "/" + URLEncoder.encode(load.miss.id().text(), UTF_8));
		limit(lock, beginNanos);
		return lock.<LookupResult>handle((hold, failure) -> {
			load.hold = hold;
			if (load.ended) {
				end(load);
				return LookupResult.nothing(found.miss().localOnly());
			}
			return (hold != null || this.feed.confirmed(this.timer.nanoTime()) != null) ? found
					: LookupResult.nothing(found.miss().localOnly());
		}).thenCompose(this::mark);
	}

	/** Cancels the lock request after the maximum wait, or if the store is down. */
	private void limit(CompletableFuture<KvOwnership> lock, long beginNanos) {
		Runnable cancel = this.timer.schedule(() -> {
			// Stages that depend on the lock must not run on the thread of the timer.
			var unused = this.feed.confirm().thenAcceptAsync((epoch) -> {
				if (epoch == null || this.timer.nanoTime() - beginNanos >= MAX_WAIT.toNanos()) {
					lock.cancel(false);
				}
				else {
					limit(lock, beginNanos);
				}
			}, DaemonThreads.ASYNC);
		}, WAIT_CHECK_INTERVAL);
		var unused = lock.whenComplete((hold, failure) -> cancel.run());
	}

	/** Stops later callers from joining a load. */
	public void close(Load load) {
		this.running.remove(load.miss.id(), load);
	}

	/**
	 * Called when the value of a load was stored, or the load has failed or is obsolete.
	 */
	public void end(Load load) {
		close(load);
		load.ended = true;
		KvOwnership hold = load.hold;
		if (hold != null) {
			NonBlockingThreads.runOutside(hold::close);
		}
	}

	/**
	 * The result of a load.
	 *
	 * @param own the value that the loader returned, or the cached object if one was
	 * found
	 * @param kept the value in the form in which it is cached
	 * @param stored completes, always normally, when other instances can find the value
	 */
	public record Loaded(@Nullable Object own, @Nullable Object kept, CompletableFuture<?> stored) {

		public static Loaded found(ValueWrapper kept) {
			return new Loaded(kept.get(), kept.get(), CompletableFuture.allOf());
		}

		/**
		 * Returns the value for the caller of the loader, or for a caller that waited for
		 * the load.
		 */
		public @Nullable Object handOut(boolean toOwner) {
			return EncodedValue.decode(toOwner ? this.own : this.kept);
		}

	}

	/** A load, which all callers in this instance share. */
	public static final class Load {

		public final CompletableFuture<Loaded> value = new CompletableFuture<>();

		/** The thread that calls a blocking loader. */
		public final @Nullable Thread thread;

		public final CacheMiss miss;

		/** The miss, dated back to the oldest rows that the loader can read. */
		private final CacheMiss source;

		/**
		 * Whether the load's thread was interrupted before it called the loader. If so, a
		 * waiting thread takes over.
		 */
		public volatile boolean interrupted;

		private volatile @Nullable KvOwnership hold;

		/**
		 * Whether the load has ended. A load that stops waiting for its lock can end
		 * before the lock is acquired, and the lock must then be released.
		 */
		private volatile boolean ended;

		public Load(CacheMiss miss, @Nullable FeedPosition start, @Nullable Thread thread) {
			this.miss = miss;
			this.source = miss.since(start);
			this.thread = thread;
		}

	}

}
