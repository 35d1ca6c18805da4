package dev.kvserver.server.internal.service.lease;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

import com.google.common.primitives.Ints;

/**
 * Limits the renewals that all keep-alive streams have read and not answered. A stream
 * may read ahead while it has fewer renewals than remain free, so busy streams get equal
 * shares and leave room for others. Thread-safe.
 */
final class RenewalLimit {

	/** The memory of a renewal that waits for the log. */
	private static final int RENEWAL_BYTES = 1024;

	/** More renewals would only delay the writes that share their commit. */
	private static final int MAX_RENEWALS = 4096;

	private static final int MIN_BATCH = 16;

	private static final int MAX_BATCH = 256;

	private final int max;

	private final IntSupplier openStreams;

	private final AtomicInteger pending = new AtomicInteger();

	/** Lets renewals take up to a quarter of the given memory for pending writes. */
	RenewalLimit(long proposalBytes, IntSupplier openStreams) {
		this.openStreams = openStreams;
		this.max = (int) Math.min(MAX_RENEWALS, proposalBytes / 4 / RENEWAL_BYTES);
	}

	/** Whether a stream that has this many pending renewals may read ahead. */
	boolean hasRoom(int own) {
		return own < this.max - this.pending.get();
	}

	/**
	 * How many messages a stream requests at once. On an application's gRPC server, each
	 * batch waits for a turn of the event loop. Requested messages can arrive when there
	 * is no room for them, so the batches shrink with the number of streams.
	 */
	int batch() {
		return Ints.constrainToRange(this.max / Math.max(1, this.openStreams.getAsInt()), MIN_BATCH, MAX_BATCH);
	}

	void add() {
		this.pending.incrementAndGet();
	}

	void release() {
		this.pending.decrementAndGet();
	}

}
