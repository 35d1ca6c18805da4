package dev.kvserver.client.internal.read;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.call.Backoff;
import dev.kvserver.client.internal.call.CallFailures;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.call.RemoteWatch;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.PositionListener;
import dev.kvserver.client.internal.runtime.Recoverable;
import dev.kvserver.client.internal.runtime.Recoverable.Progress;
import dev.kvserver.client.internal.runtime.RevisionPartListener;
import dev.kvserver.client.internal.runtime.SystemTimer;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static java.util.Objects.requireNonNull;

/**
 * A watch that reconnects. It knows the next revision to deliver and continues there when
 * its stream ends, so no event is lost or repeated. Everything except {@link #close()}
 * runs on a serial executor, as does the listener. While the listener is busy, a limited
 * number of responses are buffered here, and the rest wait on the server.
 */
final class ResumingWatch implements StoreWatch, Recoverable {

	private static final Logger logger = LoggerFactory.getLogger(ResumingWatch.class);

	private static final int MAX_RESPONSES = 16;

	private static final long MAX_BYTES = 1 << 20;

	private final StoreReader reader;

	private final ClientScheduler scheduler;

	private final Backoff backoff;

	private final IdleProgress idle;

	private final KvWatchRequest request;

	private final UnusedValues unused;

	private final KvWatchListener listener;

	private final Consumer<ResumingWatch> onEnd;

	private final Executor serial;

	/** No task runs before {@link #open()} has sent the first request. */
	private final CompletableFuture<Void> requested = new CompletableFuture<>();

	private final CompletableFuture<Long> started = new CompletableFuture<>();

	/** Completes with {@code false} if {@link #awaitBegin} has waited in vain. */
	private final CompletableFuture<Boolean> begun = new CompletableFuture<>();

	private volatile boolean running = true;

	private volatile @Nullable WatchStream stream;

	/** The next revision to deliver; 0 if it is not known yet. */
	private long next;

	/** The part of revision {@link #next} that was delivered; {@code null} if none. */
	private @Nullable Partial partial;

	/**
	 * Whether the server had the revision before {@link #next}. If it does not have it
	 * any more, it has lost its data.
	 */
	private boolean revisionKnown;

	/** Whether the listener has all values, and so needs no history after a gap. */
	private final boolean followsValues;

	/** The current values that must be delivered first, if any. */
	private @Nullable InitialValues initial;

	/** The revision whose puts were delivered as values after a gap; 0 if none. */
	private long reloaded;

	/** Whether the listener continues from a position, and has not got there yet. */
	private boolean seeking;

	/**
	 * Used to find missed deletions; {@code null} if they are not needed.
	 */
	private final @Nullable DeliveredKeys keys;

	ResumingWatch(StoreReader reader, ClientScheduler scheduler, KvWatchRequest request, UnusedValues unused,
			KvWatchListener listener, boolean copied, Consumer<ResumingWatch> onEnd) {
		this.reader = reader;
		this.scheduler = scheduler;
		this.backoff = scheduler.newBackoff();
		this.idle = new IdleProgress(scheduler.timer());
		this.serial = scheduler.listeners().sequentialAfter(this.requested);
		// Copy the request without its known values, so that they can be garbage
		// collected.
		this.request = request.fromRevision(request.startRevision());
		this.unused = unused;
		this.listener = listener;
		this.onEnd = onEnd;
		this.next = request.startRevision();
		List<KvEntry> known = request.knownValues();
		this.revisionKnown = known != null;
		this.followsValues = request.includesInitialValues() || known != null;
		this.keys = (this.followsValues && request.includesDeletes()) ? new DeliveredKeys(copied) : null;
		if (this.keys != null && known != null) {
			this.keys.add(known.stream().map(DeliveredKeys::initial).toList());
		}
		this.initial = request.includesInitialValues() ? currentValues() : null;
	}

	/** See {@link StoreWatcher#resume}. Must be called before {@link #open()}. */
	void seek(long position) {
		this.seeking = true;
		this.next = position;
		if (this.initial != null) {
			// A read at revision 0 would return the current values.
			this.initial = (position > 1) ? this.initial.at(position - 1) : null;
			this.next = 0;
		}
	}

	private InitialValues currentValues() {
		return new InitialValues(this.reader, this.request, this.unused, this.keys,
				this.listener.acceptsPartialRevisions());
	}

	/**
	 * Opens the watch. The request is sent by the calling thread, before any later write
	 * of that thread.
	 */
	void open() {
		SystemTimer.runLogged(this::begin);
		this.requested.complete(null);
	}

	@Override
	public CompletableFuture<Long> started() {
		return this.started.copy();
	}

	@Override
	public void awaitBegin(Duration timeout) {
		if (this.request.startRevision() == 0) {
			long nanos = TimeUnit.NANOSECONDS.convert(timeout);
			Futures.await(this.begun.completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS).copy());
		}
	}

	/** Whether a watch without a next revision may have missed changes. */
	private boolean isLate() {
		return this.seeking || !this.begun.getNow(true);
	}

	@Override
	public boolean isRunning() {
		return this.running;
	}

	@Override
	public void close() {
		end(new CancellationException("The watch was closed"));
	}

	@Override
	public Progress recover() {
		WatchStream open = this.stream;
		if (!this.running) {
			return Progress.DONE;
		}
		if (open == null) {
			return Progress.PENDING;
		}
		return (open.connected && !open.comparing && open.waitingResponses.get() == 0) ? Progress.DONE : Progress.BUSY;
	}

	private void end(RuntimeException cause) {
		this.running = false;
		WatchStream open = this.stream;
		if (open != null) {
			open.close();
		}
		this.idle.stop();
		this.begun.complete(true);
		this.started.completeExceptionally(cause);
		this.onEnd.accept(this);
	}

	private void begin() {
		if (!this.running) {
			return;
		}
		if (this.initial != null) {
			load(this.initial);
		}
		else {
			subscribe();
		}
	}

	private void subscribe() {
		if (!this.running) {
			return;
		}
		WatchStream opened = new WatchStream();
		this.stream = opened;
		try {
			opened.watch = this.reader.stream(WatchTranslation.create(this.request, this.unused, this.next), opened);
		}
		catch (RuntimeException ex) {
			// Handle the failure later, so that the listener is not called on the thread
			// that opens the watch.
			this.serial.execute(() -> interrupted(ex));
			return;
		}
		if (!this.running) {
			// Closed by another thread while the stream was opened.
			opened.close();
		}
	}

	private void load(InitialValues values) {
		Futures.onDone(values.nextPage(), (page, failure) -> this.serial.execute(() -> {
			if (page != null) {
				withinLimit(() -> loaded(values, page));
			}
			else if (failure != null && this.seeking && PagedRead.isRevisionLost(failure)) {
				// Newer values would hide the gap, which the new stream reports instead.
				this.initial = null;
				begin();
			}
			else if (failure != null && values.recover(Futures.unwrap(failure))) {
				begin();
			}
			else if (failure != null) {
				interrupted(Futures.unwrap(failure));
			}
		}));
	}

	private void loaded(InitialValues values, List<KvEntry> page) {
		this.begun.complete(true);
		deliver(values.take(page),
				(this.listener instanceof PositionListener tracking) ? tracking::onValues : this.listener::onEvents);
		if (values.isDone()) {
			this.initial = null;
			this.seeking = false;
			this.revisionKnown = true;
			if (this.followsValues) {
				this.next = values.revision() + 1;
			}
			else if (values.revision() != this.reloaded) {
				// More history was lost during the read, and with it more deletions.
				this.reloaded = 0;
				reportGap(values.revision() + 1);
			}
			reportPosition();
		}
		begin();
	}

	private void reportPosition() {
		if (this.running && this.initial == null && this.listener instanceof PositionListener tracking) {
			tracking.onPosition(this.next);
		}
	}

	private void withinLimit(Runnable step) {
		try {
			step.run();
		}
		catch (HeapLimit.Exceeded ex) {
			interrupted(ex);
		}
	}

	private void take(WatchResponse response, WatchStream from) {
		long revision = response.getHeader().getRevision();
		if (response.getCreated() && !response.getCanceled()) {
			if (from.watch instanceof RemoteWatch remote) {
				this.idle.begin(revision, () -> from.requestProgress(remote));
			}
			created(revision);
		}
		else if (response.getCanceled()) {
			if (this.next == 0 && revision > 0 && !isLate()) {
				// Resume here, or writes made before the retry would be missed.
				this.next = revision + 1;
				this.revisionKnown = true;
			}
			cancelled(response);
		}
		else if (WatchTranslation.answersProgressRequest(response)) {
			this.idle.answered(revision);
		}
		else if (response.getEventsCount() == 0) {
			advance(revision + 1);
			reportPosition();
		}
		else {
			this.idle.reset();
			response.getEventsList().forEach((event) -> collect(WatchTranslation.event(event), from));
			deliverPending(from, response.getFragment());
			from.pending.checkSize();
		}
	}

	private void advance(long revision) {
		this.revisionKnown = true;
		if (revision > this.next) {
			this.next = revision;
			this.partial = null;
		}
	}

	/** The minimum revision of a server with the same history. */
	private long lastSeen() {
		return (this.partial != null) ? this.next : this.next - 1;
	}

	private void created(long revision) {
		this.backoff.reset();
		if (this.next == 0 && isLate()) {
			compacted(revision, revision + 1);
			return;
		}
		if (this.next == 0) {
			this.next = revision + 1;
		}
		if (this.revisionKnown && revision < lastSeen()) {
			checkRevision();
		}
		else if (revision >= this.next - 1) {
			// From now on, a server with a lower revision has lost its data.
			this.revisionKnown = true;
		}
		DeliveredKeys.Check check = check();
		if (check != null) {
			compare(check);
		}
		else {
			this.started.complete(this.next - 1);
		}
	}

	/**
	 * A server that has lost its data may have reached the same revision again, so its
	 * keys at that revision are compared with the delivered ones. Events are held back
	 * during the comparison. It only runs after the watch is opened, since gRPC can wait
	 * for another server and open the watch there. If the server does not have the
	 * revision, {@link #checkRevision} detects that.
	 */
	private void compare(DeliveredKeys.Check check) {
		WatchStream checked = requireNonNull(this.stream);
		long revision = this.next - 1;
		Futures.onDone(this.reader.readAsync(check.request()), (response, failure) -> this.serial.execute(() -> {
			if (this.stream != checked) {
				return;
			}
			if (failure != null && !PagedRead.isRevisionLost(failure)) {
				interrupted(Futures.unwrap(failure));
			}
			else if (response != null && !check.matches(response)) {
				logger.warn("The server does not have the keys that a watch received up to revision {}: "
						+ "it has lost its data or was restored", revision);
				compacted(response.getHeader().getRevision(), response.getHeader().getRevision() + 1);
			}
			else {
				checked.compared();
				this.started.complete(revision);
			}
		}));
	}

	/**
	 * The server has a lower revision than the one that was delivered last. It may be a
	 * follower that is behind. But if a linearizable read returns a lower revision, too,
	 * the data is lost, and the watch would miss all changes until the server reaches the
	 * old revision.
	 */
	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	private void checkRevision() {
		WatchStream checked = this.stream;
		RangeRequest current = RangeRequest.newBuilder().setKey(this.request.key()).setCountOnly(true).build();
		this.reader.rangeAsync(current).whenComplete((response, failure) -> this.serial.execute(() -> {
			if (this.stream != checked) {
				return;
			}
			if (failure != null) {
				interrupted(Futures.unwrap(failure));
			}
			else if (response.getHeader().getRevision() < lastSeen()) {
				long revision = response.getHeader().getRevision();
				logger.warn("A watch has received revision {}, but the server is at {}: it has lost its data, "
						+ "or is a different server", lastSeen(), revision);
				compacted(revision, revision + 1);
			}
		}));
	}

	/** Describes the keys before revision {@link #next}, if they are remembered. */
	private DeliveredKeys.@Nullable Check check() {
		if (this.partial != null) {
			return this.partial.check();
		}
		return (this.keys != null) ? this.keys.check(this.request, this.next - 1) : null;
	}

	/** Skips events that were already delivered. All streams have the same order. */
	private void collect(KvEvent event, WatchStream from) {
		if (this.partial != null && event.revision() == this.next && from.repeated > 0) {
			from.repeated--;
		}
		else if (event.revision() >= this.next && (event.revision() != this.reloaded || event.isDelete())) {
			from.repeated = 0;
			from.pending.add((this.keys != null) ? this.keys.withSharedKey(event) : event);
		}
	}

	/**
	 * Delivers the pending events. The last revision of a fragment may continue in the
	 * next fragment. Its events are held back until the revision is complete, unless they
	 * fill the whole fragment and the listener accepts partial revisions.
	 */
	private void deliverPending(WatchStream from, boolean fragment) {
		PendingEvents pending = from.pending;
		if (pending.isEmpty()) {
			return;
		}
		long last = pending.lastRevision();
		List<KvEvent> events = pending.takeBefore(fragment ? last : last + 1);
		boolean part = events.isEmpty() && this.listener.acceptsPartialRevisions();
		if (!events.isEmpty()) {
			advance(fragment ? last : last + 1);
		}
		else if (part) {
			events = pending.takeBefore(last + 1);
			advance(last);
			this.partial = new Partial(deliveredOfNext() + events.size(), check());
		}
		deliver(events, (part && this.listener instanceof RevisionPartListener parts) ? parts::onPart
				: this.listener::onEvents);
	}

	private int deliveredOfNext() {
		return (this.partial != null) ? this.partial.events() : 0;
	}

	private void deliver(List<KvEvent> events, Consumer<List<KvEvent>> receiver) {
		if (!this.running || events.isEmpty()) {
			return;
		}
		if (this.keys != null) {
			this.keys.add(events);
			this.keys.checkSize();
		}
		try {
			receiver.accept(events);
		}
		catch (Throwable ex) {
			logger.error("A watch listener has failed; the watch continues", ex);
		}
	}

	private void cancelled(WatchResponse response) {
		long compactRevision = response.getCompactRevision();
		if (compactRevision > this.next && this.partial == null && this.idle.hadNoEventsBefore(compactRevision)) {
			closeStream();
			// This stream was behind, so its own answer may have overtaken events.
			this.idle.reset();
			advance(compactRevision);
			subscribe();
		}
		else if (compactRevision > 0) {
			compacted(compactRevision, compactRevision);
		}
		else {
			interrupted(CallFailures.ofCancelReason(response.getCancelReason()));
		}
	}

	/**
	 * Continues after a gap. Any key may differ from what the listener has seen, since a
	 * restore can set it back to an old revision.
	 * @param readable the revision at which the keys are read
	 * @param compactRevision the first revision that can be watched
	 */
	private void compacted(long readable, long compactRevision) {
		closeStream();
		if (!this.running) {
			return;
		}
		this.idle.reset();
		this.partial = null;
		this.reloaded = 0;
		this.seeking = false;
		reportGap(compactRevision);
		if (this.followsValues) {
			this.initial = currentValues();
		}
		else if (this.next == compactRevision) {
			logger.warn("The watch of {} may have missed changes before revision {}. It gets all existing keys, "
					+ "but no earlier deletions", Text.quote(this.request.key()), compactRevision);
			if (this.request.types().contains(KvEvent.Type.PUT)) {
				this.reloaded = readable;
				this.initial = new InitialValues(this.reader, this.request, this.unused, null, true).at(readable);
			}
		}
		reportPosition();
		begin();
	}

	private void reportGap(long compactRevision) {
		this.next = compactRevision;
		try {
			if (this.running) {
				this.next = Math.max(compactRevision, this.listener.onCompacted(compactRevision));
			}
		}
		catch (Throwable ex) {
			logger.error("A watch listener has failed; the watch continues", ex);
		}
	}

	private void interrupted(RuntimeException cause) {
		closeStream();
		if (!this.running) {
			return;
		}
		if (!CallFailures.isTransient(cause)) {
			fail(cause);
			return;
		}
		if (this.backoff.isFirstAttempt()) {
			logger.info("A watch was interrupted and is resumed: {}", cause.toString());
		}
		this.scheduler.timer().schedule(() -> this.serial.execute(this::begin), this.backoff.next());
	}

	private void closeStream() {
		WatchStream open = this.stream;
		this.stream = null;
		this.idle.stop();
		if (open != null) {
			open.close();
		}
	}

	private void fail(RuntimeException cause) {
		if (cause instanceof HeapLimit.Exceeded) {
			logger.error("The watch of {} has ended. {}", Text.quote(this.request.key()), cause.getMessage());
		}
		this.initial = null;
		end(cause);
		this.listener.onFailed(cause);
	}

	/**
	 * The delivered part of a revision.
	 *
	 * @param events the number of its events
	 * @param check describes the keys before the revision, if they are remembered
	 */
	private record Partial(int events, DeliveredKeys.@Nullable Check check) {
	}

	/** A stream. Responses of earlier streams are ignored. */
	private final class WatchStream implements KvStore.WatchListener {

		private final AtomicInteger waitingResponses = new AtomicInteger();

		private final AtomicLong waitingBytes = new AtomicLong();

		private final PendingEvents pending = new PendingEvents();

		/**
		 * The number of events that this stream will repeat, and that must be skipped
		 * because earlier streams have delivered them.
		 */
		private int repeated = deliveredOfNext();

		private volatile boolean paused;

		private volatile boolean connected;

		/** Whether events wait for {@link #compare}. */
		private volatile boolean comparing;

		private volatile KvStore.@Nullable Watch watch;

		@Override
		public void onResponse(WatchResponse response) {
			if (response.getCreated()) {
				this.comparing = ResumingWatch.this.keys != null;
				this.connected = !response.getCanceled();
				if (this.connected) {
					ResumingWatch.this.begun.complete(true);
				}
			}
			int size = response.getSerializedSize();
			this.waitingResponses.incrementAndGet();
			this.waitingBytes.addAndGet(size);
			ResumingWatch.this.serial.execute(() -> {
				if (ResumingWatch.this.stream == this) {
					withinLimit(() -> take(response, this));
				}
				processed(size);
			});
		}

		@Override
		public void onEnded(RuntimeException cause) {
			this.connected = false;
			ResumingWatch.this.serial.execute(() -> {
				if (ResumingWatch.this.stream == this) {
					interrupted(cause);
				}
			});
		}

		@Override
		public boolean isReady() {
			if (hasFreeSpace()) {
				return true;
			}
			// Checked again, since a thread that frees space in between does not see the
			// flag.
			this.paused = true;
			return hasFreeSpace();
		}

		private boolean hasFreeSpace() {
			return !this.comparing && this.waitingResponses.get() < MAX_RESPONSES
					&& this.waitingBytes.get() < MAX_BYTES;
		}

		private void processed(int size) {
			this.waitingResponses.decrementAndGet();
			this.waitingBytes.addAndGet(-size);
			resume();
		}

		private void compared() {
			this.comparing = false;
			resume();
		}

		private void resume() {
			KvStore.Watch open = this.watch;
			if (this.paused && open != null && hasFreeSpace()) {
				this.paused = false;
				open.ready();
			}
		}

		/** A watch whose listener is behind is not idle, so it only asks later. */
		private void requestProgress(RemoteWatch remote) {
			if (this.waitingResponses.get() == 0) {
				remote.requestProgress();
			}
		}

		private void close() {
			KvStore.Watch open = this.watch;
			if (open != null) {
				open.close();
			}
		}

	}

}
