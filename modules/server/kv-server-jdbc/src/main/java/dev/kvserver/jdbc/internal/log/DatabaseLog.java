package dev.kvserver.jdbc.internal.log;

import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;

import dev.kvserver.api.Clock;
import dev.kvserver.jdbc.internal.sql.DatabaseConnection;
import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.jdbc.internal.sql.SharedLog;
import dev.kvserver.proto.databasepb.Batch;

/**
 * What an engine needs to access the log in the database.
 *
 * @param memberId the id of this instance
 * @param connection the connection for the log, with {@link #TIMEOUT_SECONDS}
 * @param table the log
 * @param clock measures the contact with the database. Unlike the clock of the leases, no
 * test moves it while a real database runs
 * @param metrics the metrics of the server
 * @param reload asks the supervisor for a new engine; does not block
 */
public record DatabaseLog(long memberId, DatabaseConnection connection, SharedLog table, Clock clock,
		DatabaseMetrics metrics, Runnable reload) {

	/** The time after which an unresponsive connection is abandoned. */
	public static final int TIMEOUT_SECONDS = 5;

	String location() {
		return this.connection.database().location();
	}

	/** Appends a row that raises the revision, without having loaded the store. */
	public void raiseRevision(long minRevision) throws SQLException {
		LogPosition end = this.table.last();
		if (end != null) {
			// The read tells the table which database server to expect.
			this.table.read(end);
			this.table.append(row(0, end).setMinRevision(minRevision).build(), end);
		}
	}

	/** Begins a row. */
	public static Batch.Builder row(long writer, LogPosition seen) {
		return Batch.newBuilder()
			.setWriter(writer)
			.setSeen(seen.seq())
			.setNonce(ThreadLocalRandom.current().nextLong() | 1);
	}

}
