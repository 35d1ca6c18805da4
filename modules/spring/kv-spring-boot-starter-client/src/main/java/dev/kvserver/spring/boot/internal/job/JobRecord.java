package dev.kvserver.spring.boot.internal.job;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

import dev.kvserver.spring.boot.job.KvJobOutcome;
import org.jspecify.annotations.Nullable;

/**
 * What the store knows about a job. A time that has not occurred is {@link #NEVER}.
 *
 * @param turn the time of the last turn, which increases with each turn
 * @param outcome the state of that turn
 * @param previous while that turn runs, the outcome of the one before, whose end is only
 * written to a copy if a request has replaced the record
 * @param instance the identity of the instance that began it
 * @param ended when it ended
 * @param lastSuccess when the last successful turn ended
 * @param lastUnfinished when a turn was last found to be unfinished
 * @param skipped the time of the last turn that fell into a pause
 * @param keptSince when the record was created. An earlier turn may have run unrecorded
 * @param leader the token of the last runner. Older releases ignore a record without it
 * @param frequent whether the runner only has frequent schedules, so that this record
 * does not tell when the job last ran
 */
record JobRecord(Instant turn, KvJobOutcome outcome, KvJobOutcome previous, String instance, Instant ended,
		Instant lastSuccess, Instant lastUnfinished, Instant skipped, Instant keptSince, long leader,
		boolean frequent) {

	static final Instant NEVER = Instant.EPOCH;

	static final JobRecord NONE = new JobRecord(NEVER, KvJobOutcome.NONE, KvJobOutcome.NONE, "", NEVER, NEVER, NEVER,
			NEVER, NEVER, 0, false);

	/** The value that takes the place of a record to ask for a turn. */
	static final String REQUEST = "run";

	/** The last field, since an identity can be any text. */
	private static final String INSTANCE = " instance=";

	JobRecord begin(Instant time, String identity) {
		KvJobOutcome before = (this.outcome == KvJobOutcome.RUNNING) ? this.previous : this.outcome;
		return new JobRecord(time, KvJobOutcome.RUNNING, before, identity, NEVER, this.lastSuccess, this.lastUnfinished,
				this.skipped, this.keptSince, this.leader, this.frequent);
	}

	JobRecord end(KvJobOutcome result, Instant now) {
		boolean unfinished = result == KvJobOutcome.UNFINISHED;
		return new JobRecord(this.turn, result, KvJobOutcome.NONE, this.instance, unfinished ? NEVER : now,
				(result == KvJobOutcome.SUCCEEDED) ? now : this.lastSuccess, unfinished ? now : this.lastUnfinished,
				this.skipped, this.keptSince, this.leader, this.frequent);
	}

	JobRecord skip(Instant time) {
		return new JobRecord(this.turn, this.outcome, this.previous, this.instance, this.ended, this.lastSuccess,
				this.lastUnfinished, time, this.keptSince, this.leader, this.frequent);
	}

	JobRecord keptBy(long token, Instant now) {
		return new JobRecord(this.turn, this.outcome, this.previous, this.instance, this.ended, this.lastSuccess,
				this.lastUnfinished, this.skipped, this.keptSince.equals(NEVER) ? now : this.keptSince, token,
				this.frequent);
	}

	JobRecord withFrequent(boolean value) {
		return new JobRecord(this.turn, this.outcome, this.previous, this.instance, this.ended, this.lastSuccess,
				this.lastUnfinished, this.skipped, this.keptSince, this.leader, value);
	}

	/** Returns the time of the last turn that has begun or was skipped. */
	Instant latest() {
		return later(this.turn, this.skipped);
	}

	/** Whether the other record knows a later turn, or the end of this one. */
	boolean isOlderThan(JobRecord other) {
		if (!this.turn.equals(other.turn)) {
			return this.turn.isBefore(other.turn);
		}
		return this.skipped.isBefore(other.skipped)
				|| (this.outcome == KvJobOutcome.RUNNING && other.outcome != KvJobOutcome.RUNNING);
	}

	boolean reachesBeyond(Instant limit) {
		return latest().isAfter(limit) || this.keptSince.isAfter(limit);
	}

	String format() {
		return "outcome=" + text(this.outcome) + field("turn", this.turn) + field("ended", this.ended)
				+ ((this.previous != KvJobOutcome.NONE) ? " previous=" + text(this.previous) : "")
				+ field("last-success", this.lastSuccess) + field("last-unfinished", this.lastUnfinished)
				+ field("skipped", this.skipped) + field("kept-since", this.keptSince) + " leader=" + this.leader
				+ (this.frequent ? " frequent=true" : "") + INSTANCE + this.instance;
	}

	private static String field(String name, Instant time) {
		return time.equals(NEVER) ? "" : " " + name + "=" + time;
	}

	static String text(KvJobOutcome outcome) {
		return outcome.name().toLowerCase(Locale.ROOT);
	}

	/** Ignores unknown fields, and returns {@code null} if the text is not a record. */
	static @Nullable JobRecord parse(String text) {
		int end = text.indexOf(INSTANCE);
		if (end < 0) {
			return null;
		}
		Map<String, String> fields = new HashMap<>();
		for (String field : text.substring(0, end).split(" ", -1)) {
			int equals = field.indexOf('=');
			fields.put(field.substring(0, Math.max(0, equals)), field.substring(equals + 1));
		}
		try {
			return new JobRecord(time(fields, "turn"), outcome(fields.getOrDefault("outcome", "")),
					outcome(fields.getOrDefault("previous", "none")), text.substring(end + INSTANCE.length()),
					time(fields, "ended"), time(fields, "last-success"), time(fields, "last-unfinished"),
					time(fields, "skipped"), time(fields, "kept-since"),
					Long.parseLong(fields.getOrDefault("leader", "")), Boolean.parseBoolean(fields.get("frequent")));
		}
		catch (IllegalArgumentException | DateTimeParseException _) {
			return null;
		}
	}

	private static KvJobOutcome outcome(String text) {
		return KvJobOutcome.valueOf(text.toUpperCase(Locale.ROOT));
	}

	private static Instant time(Map<String, String> fields, String name) {
		String text = fields.get(name);
		return (text != null) ? Instant.parse(text) : NEVER;
	}

	static boolean isRequest(String value) {
		return value.strip().equalsIgnoreCase(REQUEST);
	}

	static Instant later(Instant one, Instant other) {
		return one.isAfter(other) ? one : other;
	}

	static @Nullable Instant orNull(Instant time) {
		return time.equals(NEVER) ? null : time;
	}

}
