package dev.kvserver.spring.cache.internal.local;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A period in which an instance receives all changes, through one watch stream. Entries
 * and revisions only have a meaning in their epoch, since a server that has lost its data
 * uses the same revisions again. Thread-safe; only the {@link ChangeFeed} ends or
 * confirms it.
 */
public final class FeedEpoch {

	private final AtomicLong revision;

	private volatile long confirmedNanos;

	private volatile boolean ended;

	FeedEpoch(long revision, long confirmedNanos) {
		this.revision = new AtomicLong(revision);
		this.confirmedNanos = confirmedNanos;
	}

	/** A committed revision. A load that begins now sees all changes up to it. */
	public long revision() {
		return this.revision.get();
	}

	public void committed(long revision) {
		this.revision.accumulateAndGet(revision, Math::max);
	}

	/** All changes that were acknowledged before this time have been applied. */
	long confirmedNanos() {
		return this.confirmedNanos;
	}

	public void confirm(long nanos) {
		this.confirmedNanos = nanos;
	}

	boolean hasEnded() {
		return this.ended;
	}

	public void end() {
		this.ended = true;
	}

}
