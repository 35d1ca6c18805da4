package dev.kvserver.jdbc.internal.sql;

import java.sql.SQLException;
import java.util.List;

import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * The rows that all instances append and read. {@link LogTable} has them in the database,
 * and the simulation in memory. Used by one thread at a time; the methods block.
 */
public interface SharedLog {

	/**
	 * Reads the rows after a known one. The last ones can be visible although a standby
	 * of the database lacks them.
	 * @throws StorageException if a row is damaged or missing
	 */
	Page read(LogPosition known) throws SQLException;

	/**
	 * Appends a row, and then reads like {@link #read}. If this returns and
	 * {@link #server()} is the same as before, the row and all rows before it are as
	 * durable as the database promises. If a different server receives the statement,
	 * nothing is appended. After an exception, the row may be missing, still in flight,
	 * or visible without being durable.
	 */
	Page append(Batch batch, LogPosition known) throws SQLException;

	/** Returns the row with the highest number, {@code null} if the log is empty. */
	@Nullable LogPosition last() throws SQLException;

	/** Identifies the database server that has answered last. Does not block. */
	long server();

	/**
	 * Whether commits on that database server wait for a standby, so that a visible row
	 * may not be durable yet. Does not block.
	 */
	boolean waitsForStandby();

	/** How a page relates to the known row and to the end of the log. */
	enum Outcome {

		/** The page has all rows that were committed before the query. */
		COMPLETE,

		/** There can be more rows. */
		PARTIAL,

		/** The known row was deleted, since a snapshot has replaced it. */
		DELETED,

		/** The database has gone back to a time before the known row. */
		LOST

	}

	/** The rows that follow a known one, in their order. */
	record Page(Outcome outcome, List<Row> rows) {
	}

	/** An intact row. */
	record Row(LogPosition position, Batch batch) {
	}

}
