package dev.kvserver.spring.boot.internal.job;

import org.jspecify.annotations.Nullable;

/**
 * The keys of a job as its runner has last read or written them, for as long as the watch
 * reports no other change. They spare the runner all reads from one turn to the next. The
 * watch may lag behind, which is safe because a write fails if the record has changed or
 * a pause has begun. Thread-safe.
 */
final class KnownKeys {

	private @Nullable JobKeys keys;

	/** The token of the claim under which the keys were read. */
	private long claim;

	private long readRevision;

	private long recordChangeRevision;

	private long otherChangeRevision;

	/** Returns the keys, or {@code null} if they have to be read. */
	synchronized @Nullable JobKeys current(long token) {
		JobKeys known = this.keys;
		// No write would notice that a pause has ended.
		boolean usable = known != null && this.claim == token && !known.paused()
				&& this.recordChangeRevision <= known.revision() && this.otherChangeRevision <= this.readRevision;
		return usable ? known : null;
	}

	synchronized void wereRead(long token, JobKeys read) {
		this.keys = read;
		this.claim = token;
		this.readRevision = read.revision();
	}

	synchronized void wereWritten(JobKeys written) {
		this.keys = written;
	}

	synchronized void recordChanged(long revision) {
		this.recordChangeRevision = Math.max(this.recordChangeRevision, revision);
	}

	/** Notes a change of another key, which a later write of the record does not undo. */
	synchronized void otherKeyChanged(long revision) {
		this.otherChangeRevision = Math.max(this.otherChangeRevision, revision);
	}

	synchronized void forget() {
		this.keys = null;
	}

}
