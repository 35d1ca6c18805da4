package dev.kvserver.server.internal.service.watch;

import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.Checks;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.inspectpb.WatcherState;
import dev.kvserver.server.internal.replication.apply.EventSink;
import dev.kvserver.server.internal.shared.report.SlowWatcher;
import dev.kvserver.server.internal.shared.report.WatchStats;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.index.SkippedRevisions;
import dev.kvserver.server.internal.store.mvcc.view.EventBatch;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.WatchMetrics;

/**
 * Delivers the store's changes to all watchers. One thread owns all streams and watchers,
 * so there are no locks.
 * <p>
 * etcd buffers responses for watchers that do not read, and has a separate list of
 * watchers with a full buffer. Here, a stream that is not ready gets nothing. A watcher
 * that misses an event keeps the revision of that event as its cursor, and continues
 * there when its stream is ready again ({@link CatchUp}). A slow client therefore takes
 * no memory for events and does not delay others.
 * <p>
 * Each turn of the loop handles the following, in this order: signals from other threads,
 * new revisions for synced watchers, requests, watchers that are behind, and progress
 * notifications. {@link #position()} is the last revision that was delivered to all
 * synced watchers. Responses report it as the current revision. Corresponds to etcd's
 * {@code mvcc/watchable_store.go} and {@code v3rpc/watch.go}.
 */
public final class WatchLoop implements Agent, EventSink {

	private static final int REVISIONS_PER_TURN = 128;

	private final Supplier<StoreView> views;

	private final EventQueue queue;

	private final Clock clock;

	private final WatchMetrics metrics = new WatchMetrics();

	private final CompactedWatchers compacted = new CompactedWatchers();

	private final EventHistory history;

	private final StoredHistory stored;

	private final Outbox outbox;

	private final EventEncoder encoder;

	private final ResponseWriter writer;

	private final WatcherGroup group = new WatcherGroup();

	private final EventDispatcher delivery;

	private final WatchRequests requests;

	private final CatchUp catchUp;

	private final ProgressNotifier ticks;

	private final DeniedWatchers denied = new DeniedWatchers(this::deny);

	private final Set<WatchStream> streams = new LinkedHashSet<>();

	private final Queue<WatchStream> signals = new ConcurrentLinkedQueue<>();

	private final AtomicLong streamNumbers = new AtomicLong();

	private final Queue<Runnable> queries = new ConcurrentLinkedQueue<>();

	private final long maxWatchersBytes;

	private long position;

	private int behind;

	private int lockWaiters;

	/** The streams that were sending a {@link LargeRevision} when last checked. */
	private final Set<WatchStream> inLarge = new HashSet<>();

	private volatile long sentRevision = Long.MAX_VALUE;

	private long gapRevisions;

	private volatile WatchStats stats = WatchStats.NONE;

	private volatile boolean closed;

	private volatile Runnable wakeUp = () -> {
	};

	private IntConsumer lockWaitersListener = (count) -> {
	};

	/**
	 * Creates the loop. Each later view must be passed to {@link #published}.
	 * @param views returns the latest view that readers see; called on any thread
	 * @param header returns a response header without revision; called often on the
	 * loop's thread, and should return the same object while nothing changes
	 * @param options the limits
	 * @param clock measures the interval of progress notifications
	 * @param realNanos measures how long watchers wait for each other, which must not
	 * depend on a clock that stands still in an application's test
	 * @param seed the seed for the jitter of progress notifications
	 */
	public WatchLoop(Supplier<StoreView> views, Supplier<ResponseHeader> header, WatchOptions options, Clock clock,
			LongSupplier realNanos, long seed) {
		StoreView view = views.get();
		this.views = views;
		this.queue = new EventQueue(options.maxQueueRevisions(), options.maxQueueBytes(), view);
		this.position = view.revision();
		this.clock = clock;
		this.maxWatchersBytes = options.maxWatchersBytes();

		this.encoder = new EventEncoder(options.maxChunkBytes());
		this.history = new EventHistory(options.maxHistoryEvents(), options.maxHistoryBytes());
		this.stored = new StoredHistory(this.history,
				new ChunkLimits(options.maxChunkRevisions(), options.maxChunkBytes()));
		this.outbox = new Outbox(options.maxBatchBytes(), this.metrics);
		this.writer = new ResponseWriter(header, options, this.encoder, this.outbox, this.metrics);
		this.delivery = new EventDispatcher(this, this.group, this.outbox, this.writer);
		this.requests = new WatchRequests(this, this.outbox, this.writer);
		this.catchUp = new CatchUp(this, this.outbox, this.writer, this.stored, new ResumingStreams(realNanos));
		this.ticks = new ProgressNotifier(options.progressIntervalNanos(), seed);
	}

	/**
	 * Sets the callback that wakes up the loop's thread. Must be called before any other
	 * method.
	 * @param wakeUp called on any thread when there is work
	 */
	public void onWork(Runnable wakeUp) {
		this.wakeUp = wakeUp;
	}

	/**
	 * Sets the listener for the number of watchers that wait for a lock. Must be called
	 * before the loop starts.
	 * @param listener called on the loop's thread after each change; must not block
	 */
	public void onLockWaiters(IntConsumer listener) {
		this.lockWaitersListener = listener;
	}

	@Override
	public void published(StoreView view, List<EventBatch> batches) {
		if (this.queue.offer(view, batches)) {
			this.wakeUp.run();
		}
	}

	/** Signals that users or roles have changed. Any thread; does not block. */
	public void permissionsChanged() {
		this.denied.permissionsChanged();
		this.wakeUp.run();
	}

	/**
	 * Creates a stream. The loop does not register the stream until one of the stream's
	 * methods is called. Any thread; does not block.
	 * @param sink receives the responses
	 * @param authorizer checks the permissions of the caller
	 * @return the stream, without watchers; if the loop has ended, the stream ends as
	 * soon as one of its methods is called
	 */
	public WatchStream open(WatchSink sink, WatchAuthorizer authorizer) {
		return new WatchStream(this.streamNumbers.incrementAndGet(), sink, authorizer, this::signalled,
				() -> this.views.get().revision());
	}

	private void signalled(WatchStream stream) {
		this.signals.add(stream);
		this.wakeUp.run();
		if (this.closed && this.signals.remove(stream)) {
			endUnowned(stream);
		}
	}

	/**
	 * The statistics of the loop. Any thread.
	 * @return the numbers, which may be a few turns old
	 */
	public WatchStats stats() {
		return this.stats;
	}

	/**
	 * The memory use of all watchers, including their keys. Any thread.
	 * @return the estimated number of bytes
	 */
	public long heapBytes() {
		return this.group.bytes();
	}

	/** The metrics that are not part of {@link #stats()}. */
	public WatchMetrics metrics() {
		return this.metrics;
	}

	public CompactedWatchers compacted() {
		return this.compacted;
	}

	/**
	 * Finds the watchers that are furthest behind. Any thread; does not block. Takes one
	 * turn of the loop, which visits all watchers that are behind.
	 * @param max the maximum number of watchers to return, above 0
	 * @return a future that is completed on the loop's thread with the watchers, slowest
	 * first. The list is empty if the loop has ended
	 */
	public CompletableFuture<List<SlowWatcher>> slowest(int max) {
		return ask(max, () -> SlowWatcherQuery.slowest(this.streams, newest(), max));
	}

	/**
	 * Like {@link #slowest}, but pads the list with watchers that are not behind.
	 * @param max the maximum number of watchers to return, above 0
	 * @return the watchers, with the first 256 bytes of their keys
	 */
	public CompletableFuture<List<WatcherState>> watchers(int max) {
		return ask(max, () -> SlowWatcherQuery.all(this.streams, newest(), max));
	}

	private <T> CompletableFuture<List<T>> ask(int max, Supplier<List<T>> query) {
		Checks.require(max > 0, "max", max, "above 0");
		CompletableFuture<List<T>> result = new CompletableFuture<>();
		this.queries.add(() -> result.complete(query.get()));
		this.wakeUp.run();
		if (this.closed) {
			result.complete(List.of());
		}
		return result;
	}

	private int completeQueries() {
		int completed = 0;
		for (Runnable query = this.queries.poll(); query != null; query = this.queries.poll()) {
			query.run();
			completed++;
		}
		return completed;
	}

	@Override
	public int doWork() {
		this.denied.run(this.streams, this.clock.nanoTime());
		int work = takeSignals() + completeQueries();
		StoreView target = this.queue.newest();
		work += deliver(target);
		work += this.requests.handle();
		work += this.catchUp.run(target);
		if (this.behind == 0) {
			this.stored.clear();
		}
		work += tick();
		publishSentRevision();
		this.outbox.sendAll();
		if (work > 0) {
			publishStats();
		}
		return work;
	}

	private void publishSentRevision() {
		// Without watchers, writes do not wake this loop, so its position may be stale
		// and must not limit compaction.
		long sent = this.group.isEmpty() ? Long.MAX_VALUE : this.position;
		for (Iterator<WatchStream> each = this.inLarge.iterator(); each.hasNext();) {
			WatchStream stream = each.next();
			LargeRevision large = stream.large();
			if (large == null || stream.isEnded()) {
				each.remove();
			}
			else {
				sent = Math.min(sent, large.watcher().cursor() - 1);
			}
		}
		this.sentRevision = sent;
	}

	/**
	 * The revision up to which the store can be compacted without affecting a synced
	 * watcher or a response that is being sent. Any thread.
	 */
	public long sentRevision() {
		return this.sentRevision;
	}

	private int tick() {
		long begin = Histogram.begin();
		int due = this.ticks.run(this.clock.nanoTime(), this.position, this.outbox, this.writer);
		if (due > 0) {
			this.metrics.progress().observe((Histogram.begin() - begin) / due, due);
		}
		return due;
	}

	@Override
	public long idleNanos() {
		long now = this.clock.nanoTime();
		return Math.min(this.ticks.idleNanos(now),
				Math.max(1, Math.min(this.denied.idleNanos(now), this.catchUp.idleNanos())));
	}

	@Override
	public void onClose() {
		for (WatchStream stream : List.copyOf(this.streams)) {
			end(stream);
		}
		// Set this after all known streams have ended, so that no stream ends twice.
		this.closed = true;
		for (WatchStream stream = this.signals.poll(); stream != null; stream = this.signals.poll()) {
			endUnowned(stream);
		}
		completeQueries();
		publishStats();
	}

	/** Handles signals from other threads. */
	private int takeSignals() {
		int taken = 0;
		for (WatchStream stream = this.signals.poll(); stream != null; stream = this.signals.poll()) {
			taken++;
			if (stream.isEnded()) {
				stream.discardRequests();
				continue;
			}
			this.streams.add(stream);
			stream.takeSignals();
			if (stream.isCloseSignalled()) {
				end(stream);
				continue;
			}
			this.requests.enqueue(stream);
			this.catchUp.enqueue(stream);
		}
		this.queue.setWatched(!this.streams.isEmpty());
		return taken;
	}

	/** Delivers new revisions up to a view; returns their number. */
	private int deliver(StoreView target) {
		if (this.group.isEmpty()) {
			skip(target);
		}
		int delivered = 0;
		while (this.position < target.revision() && delivered < REVISIONS_PER_TURN) {
			EventBatch batch = this.queue.peek();
			if (batch != null && batch.revision() <= this.position + 1) {
				this.queue.remove(batch);
				if (batch.revision() > this.position) {
					deliver(RevisionEvents.of(batch), target);
					delivered++;
				}
				continue;
			}
			long last = (batch != null) ? Math.min(batch.revision() - 1, target.revision()) : target.revision();
			if (!repair(last, target)) {
				return delivered + 1;
			}
			delivered++;
		}
		return delivered;
	}

	/**
	 * Skips revisions while there are no watchers. New watchers read the history from the
	 * store.
	 */
	private void skip(StoreView target) {
		this.position = Math.max(this.position, target.revision());
		for (EventBatch batch = this.queue.peek(); batch != null
				&& batch.revision() <= this.position; batch = this.queue.peek()) {
			this.queue.remove(batch);
		}
	}

	private void deliver(RevisionEvents revision, StoreView view) {
		this.delivery.deliver(revision, view);
		this.history.append(revision);
		this.position = revision.revision();
	}

	/**
	 * Delivers revisions that did not fit into the queue, by reading one chunk from the
	 * store. Returns {@code false} if the revisions were compacted during the read.
	 */
	private boolean repair(long last, StoreView view) {
		long from = this.position + 1;
		if (from < view.compactRevision()) {
			this.position = Math.min(view.compactRevision() - 1, last);
			fallBehindCompacted(view.compactRevision(), from);
			return true;
		}
		HistoryChunk chunk = this.stored.readAll(view, from, last);
		if (newest().compactRevision() > from) {
			this.stored.clear();
			return false;
		}
		List<WatchEvent> events = chunk.events();
		int first = 0;
		for (int i = 1; i <= events.size(); i++) {
			if (i == events.size() || events.get(i).revision() != events.get(first).revision()) {
				deliver(new RevisionEvents(events.get(first).revision(), List.copyOf(events.subList(first, i))), view);
				this.gapRevisions++;
				first = i;
			}
		}
		this.position = chunk.last();
		return true;
	}

	/**
	 * Called when revisions were compacted before they could be delivered. Marks all
	 * synced watchers that may have missed events as behind, so that {@link CatchUp}
	 * cancels them.
	 */
	private void fallBehindCompacted(long compactRevision, long from) {
		for (WatchStream stream : this.streams) {
			for (Watcher watcher : stream.watchers()) {
				if (watcher.isSynced() && watcher.liveFrom() < compactRevision) {
					fallBehind(watcher, Math.max(watcher.liveFrom(), from));
				}
			}
			this.catchUp.enqueue(stream);
		}
	}

	/** The last revision that was delivered to synced watchers. Loop thread. */
	long position() {
		return this.position;
	}

	/** The number of watchers that are behind. */
	int behind() {
		return this.behind;
	}

	/** The latest view, which may be ahead of the position. */
	StoreView newest() {
		return this.queue.newest();
	}

	/** Whether a stream may have another watcher. Loop thread. */
	boolean hasRoomFor(WatchStream stream, KeyRange range) {
		return stream.watchersBytes() + Watcher.heapBytes(range) <= this.maxWatchersBytes;
	}

	/** Adds a watcher after its {@code created} response was written. */
	void add(Watcher watcher) {
		WatchStream stream = watcher.stream();
		stream.add(watcher);
		this.group.add(watcher);
		SkippedRevisions skipped = newest().skipped();
		long start = skipped.firstToWatch(watcher.firstRevision());
		if (start > this.position) {
			watcher.becomeSynced(start);
		}
		else {
			fallBehind(watcher, start);
			this.catchUp.created(watcher);
		}
		if (watcher.wantsProgress()) {
			this.ticks.add(stream, this.clock.nanoTime());
		}
		if (watcher.awaitsLock()) {
			this.lockWaitersListener.accept(++this.lockWaiters);
		}
		if (skipped.isLost(start)) {
			this.catchUp.cancel(watcher, Math.max(skipped.ceiling(start), newest().compactRevision()), "");
		}
	}

	/** Removes a watcher, unless it has already ended. */
	void remove(Watcher watcher) {
		if (watcher.isEnded()) {
			return;
		}
		if (!watcher.isSynced()) {
			this.behind--;
		}
		watcher.end();
		this.group.remove(watcher);
		this.denied.remove(watcher);
		if (watcher.awaitsLock()) {
			this.lockWaitersListener.accept(--this.lockWaiters);
		}
	}

	/**
	 * Stops sending events to a watcher that has lost its permission. {@link CatchUp}
	 * cancels the watcher when its stream is ready. If the stream was opened before
	 * authentication was enabled, or with a password that has been replaced, the whole
	 * stream is closed, since a client can only present another token on a new stream.
	 */
	private void deny(Watcher watcher) {
		WatchStream stream = watcher.stream();
		if (stream.authorizer().needsLogin()) {
			stream.sink().loginRequired();
			stream.close();
			return;
		}
		watcher.deny();
		if (watcher.isSynced()) {
			fallBehind(watcher, this.position + 1);
		}
		this.catchUp.enqueue(stream);
	}

	/**
	 * Marks a watcher as behind. When its stream is ready, the watcher reads the history,
	 * starting at the given revision.
	 */
	void fallBehind(Watcher watcher, long revision) {
		watcher.fallBehind(revision);
		watcher.stream().behind().add(watcher);
		this.behind++;
	}

	/** Starts sending a new revision to a synced watcher in steps. */
	void beginLarge(Watcher watcher, long revision, StoreView view) {
		fallBehind(watcher, revision);
		sendInSteps(watcher, revision, view);
		this.catchUp.enqueue(watcher.stream());
	}

	/**
	 * Starts sending a revision in steps to a watcher that is behind. The watcher's
	 * cursor determines the revision.
	 */
	void sendInSteps(Watcher watcher, long headerRevision, StoreView view) {
		watcher.stream().setLarge(new LargeRevision(watcher, headerRevision, this, this.writer, view));
		this.inLarge.add(watcher.stream());
	}

	/** Marks a watcher as synced. */
	void synced(Watcher watcher) {
		watcher.becomeSynced(watcher.cursor());
		this.behind--;
	}

	private void end(WatchStream stream) {
		for (Watcher watcher : stream.watchers()) {
			remove(watcher);
		}
		this.ticks.remove(stream);
		stream.end();
		stream.sink().ended();
		// Remove the stream last, so that ending it is retried after a failure, such as
		// an OutOfMemoryError.
		this.streams.remove(stream);
	}

	private static void endUnowned(WatchStream stream) {
		if (!stream.isEnded()) {
			stream.end();
			stream.sink().ended();
		}
	}

	private void publishStats() {
		this.stats = new WatchStats(this.streams.size(), this.group.size(), this.behind, this.writer.eventCount(),
				this.gapRevisions, this.position);
	}

	/** The number of events whose previous values are kept for further watchers. */
	int previousValues() {
		return this.encoder.keeping();
	}

	/** Whether the loop holds no state for any stream or watcher. */
	boolean isEmpty() {
		return this.streams.isEmpty() && this.group.isEmpty() && this.ticks.isEmpty() && this.behind == 0;
	}

}
