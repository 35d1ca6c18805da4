package dev.kvserver.spring.boot.internal.job;

import java.time.Instant;

import dev.kvserver.api.internal.Text;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Turns of a job that do not run.
 *
 * @param reason why they do not run
 * @param from no turn is earlier than this
 * @param to no turn is later than this
 * @param superseded how many of them count as superseded
 */
record Omission(Reason reason, Instant from, Instant to, long superseded) {

	private static final Log logger = LogFactory.getLog(Job.class);

	void log(String job) {
		String subject = "The job " + Text.quote(job);
		switch (this.reason) {
			case SUPERSEDED -> logger.warn("""
					%s leaves out %d of its turns since %s, which are superseded by that of %s. Either a turn takes \
					longer than the period, or the store or the scheduler was not available. If other scheduled \
					methods run for long, raise spring.task.scheduling.pool.size""".formatted(subject, this.superseded,
					this.from, this.to));
			case PAUSED -> logger.info(subject + " leaves out its turn of " + this.to + ", which falls into a pause");
			case NOT_SCHEDULED -> logger.info("%s has had no turn from %s to %s, when it was paused or not scheduled"
				.formatted(subject, this.from, this.to));
			case NOT_KEPT -> logger.warn(subject + " does not catch up on its turn of " + this.to
					+ ", since the job had no record at that time, and the turn may have run");
			case NO_SUCCESSOR -> logger.warn(subject + " leaves out its turn of " + this.to
					+ ", since this instance stops before the turn has begun, and no other instance has the job");
		}
	}

	/** Why turns do not run. */
	enum Reason {

		/** A later turn is due. */
		SUPERSEDED,

		/** The job is paused, or was paused when the turn fell due. */
		PAUSED,

		/** They fell due before this instance scheduled the job, or saw it resumed. */
		NOT_SCHEDULED,

		/** The turn is older than the record. */
		NOT_KEPT,

		/** The last instance that has the job stops. */
		NO_SUCCESSOR

	}

}
