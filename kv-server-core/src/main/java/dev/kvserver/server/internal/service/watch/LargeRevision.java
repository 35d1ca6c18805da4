package dev.kvserver.server.internal.service.watch;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.view.KeyChanges;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

/**
 * Sends a watcher a revision whose events are too large to be in memory at once. The
 * events are read from the store in steps, and only when the stream is ready, so a slow
 * client takes little memory. Nothing else is sent on the stream until the revision is
 * complete. Loop thread.
 * <p>
 * Fragments are only sent to a watcher that has asked for them. Other clients resume
 * after the revision of their last event, so they would miss the rest of that revision if
 * the connection broke. These clients get a single response in {@link ResponsePart
 * parts}. A gRPC message begins with its size, so the events are read twice: first to
 * measure them, and then to send them.
 */
final class LargeRevision {

	private final Watcher watcher;

	private final long headerRevision;

	private final WatchLoop loop;

	private final ResponseWriter writer;

	/**
	 * The oldest revision that has to be read. This is the revision being sent, or the
	 * revision before it if previous values are needed.
	 */
	private final long oldestRevision;

	/** The part of the revision that has the watcher's events. */
	private final KeyChanges.Span span;

	/** The position of the first change that the next step reads. */
	private Revision next;

	/** Whether the revision has events that the latest step did not read. */
	private boolean more;

	/** The encoded size of the events that the latest step has read. */
	private long stepBytes;

	/** The encoded header and watch ID; empty until the events have been measured. */
	private byte[] head = {};

	private long responseBytes;

	private int sentBytes;

	/** Begins at the cursor of a watcher that is behind. */
	LargeRevision(Watcher watcher, long headerRevision, WatchLoop loop, ResponseWriter writer, StoreView view) {
		this.watcher = watcher;
		this.headerRevision = headerRevision;
		this.loop = loop;
		this.writer = writer;
		long revision = watcher.cursor();
		this.span = KeyChanges.span(view, watcher.range(), revision);
		this.next = this.span.first();
		this.oldestRevision = (watcher.wantsPrevious() && revision > view.compactRevision()) ? revision - 1 : revision;
	}

	Watcher watcher() {
		return this.watcher;
	}

	/** Takes the next step. Blocks on the disk. */
	Outcome step(StoreView view) {
		if (this.watcher.wantsFragments()) {
			return sendFragment(view);
		}
		PartSink sink = this.watcher.stream().sink().parts();
		if (sink == null || this.responseBytes > ResponseWriter.MAX_MESSAGE_BYTES) {
			return Outcome.TOO_LARGE;
		}
		return (this.head.length == 0) ? measure(view) : sendPart(sink, view);
	}

	private Outcome sendFragment(StoreView view) {
		long maxBytes = this.writer.maxFragmentBytes(this.watcher, this.headerRevision);
		List<WatchEvent> events = read(view, maxBytes, maxBytes);
		if (events.isEmpty()) {
			return Outcome.COMPACTED;
		}
		this.writer.fragment(this.watcher, events, this.more, this.headerRevision, view);
		return this.more ? Outcome.INCOMPLETE : Outcome.SENT;
	}

	private Outcome measure(StoreView view) {
		if (read(view, this.writer.partBytes(), Long.MAX_VALUE).isEmpty()) {
			return Outcome.COMPACTED;
		}
		this.responseBytes += this.stepBytes;
		if (!this.more) {
			this.head = this.writer.head(this.watcher, this.headerRevision);
			this.responseBytes += this.head.length;
			this.next = this.span.first();
		}
		return Outcome.INCOMPLETE;
	}

	private Outcome sendPart(PartSink sink, StoreView view) {
		List<WatchEvent> events = read(view, this.writer.partBytes(), Long.MAX_VALUE);
		int headBytes = (this.sentBytes == 0) ? this.head.length : 0;
		int size = headBytes + (int) this.stepBytes;
		if (events.isEmpty() || (!this.more && (long) this.sentBytes + size != this.responseBytes)) {
			return (this.sentBytes == 0) ? Outcome.COMPACTED : abort(sink);
		}
		ResponsePart part = new ResponsePart(Arrays.copyOf(this.head, size), this.sentBytes, (int) this.responseBytes);
		this.writer.fill(part, headBytes, this.watcher, events, view);
		sink.send(part);
		this.sentBytes += size;
		return this.more ? Outcome.INCOMPLETE : Outcome.SENT;
	}

	/**
	 * Aborts the stream, since nothing can follow an incomplete message, not even a
	 * cancellation.
	 */
	private Outcome abort(PartSink sink) {
		this.watcher.stream().setBlocked(true);
		sink.abort();
		return Outcome.INCOMPLETE;
	}

	/**
	 * Reads the events of the next step.
	 * @param enoughBytes the size after which no further event is read
	 * @param maxBytes the maximum total size; it is only exceeded if the first event
	 * alone is larger
	 * @return the events; empty if a compaction may have removed events or their previous
	 * values
	 */
	private List<WatchEvent> read(StoreView view, long enoughBytes, long maxBytes) {
		List<WatchEvent> events = new ArrayList<>();
		this.more = false;
		this.stepBytes = 0;
		view.history(this.next, this.next.main(), (at, delete, stored) -> {
			WatchEvent event = WatchEvent.stored(at.main(), at.keyOf(stored), delete ? null : stored);
			if (this.watcher.range().contains(event.key()) && this.watcher.accepts(event)) {
				this.next = at;
				this.more = !events.isEmpty()
						&& (this.stepBytes >= enoughBytes || this.stepBytes + size(event, view) > maxBytes);
				if (!this.more) {
					this.stepBytes += size(event, view);
					events.add(event);
				}
			}
			return !this.more && at.sub() < this.span.lastSub();
		});
		return (this.loop.newest().compactRevision() > this.oldestRevision) ? List.of() : events;
	}

	private int size(WatchEvent event, StoreView view) {
		return event.encoded(this.watcher, view).length;
	}

	/** The result of a step. */
	enum Outcome {

		/** The revision has not been sent completely. */
		INCOMPLETE,

		/** All events were sent. */
		SENT,

		/** A compaction has removed events or their previous values. */
		COMPACTED,

		/** The transport cannot send the revision as one response. */
		TOO_LARGE

	}

}
