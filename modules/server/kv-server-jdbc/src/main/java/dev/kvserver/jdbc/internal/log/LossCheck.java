package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.util.function.LongUnaryOperator;

import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.jdbc.internal.sql.SharedLog;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.support.metrics.Counter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the database has lost what an earlier engine of this server had
 * applied, as after a restore or the promotion of a standby that lagged. The revision
 * then has to rise above all revisions that were issued. Used by one thread at a time.
 */
public final class LossCheck {

	private static final Logger logger = LoggerFactory.getLogger(LossCheck.class);

	private final Counter losses;

	private final LongUnaryOperator safeRevision;

	/** The last row of the previous engine; {@code null} if there is nothing to check. */
	private @Nullable LogPosition position;

	private EpochHistory history = EpochHistory.BLANK;

	private long minRevision;

	/** Creates a check that raises the revision by a fixed margin. */
	public LossCheck(Counter losses) {
		this(losses, (revision) -> revision + EpochHistory.REVISION_MARGIN);
	}

	/** The function returns the revision at which to continue after the given one. */
	public LossCheck(Counter losses, LongUnaryOperator safeRevision) {
		this.safeRevision = safeRevision;
		this.losses = losses;
	}

	/** Whether an earlier engine has followed the log. */
	public boolean hasServed() {
		return this.position != null || this.minRevision != 0;
	}

	/** Notes how far an engine has got, after its last row. */
	public void remember(LogPosition last, EpochHistory applied) {
		this.position = last;
		this.history = applied;
	}

	/**
	 * Looks for the last row of the previous engine. A loss is written to the log at
	 * once, since the other instances only wait a moment for it, and loading can take
	 * longer.
	 */
	public void beforeLoad(DatabaseLog log) throws SQLException {
		LogPosition last = this.position;
		if (last != null && log.table().read(last).outcome() == SharedLog.Outcome.LOST) {
			lost();
			log.raiseRevision(this.minRevision);
		}
	}

	/**
	 * Compares the histories, in case a snapshot has replaced the rows to compare. This
	 * check misses a loss if, within the same term, at least as many new writes have
	 * followed as were lost.
	 * @return the revision that the store must have at least, 0 for any
	 */
	public long afterReplay(EpochHistory loaded) {
		if (this.position != null && !loaded.contains(this.history)) {
			lost();
		}
		return this.minRevision;
	}

	private void lost() {
		this.position = null;
		this.minRevision = this.safeRevision.applyAsLong(this.history.revision());
		this.losses.increment();
		logger.error(
				"The database has gone back in time, as after a restore or a failover to a standby that lagged. "
						+ "Acknowledged writes up to revision {} may be lost. The store continues at revision {}, "
						+ "so that no revision is given out twice, and watchers read again",
				this.history.revision(), this.minRevision);
	}

}
