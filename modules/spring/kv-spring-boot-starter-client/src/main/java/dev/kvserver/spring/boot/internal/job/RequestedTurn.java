package dev.kvserver.spring.boot.internal.job;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.spring.boot.job.KvJobOutcome;
import org.jspecify.annotations.Nullable;

/**
 * Learns the outcome of a requested turn from the changes of a {@link JobFolder}. The
 * runner only replaces a request with the beginning of a turn, so the first record after
 * the request is the requested turn.
 */
final class RequestedTurn implements KvWatchListener {

	private final JobFolder folder;

	private final String job;

	private final BooleanSupplier scheduled;

	private final CompletableFuture<KvJobOutcome> outcome = new CompletableFuture<>();

	private boolean requested;

	private @Nullable JobRecord begun;

	/**
	 * Creates the listener.
	 * @param scheduled tells whether an instance still has the job, and may block
	 */
	RequestedTurn(JobFolder folder, String job, BooleanSupplier scheduled) {
		this.folder = folder;
		this.job = job;
		this.scheduled = scheduled;
	}

	CompletableFuture<KvJobOutcome> outcome() {
		return this.outcome;
	}

	@Override
	public void onEvents(List<KvEvent> events) {
		for (KvEvent event : events) {
			if (event.key().equals(this.folder.recordKey(this.job))) {
				changed(event.isDelete() ? "" : event.entry().text());
			}
			else if (this.job.equals(this.folder.jobOfCopy(event.keyText())) && !event.isDelete()) {
				copied(JobRecord.parse(event.text()));
			}
		}
		// A candidate may have had any job until it wrote its list.
		boolean listsChanged = events.stream().anyMatch((event) -> this.folder.jobOfRecord(event.keyText()) == null);
		if (!this.outcome.isDone() && listsChanged && !this.scheduled.getAsBoolean()) {
			fail("no running instance has the job any more", null);
		}
	}

	private void changed(String value) {
		JobRecord record = JobRecord.parse(value);
		if (JobRecord.isRequest(value)) {
			this.requested = true;
		}
		else if (this.begun != null && record != null && !record.isOlderThan(this.begun)) {
			ended(record.turn().equals(this.begun.turn()) ? record.outcome() : record.previous());
		}
		else if (this.requested && this.begun == null) {
			if (record == null || record.outcome() != KvJobOutcome.RUNNING) {
				fail("the request was deleted or overwritten", null);
			}
			this.begun = record;
		}
	}

	/** The turn ends in the record's copy if a further request is waiting. */
	private void copied(@Nullable JobRecord copy) {
		if (this.begun != null && copy != null && copy.turn().equals(this.begun.turn())) {
			ended(copy.outcome());
		}
	}

	private void ended(KvJobOutcome result) {
		switch (result) {
			case SUCCEEDED, FAILED, UNFINISHED -> this.outcome.complete(result);
			case NONE -> fail("a later turn has begun", null);
			case RUNNING -> {
				// The runner has written the beginning again, after a lost response.
			}
		}
	}

	@Override
	public long onCompacted(long compactRevision) {
		fail("the history of its record is gone", null);
		return compactRevision;
	}

	@Override
	public void onFailed(RuntimeException cause) {
		fail("its record cannot be watched", cause);
	}

	void fail(String reason, @Nullable Throwable cause) {
		this.outcome.completeExceptionally(new IllegalStateException(
				"The outcome of the requested turn of " + Text.quote(this.job) + " is unknown, since " + reason,
				cause));
	}

}
