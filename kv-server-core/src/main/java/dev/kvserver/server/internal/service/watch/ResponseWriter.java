package dev.kvserver.server.internal.service.watch;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

import com.google.protobuf.CodedOutputStream;

import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.WatchMetrics;

/**
 * Encodes {@code WatchResponse}s like protobuf, but without creating message objects.
 * Responses to many watchers of the same key only differ in their watch ID. So the header
 * and the events are encoded once and then copied. Loop thread.
 *
 * <pre>
 *   0a .. header   10 .. watch id   38 01 fragment   5a .. event   5a .. event
 * </pre>
 */
final class ResponseWriter {

	private static final int FRAGMENT_BYTES = 2;

	/** Larger responses are never sent, since clients cannot receive them. */
	static final int MAX_MESSAGE_BYTES = 1 << 30;

	private final Supplier<ResponseHeader> prototype;

	private final WatchOptions options;

	private final EventEncoder encoder;

	private final Outbox outbox;

	private final WatchMetrics metrics;

	/** The encoded header field for {@link #headerRevision}. */
	private byte[] header = {};

	private long headerRevision = -1;

	private ResponseHeader headerPrototype = ResponseHeader.getDefaultInstance();

	private long events;

	ResponseWriter(Supplier<ResponseHeader> prototype, WatchOptions options, EventEncoder encoder, Outbox outbox,
			WatchMetrics metrics) {
		this.metrics = metrics;
		this.prototype = prototype;
		this.options = options;
		this.encoder = encoder;
		this.outbox = outbox;
	}

	ResponseHeader.Builder header(long revision) {
		return this.prototype.get().toBuilder().setRevision(revision);
	}

	/**
	 * Sends a response without events. The metrics follow etcd: if a compaction has
	 * caused a cancellation, the response is counted as a response with events. If the
	 * client has requested the cancellation, the response is not counted.
	 */
	void control(WatchStream stream, WatchResponse response) {
		ResponseBatch batch = this.outbox.batch(stream);
		byte[] encoded = response.toByteArray();
		int at = batch.append(encoded.length);
		System.arraycopy(encoded, 0, batch.array(), at, encoded.length);
		boolean endsWatcher = response.getCanceled() && response.getWatchId() != WatchRequests.NO_ID;
		if (endsWatcher && response.getCompactRevision() != 0) {
			batch.noteEvents(0);
		}
		else if (endsWatcher) {
			batch.noteUntimed();
		}
		finish(stream, batch);
	}

	/** Sends one event. */
	void event(Watcher watcher, WatchEvent event, long revision, StoreView view) {
		prepareHeader(revision);
		byte[] encoded = this.encoder.encode(watcher, event, view);
		ResponseBatch batch = this.outbox.batch(watcher.stream());
		int idBytes = idBytes(watcher.id());
		int at = batch.append(this.header.length + idBytes + encoded.length);
		byte[] target = batch.array();
		System.arraycopy(this.header, 0, target, at, this.header.length);
		at = writeId(target, at + this.header.length, watcher.id());
		System.arraycopy(encoded, 0, target, at, encoded.length);
		this.events++;
		batch.noteEvents(1);
		notePrevious(watcher, event);
		watcher.noteSent();
		this.encoder.trim();
		finish(watcher.stream(), batch);
	}

	/**
	 * Returns the number of events that fit into one response. A response holds as many
	 * whole revisions as the limit allows, but at least one revision. Returns 0 if the
	 * first revision is a {@link LargeRevision}.
	 * @param events at least one event, all in the range of the watcher
	 * @param revision the revision for the header
	 */
	int countThatFits(Watcher watcher, List<WatchEvent> events, long revision, StoreView view) {
		prepareHeader(revision);
		long maxBytes = watcher.wantsFragments() ? this.options.maxChunkBytes() : this.options.maxResponseBytes();
		long size = (long) this.header.length + idBytes(watcher.id());
		long wholeSize = size;
		int whole = 0;
		for (int i = 0; i < events.size(); i++) {
			WatchEvent event = events.get(i);
			if (i > 0 && events.get(i - 1).revision() != event.revision()) {
				whole = i;
				wholeSize = size;
			}
			if (watcher.accepts(event)) {
				size += this.encoder.size(watcher, event, view);
			}
			if ((size > maxBytes && whole > 0) || size - wholeSize > this.options.maxWholeBytes()) {
				this.encoder.trim();
				return whole;
			}
		}
		return events.size();
	}

	/** The maximum size of the events in a fragment of a {@link LargeRevision}. */
	long maxFragmentBytes(Watcher watcher, long revision) {
		return Math.min(this.options.fragmentBytes(), this.options.maxWholeBytes()) - 1L
				- head(watcher, revision).length - FRAGMENT_BYTES;
	}

	/** Sends a fragment of a {@link LargeRevision}. */
	void fragment(Watcher watcher, List<WatchEvent> events, boolean more, long revision, StoreView view) {
		prepareHeader(revision);
		int size = this.header.length + idBytes(watcher.id()) + (more ? FRAGMENT_BYTES : 0);
		for (WatchEvent event : events) {
			size += this.encoder.size(watcher, event, view);
		}
		write(watcher, events, 0, more, size, view);
		watcher.noteSent();
	}

	/** The size at which a {@link ResponsePart} is full. */
	int partBytes() {
		return this.options.maxBatchBytes();
	}

	/** Encodes the header and the watch ID. */
	byte[] head(Watcher watcher, long revision) {
		prepareHeader(revision);
		byte[] head = Arrays.copyOf(this.header, this.header.length + idBytes(watcher.id()));
		writeId(head, this.header.length, watcher.id());
		return head;
	}

	/**
	 * Flushes the stream's earlier responses, and copies events into a part, starting at
	 * the given offset.
	 */
	void fill(ResponsePart part, int at, Watcher watcher, List<WatchEvent> events, StoreView view) {
		this.outbox.send(watcher.stream());
		long begin = Histogram.begin();
		int count = copy(watcher, events, 0, part.bytes(), at, view);
		int completed = part.isLast() ? 1 : 0;
		this.metrics.sent(Histogram.begin() - begin, completed, count);
		watcher.noteSent();
	}

	/**
	 * Sends the events that pass a watcher's filters, or nothing if no event passes. The
	 * events are sent as one response. A large response is split if the watcher accepts
	 * fragments.
	 * @param from the first revision for this watcher
	 * @param revision the revision for the header
	 */
	void events(Watcher watcher, List<WatchEvent> events, long from, long revision, StoreView view) {
		int count = 0;
		long size = 0;
		for (int i = 0; i < events.size(); i++) {
			WatchEvent event = events.get(i);
			if (event.revision() >= from && watcher.accepts(event)) {
				count++;
				size += this.encoder.size(watcher, event, view);
			}
		}
		if (count == 0) {
			return;
		}
		prepareHeader(revision);
		boolean split = count > 1 && watcher.wantsFragments()
				&& this.header.length + idBytes(watcher.id()) + size >= this.options.fragmentBytes();
		int next = 0;
		while (next < events.size()) {
			next = part(watcher, events, next, from, split, view);
		}
		watcher.noteSent();
		this.encoder.trim();
	}

	/**
	 * Writes one response with all events starting at {@code begin}, or with as many as
	 * fit into a fragment. Returns the index after the last event.
	 */
	private int part(Watcher watcher, List<WatchEvent> events, int begin, long from, boolean split, StoreView view) {
		long size = (long) this.header.length + idBytes(watcher.id()) + (split ? FRAGMENT_BYTES : 0);
		int count = 0;
		int end = begin;
		for (; end < events.size(); end++) {
			WatchEvent event = events.get(end);
			if (event.revision() >= from && watcher.accepts(event)) {
				int length = this.encoder.size(watcher, event, view);
				if (split && count > 0 && size + length >= this.options.fragmentBytes()) {
					break;
				}
				size += length;
				count++;
			}
		}
		boolean more = end < events.size();
		if (split && !more) {
			size -= FRAGMENT_BYTES;
		}
		write(watcher, events.subList(begin, end), from, more, Math.toIntExact(size), view);
		return end;
	}

	/**
	 * Counts a previous value as one read in the metrics. It is counted for each watcher,
	 * because etcd reads it for each watcher.
	 */
	private void notePrevious(Watcher watcher, WatchEvent event) {
		if (watcher.wantsPrevious(event) && !event.isCreate()) {
			this.metrics.previousReads().increment();
		}
	}

	private void write(Watcher watcher, List<WatchEvent> events, long from, boolean more, int size, StoreView view) {
		ResponseBatch batch = this.outbox.batch(watcher.stream());
		int at = batch.append(size);
		byte[] target = batch.array();
		System.arraycopy(this.header, 0, target, at, this.header.length);
		at = writeId(target, at + this.header.length, watcher.id());
		if (more) {
			target[at++] = WatchResponse.FRAGMENT_FIELD_NUMBER << 3;
			target[at++] = 1;
		}
		batch.noteEvents(copy(watcher, events, from, target, at, view));
		finish(watcher.stream(), batch);
	}

	/** Copies the events that a watcher accepts; returns their number. */
	private int copy(Watcher watcher, List<WatchEvent> events, long from, byte[] target, int start, StoreView view) {
		int at = start;
		int count = 0;
		for (int i = 0; i < events.size(); i++) {
			WatchEvent event = events.get(i);
			if (event.revision() >= from && watcher.accepts(event)) {
				at = this.encoder.write(watcher, event, view, target, at);
				count++;
				notePrevious(watcher, event);
			}
		}
		this.events += count;
		return count;
	}

	private void finish(WatchStream stream, ResponseBatch batch) {
		this.outbox.written(stream, batch);
	}

	/** Encodes the header field if it has changed. */
	private void prepareHeader(long revision) {
		ResponseHeader prototype = this.prototype.get();
		if (revision == this.headerRevision && prototype.equals(this.headerPrototype)) {
			return;
		}
		ResponseHeader made = prototype.toBuilder().setRevision(revision).build();
		this.header = WatchEvent.encode(WatchResponse.HEADER_FIELD_NUMBER, made);
		this.headerRevision = revision;
		this.headerPrototype = prototype;
	}

	/** The size of the watch ID field, which is omitted if 0. */
	private static int idBytes(long id) {
		return (id != 0) ? CodedOutputStream.computeInt64Size(WatchResponse.WATCH_ID_FIELD_NUMBER, id) : 0;
	}

	private static int writeId(byte[] target, int at, long id) {
		if (id == 0) {
			return at;
		}
		int size = idBytes(id);
		try {
			CodedOutputStream.newInstance(target, at, size).writeInt64(WatchResponse.WATCH_ID_FIELD_NUMBER, id);
		}
		catch (IOException ex) {
			throw new IllegalStateException("size: " + size, ex);
		}
		return at + size;
	}

	/** The number of events written, counted for each watcher. */
	long eventCount() {
		return this.events;
	}

}
