package dev.kvserver.server.internal.service.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import dev.kvserver.server.internal.support.metrics.Histogram;
import dev.kvserver.server.internal.support.metrics.WatchMetrics;

/**
 * Collects the responses of each stream, so that the stream's sink receives them in
 * batches. A batch is flushed at the end of each loop turn, or earlier if it is full.
 * Loop thread.
 */
final class Outbox {

	/**
	 * The maximum number of streams with an open batch. At this limit, all batches are
	 * flushed.
	 */
	private static final int MAX_OPEN = 256;

	private final int maxBatchBytes;

	private final WatchMetrics metrics;

	/**
	 * The streams for which a batch was opened. Some of these batches may have been sent
	 * already.
	 */
	private final List<WatchStream> open = new ArrayList<>();

	private final Deque<ResponseBatch> spare = new ArrayDeque<>();

	Outbox(int maxBatchBytes, WatchMetrics metrics) {
		this.maxBatchBytes = maxBatchBytes;
		this.metrics = metrics;
	}

	/**
	 * Whether a response may be written to a stream. The stream must be ready or have an
	 * open batch, and must not be in the middle of a {@link LargeRevision}.
	 */
	boolean isOpen(WatchStream stream) {
		return stream.large() == null && !stream.isBlocked() && (stream.batch() != null || isReady(stream));
	}

	/**
	 * Whether a stream accepts responses now. If not, the sink is not checked again until
	 * it signals that it is ready.
	 */
	boolean isReady(WatchStream stream) {
		if (stream.isBlocked()) {
			return false;
		}
		if (!stream.sink().isReady()) {
			stream.setBlocked(true);
			return false;
		}
		return true;
	}

	/** The batch for the next response of a stream. */
	ResponseBatch batch(WatchStream stream) {
		ResponseBatch batch = stream.batch();
		if (batch != null) {
			return batch;
		}
		if (this.open.size() >= MAX_OPEN) {
			sendAll();
		}
		ResponseBatch taken = this.spare.poll();
		ResponseBatch fresh = (taken != null) ? taken : new ResponseBatch();
		stream.setBatch(fresh);
		this.open.add(stream);
		return fresh;
	}

	/** Must be called after each response. */
	void written(WatchStream stream, ResponseBatch batch) {
		if (batch.sizeBytes() >= this.maxBatchBytes) {
			send(stream);
		}
	}

	/** Sends the batch of a stream. */
	void send(WatchStream stream) {
		ResponseBatch batch = stream.batch();
		if (batch == null) {
			return;
		}
		stream.setBatch(null);
		if (batch.count() > 0) {
			long begin = Histogram.begin();
			stream.sink().send(batch);
			long share = (Histogram.begin() - begin) / batch.count();
			this.metrics.sent(share, batch.withEvents(), batch.eventCount());
			this.metrics.control().observe(share, (long) batch.count() - batch.withEvents() - batch.untimed());
		}
		recycle(batch);
	}

	/** There can be hundreds of spare batches, so only the next one stays large. */
	private void recycle(ResponseBatch batch) {
		if (this.spare.size() >= MAX_OPEN) {
			return;
		}
		if (!this.spare.isEmpty()) {
			this.spare.element().shrink(this.maxBatchBytes);
		}
		batch.clear();
		batch.shrink(4 * this.maxBatchBytes);
		this.spare.push(batch);
	}

	/** Sends the batches of all streams. */
	void sendAll() {
		for (int i = 0; i < this.open.size(); i++) {
			send(this.open.get(i));
		}
		this.open.clear();
	}

}
