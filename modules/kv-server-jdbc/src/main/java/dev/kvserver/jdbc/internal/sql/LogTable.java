package dev.kvserver.jdbc.internal.sql;

import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

import com.google.common.collect.Iterables;
import com.google.protobuf.CodedInputStream;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.server.failure.StorageException;

/**
 * The log. A row gets its number under the lock of the only row in {@code kv_store}, so
 * rows become visible in their order and without gaps, which a sequence would not ensure.
 * That row is never updated, and so leaves no old versions that a long transaction of the
 * application could keep alive. Used by one thread at a time; all methods block.
 */
public final class LogTable implements SharedLog {

	private static final int PAGE_ROWS = 500;

	private static final long PAGE_BYTES = 2 << 20;

	private final DatabaseConnection connection;

	private final String select;

	private final String appendAndSelect;

	/** Identifies the database server that has answered the last query. */
	private long server;

	public LogTable(DatabaseConnection connection) {
		Dialect dialect = connection.dialect();
		this.connection = connection;
		this.select = "SELECT seq, id, previous_id, total_bytes, " + dialect.server() + ", "
				+ "CASE WHEN id <> ? AND seq > ? AND (seq = ? OR total_bytes <= ?) THEN payload END "
				+ "FROM kv_log WHERE seq >= ? AND " + dialect.primary() + " ORDER BY seq LIMIT " + PAGE_ROWS;
		this.appendAndSelect = dialect.append() + "; " + this.select;
	}

	/**
	 * Reads the rows after a known one.
	 * @throws StorageException if a row is damaged or missing
	 */
	public Page read(LogPosition known) throws SQLException {
		return page(known, null, this.connection.query(this.select, StoredRow::of, 0L, known.seq(), known.seq() + 1,
				known.totalBytes() + PAGE_BYTES, known.seq()));
	}

	/**
	 * Appends a row, and then reads like {@link #read}, in one round trip. Nothing is
	 * appended unless the last query was answered by the same database server. After an
	 * exception, the row may or may not be in the log, or still be on its way there.
	 */
	public Page append(Batch batch, LogPosition known) throws SQLException {
		byte[] payload = batch.toByteArray();
		long id = LogPosition.idOf(payload);
		return page(known, new Appended(id, batch),
				this.connection.query(this.appendAndSelect, StoredRow::of, id, (long) payload.length, payload,
						this.server, id, known.seq(), known.seq() + 1, known.totalBytes() + PAGE_BYTES, known.seq()));
	}

	/** Returns a number that changes when another database server answers. */
	public long server() {
		return this.server;
	}

	private Page page(LogPosition known, @Nullable Appended own, List<StoredRow> stored) throws SQLException {
		if (stored.isEmpty()) {
			return without(Outcome.LOST);
		}
		LogPosition last = stored.get(0).position();
		this.server = stored.get(0).server();
		if (last.seq() != known.seq() || last.id() != known.id()) {
			return without((last.seq() == known.seq()) ? Outcome.LOST : Outcome.DELETED);
		}
		List<Row> rows = new ArrayList<>();
		for (StoredRow row : stored.subList(1, stored.size())) {
			if (row.position().seq() != last.seq() + 1) {
				throw damage(last.seq() + 1, "is missing");
			}
			if (row.previousId() != last.id()) {
				throw damage(last.seq() + 1, "does not follow the row before it");
			}
			last = row.position();
			if (own != null && own.id() == last.id()) {
				rows.add(new Row(last, own.batch()));
			}
			else if (row.payload() != null) {
				rows.add(new Row(last, parse(last, row.payload())));
			}
			else {
				return new Page(Outcome.PARTIAL, rows);
			}
		}
		return new Page((stored.size() < PAGE_ROWS) ? Outcome.COMPLETE : Outcome.PARTIAL, rows);
	}

	/** The absence of the known row means nothing on a standby, or during a restore. */
	private Page without(Outcome outcome) throws SQLException {
		this.connection.requirePrimary();
		if (this.connection.number("SELECT COUNT(*) FROM kv_store") == 0) {
			throw new SQLException(this.connection.withPrefix("The table kv_store is empty, as during a restore"));
		}
		return new Page(outcome, List.of());
	}

	private Batch parse(LogPosition position, byte[] payload) {
		if (LogPosition.idOf(payload) != position.id()) {
			throw damage(position.seq(), "is damaged");
		}
		try {
			CodedInputStream input = CodedInputStream.newInstance(payload);
			// Requests were checked when they were admitted, and are one level deeper
			// here.
			input.setRecursionLimit(Integer.MAX_VALUE);
			return Batch.parseFrom(input);
		}
		catch (IOException ex) {
			throw damage(position.seq(), "cannot be read");
		}
	}

	private StorageException damage(long seq, String problem) {
		return StoreTable.damage(this.connection, "Row " + seq + " of the table kv_log " + problem);
	}

	/** Returns the row with the highest number, {@code null} if the log is empty. */
	public @Nullable LogPosition last() throws SQLException {
		return Iterables
			.getFirst(this.connection.query("SELECT seq, id, total_bytes FROM kv_log ORDER BY seq DESC LIMIT 1",
					(row) -> new LogPosition(row.getLong(1), row.getLong(2), row.getLong(3))), null);
	}

	/** How a page relates to the known row and to the end of the log. */
	public enum Outcome {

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
	public record Page(Outcome outcome, List<Row> rows) {
	}

	/** An intact row. */
	public record Row(LogPosition position, Batch batch) {
	}

	/** The row that this query has appended, whose payload need not be sent back. */
	private record Appended(long id, Batch batch) {
	}

	/** A row of the result. It has no payload if that would make the page too large. */
	@SuppressWarnings("ArrayRecordComponent") // never compared
	private record StoredRow(LogPosition position, long previousId, long server, byte @Nullable [] payload) {

		static StoredRow of(ResultSet row) throws SQLException {
			return new StoredRow(new LogPosition(row.getLong(1), row.getLong(2), row.getLong(4)), row.getLong(3),
					row.getLong(5), row.getBytes(6));
		}

	}

}
