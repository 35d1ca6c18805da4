package dev.kvserver.spring.boot.internal.job;

import java.time.Instant;
import java.time.format.DateTimeParseException;

import org.jspecify.annotations.Nullable;

/**
 * The keys of a job. A key that does not exist has an empty value.
 *
 * @param revision the revision of the store at which they had this state
 * @param value the value of the record's key, which is a record or a request
 * @param formerValue the value of the second key that the record of a scoped bean can
 * have
 * @param replaced the copy of a record whose place a request has taken
 * @param note the time of a cron turn that was due when an instance stopped
 * @param paused whether the job is paused
 */
record JobKeys(long revision, String value, String formerValue, String replaced, String note, boolean paused) {

	boolean isRequest() {
		return JobRecord.isRequest(this.value) || JobRecord.isRequest(this.formerValue);
	}

	/** Returns the time of the note, or {@code null} if there is no readable note. */
	@Nullable Instant notedTurn() {
		try {
			return this.note.isEmpty() ? null : Instant.parse(this.note);
		}
		catch (DateTimeParseException _) {
			return null;
		}
	}

	/** Returns the state after a record has been written. */
	JobKeys with(JobRecord record, long writeRevision) {
		String text = record.format();
		return new JobKeys(writeRevision, text, this.formerValue.isEmpty() ? "" : text, "", this.note, this.paused);
	}

}
