package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;
import java.time.Instant;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.lease.KvOwnership;
import org.jspecify.annotations.Nullable;

/** The clock, the claim, the keys and the scheduler of a {@link Job}. */
interface JobHost {

	Instant now();

	String identity();

	boolean isRepeatable();

	/** Returns the right to run the job, or {@code null} if another instance has it. */
	@Nullable KvOwnership claim();

	/** Reads the job's keys linearizably. */
	JobKeys read();

	/**
	 * Writes the record, and deletes its copy. Does not block.
	 * @return the new state of the keys; fails with a
	 * {@link ConcurrentModificationException} if the claim has ended, if the record has
	 * changed, or if a turn would begin after an unexpected pause
	 */
	CompletableFuture<JobKeys> write(KvOwnership claim, JobKeys expected, JobRecord record, Duration timeToLive);

	/**
	 * Writes a copy of the record, if a request has taken its place. Does not block.
	 * @param revision nothing is written if the record or its copy have changed after
	 * this revision
	 */
	CompletableFuture<?> writeCopy(KvOwnership claim, JobRecord record, long revision);

	/** Deletes the note of a due turn if it still has this text. Does not block. */
	void dropNote(String note);

	/** Runs the job at that time if it is due then. Replaces an earlier request. */
	void wakeAt(Instant time);

	void report(Omission omission);

}
