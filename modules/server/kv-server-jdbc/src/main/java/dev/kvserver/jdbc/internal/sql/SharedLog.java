package dev.kvserver.jdbc.internal.sql;

import java.sql.SQLException;

import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.server.failure.StorageException;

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
	LogTable.Page read(LogPosition known) throws SQLException;

	/**
	 * Appends a row, and then reads like {@link #read}. If this returns and
	 * {@link #server()} is the same as before, the row and all rows before it are as
	 * durable as the database promises. Another server appends nothing. After an
	 * exception, the row may be missing, on its way, or visible without being durable.
	 */
	LogTable.Page append(Batch batch, LogPosition known) throws SQLException;

	/** Returns the row with the highest number, {@code null} if the log is empty. */
	@Nullable LogPosition last() throws SQLException;

	/** Identifies the database server that has answered last. Does not block. */
	long server();

	/**
	 * Whether commits wait for a standby there, so that a visible row may lack the
	 * promised durability. Does not block.
	 */
	boolean waitsForStandby();

}
