package dev.kvserver.spring.boot.internal.job;

import java.time.Duration;

/** The current state of a job that this instance has scheduled. No method blocks. */
public interface JobState {

	JobReport report();

	/** Whether the job has a schedule whose turns are recorded. */
	boolean isRecorded();

	/** Returns how long a due turn has been waiting to begin, in any instance. */
	Duration overdue();

	/** Returns how many turns this instance has left out, since a later one was due. */
	long supersededTurns();

}
