package dev.kvserver.spring.boot.internal.job;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

import dev.kvserver.spring.boot.internal.leader.Turn.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * What the store knows about a job. A time that has not occurred is {@link #NEVER}.
 *
 * @param turn the time of the last turn, which increases with each turn
 * @param outcome the state of that turn
 * @param instance the identity of the instance that began it
 * @param ended when it ended
 * @param lastSuccess when the last successful turn ended
 * @param lastUnfinished when a turn was last found to be unfinished
 * @param leaders the leaders that have kept this record
 */
record JobRecord(Instant turn, Outcome outcome, String instance, Instant ended, Instant lastSuccess,
		Instant lastUnfinished, Leaders leaders) {

	static final Instant NEVER = Instant.EPOCH;

	static final JobRecord NONE = new JobRecord(NEVER, Outcome.NONE, "", NEVER, NEVER, NEVER, new Leaders(NEVER, 0));

	/** The last field, since an identity can be any text. */
	private static final String INSTANCE = " instance=";

	JobRecord begin(Instant time, String identity) {
		return new JobRecord(time, Outcome.RUNNING, identity, NEVER, this.lastSuccess, this.lastUnfinished,
				this.leaders);
	}

	JobRecord end(Outcome result, Instant now) {
		return new JobRecord(this.turn, result, this.instance, now,
				(result == Outcome.SUCCEEDED) ? now : this.lastSuccess, this.lastUnfinished, this.leaders);
	}

	JobRecord unfinished(Instant now) {
		return new JobRecord(this.turn, Outcome.UNFINISHED, this.instance, NEVER, this.lastSuccess, now, this.leaders);
	}

	JobRecord keptBy(Leaders keepers) {
		return new JobRecord(this.turn, this.outcome, this.instance, this.ended, this.lastSuccess, this.lastUnfinished,
				keepers);
	}

	/** Whether the other record knows a later turn, or the end of this one. */
	boolean isOlderThan(JobRecord other) {
		return this.turn.isBefore(other.turn) || (this.turn.equals(other.turn) && this.outcome == Outcome.RUNNING
				&& other.outcome != Outcome.RUNNING);
	}

	boolean reachesBeyond(Instant limit) {
		return this.turn.isAfter(limit) || this.leaders.since().isAfter(limit);
	}

	String format() {
		return "outcome=" + this.outcome.text() + field("turn", this.turn) + field("ended", this.ended)
				+ field("last-success", this.lastSuccess) + field("last-unfinished", this.lastUnfinished)
				+ field("kept-since", this.leaders.since()) + " leader=" + this.leaders.last() + INSTANCE
				+ this.instance;
	}

	private static String field(String name, Instant time) {
		return time.equals(NEVER) ? "" : " " + name + "=" + time;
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
			return new JobRecord(time(fields, "turn"),
					Outcome.valueOf(fields.getOrDefault("outcome", "").toUpperCase(Locale.ROOT)),
					text.substring(end + INSTANCE.length()), time(fields, "ended"), time(fields, "last-success"),
					time(fields, "last-unfinished"),
					new Leaders(time(fields, "kept-since"), Long.parseLong(fields.getOrDefault("leader", ""))));
		}
		catch (IllegalArgumentException | DateTimeParseException _) {
			return null;
		}
	}

	private static Instant time(Map<String, String> fields, String name) {
		String text = fields.get(name);
		return (text != null) ? Instant.parse(text) : NEVER;
	}

	/**
	 * An unbroken series of leaders. An earlier leader may have run a turn without
	 * recording it, as a leader of release 0.2.0 does.
	 *
	 * @param since when the series began
	 * @param last the token of its last leader, 0 if there is none
	 */
	record Leaders(Instant since, long last) {
	}

}
