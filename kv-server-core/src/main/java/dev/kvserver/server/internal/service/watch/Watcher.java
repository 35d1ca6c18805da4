package dev.kvserver.server.internal.service.watch;

import java.util.Arrays;

import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest.FilterType;
import dev.kvserver.proto.extensionpb.UnusedValues;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.support.memory.MemoryAccount;

/**
 * A watcher: what it requested, and how far it has progressed. Loop thread.
 * <p>
 * A synced watcher gets each new event in its range, starting at {@link #liveFrom}. A
 * watcher that is behind gets no new events, since its {@code liveFrom} is
 * {@code Long.MAX_VALUE}. Instead, it reads the history from its cursor until it has
 * caught up.
 */
final class Watcher {

	private static final long NEVER = Long.MAX_VALUE;

	/** The size of this object, its range, and its entries in collections. */
	private static final long OBJECT_BYTES = 300;

	private final WatchStream stream;

	private final long id;

	private final KeyRange range;

	private final long startRevision;

	private final long firstRevision;

	private final boolean noPuts;

	private final boolean noDeletes;

	private final boolean previous;

	private final UnusedValues unused;

	private final boolean fragment;

	private final boolean progress;

	private final boolean awaitsLock;

	/** The first revision to deliver live; {@code NEVER} while the watcher is behind. */
	private long liveFrom;

	/** The next revision to deliver; undefined while synced. */
	private long cursor;

	/** Cancelled by the client or by the server. */
	private boolean ended;

	/**
	 * Whether the watcher has lost its permission. If so, it stays behind until it is
	 * cancelled.
	 */
	private boolean denied;

	/**
	 * Whether the watcher has no start revision and has not yet caught up with the
	 * changes made since its create request.
	 */
	private boolean beginning;

	/** Nothing was sent since the last progress notification was due. */
	private boolean idle = true;

	/** Whether the last scan has found too few events, so the index is used next. */
	private boolean sparse;

	/** The number of changed keys that the index has last found for this watcher. */
	private int changedKeys;

	/** The index among the watchers of its range. */
	private int place;

	/**
	 * Creates a watcher.
	 * @param revision the revision of the store when the request was received
	 */
	Watcher(WatchStream stream, long id, KeyRange range, WatchCreateRequest request, long revision) {
		this.stream = stream;
		this.id = id;
		this.range = range;
		this.startRevision = request.getStartRevision();
		this.beginning = this.startRevision == 0;
		this.firstRevision = this.beginning ? revision + 1 : this.startRevision;
		this.noPuts = request.getFiltersList().contains(FilterType.NOPUT);
		this.noDeletes = request.getFiltersList().contains(FilterType.NODELETE);
		this.previous = request.getPrevKv();
		this.unused = (request.getUnusedValues() != UnusedValues.UNRECOGNIZED) ? request.getUnusedValues()
				: UnusedValues.NONE;
		this.fragment = request.getFragment();
		this.progress = request.getProgressNotify();
		this.awaitsLock = request.getAwaitsLock();
	}

	/** The approximate memory use of a watcher of this range. */
	static long heapBytes(KeyRange range) {
		byte[] end = range.isSingle() ? null : range.end();
		return OBJECT_BYTES + MemoryAccount.arrayBytes(range.start().length)
				+ ((end != null) ? MemoryAccount.arrayBytes(end.length) : 0);
	}

	WatchStream stream() {
		return this.stream;
	}

	long id() {
		return this.id;
	}

	KeyRange range() {
		return this.range;
	}

	/** The requested start revision; 0 for none. */
	long startRevision() {
		return this.startRevision;
	}

	/** The first revision to deliver. */
	long firstRevision() {
		return this.firstRevision;
	}

	/** Whether this watcher has no start revision and has not caught up yet. */
	boolean isInitialCatchUp() {
		return this.beginning;
	}

	boolean wantsPrevious() {
		return this.previous;
	}

	/** Whether this watcher receives the previous value with the event. */
	boolean wantsPrevious(WatchEvent event) {
		return this.previous && (this.unused == UnusedValues.NONE || event.isDelete());
	}

	/** Whether the event is a put that this watcher receives without the new value. */
	boolean omitsValue(WatchEvent event) {
		return !event.isDelete() && (this.unused == UnusedValues.ALL
				|| (this.unused == UnusedValues.AFTER_FIRST_KEY && !Arrays.equals(event.key(), this.range.start())));
	}

	boolean wantsFragments() {
		return this.fragment;
	}

	boolean wantsProgress() {
		return this.progress;
	}

	boolean awaitsLock() {
		return this.awaitsLock;
	}

	/** Whether this watcher's filters accept an event in its range. */
	boolean accepts(WatchEvent event) {
		return event.isDelete() ? !this.noDeletes : !this.noPuts;
	}

	/** Whether a new event in this watcher's range is delivered to it live. */
	boolean takesLive(WatchEvent event) {
		return event.revision() >= this.liveFrom && accepts(event);
	}

	boolean isSynced() {
		return this.liveFrom != NEVER;
	}

	/** The next revision to deliver. Only valid while the watcher is behind. */
	long cursor() {
		return this.cursor;
	}

	void advance(long nextRevision) {
		this.cursor = Math.max(this.cursor, nextRevision);
	}

	void fallBehind(long nextRevision) {
		this.cursor = nextRevision;
		this.liveFrom = NEVER;
		this.sparse = false;
		this.changedKeys = 0;
	}

	boolean isSparse() {
		return this.sparse;
	}

	void setSparse(boolean sparse) {
		this.sparse = sparse;
	}

	int changedKeys() {
		return this.changedKeys;
	}

	void setChangedKeys(int keys) {
		this.changedKeys = keys;
	}

	void becomeSynced(long fromRevision) {
		this.beginning = false;
		this.liveFrom = fromRevision;
	}

	/** The first revision to deliver live. Only valid while the watcher is synced. */
	long liveFrom() {
		return this.liveFrom;
	}

	boolean isDenied() {
		return this.denied;
	}

	void deny() {
		this.denied = true;
	}

	boolean isEnded() {
		return this.ended;
	}

	void end() {
		this.ended = true;
		this.beginning = false;
		this.liveFrom = NEVER;
	}

	void noteSent() {
		this.idle = false;
	}

	/** Whether nothing was sent since this method was last called. */
	boolean takeIdle() {
		boolean wasIdle = this.idle;
		this.idle = true;
		return wasIdle;
	}

	int place() {
		return this.place;
	}

	void setPlace(int place) {
		this.place = place;
	}

}
