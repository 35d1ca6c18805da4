package dev.kvserver.server.internal.service.watch;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * The watch requests and responses of one client, for any number of watchers. The public
 * methods may be called on any thread and never block. They only signal the loop, which
 * owns the remaining state.
 */
public final class WatchStream {

	private static final int REQUEST_BYTES = 256;

	private final long number;

	private final WatchSink sink;

	private final WatchAuthorizer authorizer;

	private final Consumer<WatchStream> signal;

	private final LongSupplier revision;

	/** Bounded by the sink, which stops reading while too many requests are pending. */
	private final Queue<Received> inbox = new ConcurrentLinkedQueue<>();

	private final AtomicBoolean signalled = new AtomicBoolean();

	private volatile boolean readySignal;

	private volatile boolean closeSignal;

	/** Only changed by the thread of the loop. */
	private final Map<Long, Watcher> watchers = new ConcurrentHashMap<>();

	/* Only used by the thread of the loop. */

	private final Deque<Received> requests = new ArrayDeque<>();

	private final Deque<Watcher> behind = new ArrayDeque<>();

	private long nextId;

	private long watchersBytes;

	private boolean blocked;

	private boolean ended;

	private @Nullable ResponseBatch batch;

	private @Nullable LargeRevision large;

	private long progressInterval;

	private long progressDeadline;

	WatchStream(long number, WatchSink sink, WatchAuthorizer authorizer, Consumer<WatchStream> signal,
			LongSupplier revision) {
		this.number = number;
		this.sink = sink;
		this.authorizer = authorizer;
		this.signal = signal;
		this.revision = revision;

	}

	/**
	 * Adds a request. Requests are handled in order when the sink is ready. A watch
	 * without a start revision begins after the revision that is current when this method
	 * is called. The watch therefore includes everything that the client writes after its
	 * request.
	 */
	public void request(WatchRequest request) {
		this.sink.keep(heapBytes(request));
		this.inbox.add(new Received(request, this.revision.getAsLong()));
		signal();
	}

	/** The memory of a request that waits for the loop. */
	public static long heapBytes(WatchRequest request) {
		return REQUEST_BYTES + request.getSerializedSize()
				+ (long) Long.BYTES * request.getCreateRequest().getFiltersCount();
	}

	/** Removes the next request. */
	Received takeRequest() {
		Received next = this.requests.remove();
		this.sink.keep(-heapBytes(next.request));
		return next;
	}

	/** Signals that the sink is ready again. */
	public void ready() {
		this.readySignal = true;
		signal();
	}

	/**
	 * Signals that the client has left, which ends all watchers of the stream. May be
	 * called more than once.
	 */
	public void close() {
		this.closeSignal = true;
		signal();
	}

	/** Returns the ranges of the open watchers. It can miss the latest changes. */
	public Stream<KeyRange> ranges() {
		return this.watchers.values().stream().filter((watcher) -> !watcher.isEnded()).map(Watcher::range);
	}

	void signal() {
		if (this.signalled.compareAndSet(false, true)) {
			this.signal.accept(this);
		}
	}

	/**
	 * Processes signals from other threads. Resets the flag first, so that later signals
	 * are not lost.
	 */
	void takeSignals() {
		this.signalled.set(false);
		if (this.readySignal) {
			this.readySignal = false;
			this.blocked = false;
		}
		for (Received request = this.inbox.poll(); request != null; request = this.inbox.poll()) {
			this.requests.add(request);
		}
	}

	boolean isCloseSignalled() {
		return this.closeSignal;
	}

	/** The number of the stream, unique within its loop. */
	long number() {
		return this.number;
	}

	WatchSink sink() {
		return this.sink;
	}

	WatchAuthorizer authorizer() {
		return this.authorizer;
	}

	Deque<Received> requests() {
		return this.requests;
	}

	/**
	 * Returns the next unused watch ID. The search starts after the last ID that was
	 * assigned automatically.
	 */
	long newId() {
		while (this.watchers.containsKey(this.nextId)) {
			this.nextId++;
		}
		long id = this.nextId;
		this.nextId++;
		return id;
	}

	@Nullable Watcher watcher(long id) {
		return this.watchers.get(id);
	}

	void add(Watcher watcher) {
		this.watchers.put(watcher.id(), watcher);
		count(Watcher.heapBytes(watcher.range()));
	}

	@Nullable Watcher remove(long id) {
		Watcher removed = this.watchers.remove(id);
		if (removed != null) {
			count(-Watcher.heapBytes(removed.range()));
		}
		return removed;
	}

	private void count(long bytes) {
		this.watchersBytes += bytes;
		this.sink.keep(bytes);
	}

	/** The memory of the watchers, including those that the server has cancelled. */
	long watchersBytes() {
		return this.watchersBytes;
	}

	Collection<Watcher> watchers() {
		return this.watchers.values();
	}

	/** The watchers that are behind, and possibly some that have ended. */
	Deque<Watcher> behind() {
		return this.behind;
	}

	boolean isBlocked() {
		return this.blocked;
	}

	void setBlocked(boolean blocked) {
		this.blocked = blocked;
	}

	boolean isEnded() {
		return this.ended;
	}

	void end() {
		this.ended = true;
		this.watchers.clear();
		count(-this.watchersBytes);
		this.behind.clear();
		discardRequests();
		this.batch = null;
		this.large = null;
	}

	/** Discards the requests of a stream that has ended. */
	void discardRequests() {
		takeSignals();
		while (!this.requests.isEmpty()) {
			takeRequest();
		}
	}

	/** The revision that is being sent in steps. */
	@Nullable LargeRevision large() {
		return this.large;
	}

	void setLarge(@Nullable LargeRevision large) {
		this.large = large;
	}

	@Nullable ResponseBatch batch() {
		return this.batch;
	}

	void setBatch(@Nullable ResponseBatch batch) {
		this.batch = batch;
	}

	/** The interval of progress notifications in nanoseconds, 0 if there are none. */
	long progressInterval() {
		return this.progressInterval;
	}

	long progressDeadline() {
		return this.progressDeadline;
	}

	void setProgress(long intervalNanos, long deadlineNanos) {
		this.progressInterval = intervalNanos;
		this.progressDeadline = deadlineNanos;
	}

	/**
	 * A request, and the revision of the store when it was received.
	 *
	 * @param request the request
	 * @param revision the revision that readers saw at that time
	 */
	record Received(WatchRequest request, long revision) {
	}

}
