package dev.kvserver.jdbc.internal.sql;

import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import com.google.common.collect.Iterables;
import com.google.protobuf.CodedInputStream;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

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

	/** Identifies the database server that has answered the last query. */
	private long server;

	private boolean waitsForStandby;

	public LogTable(DatabaseConnection connection) {
		this.connection = connection;
	}

	@Override
	public Page read(LogPosition known) throws SQLException {
		return this.connection.together(() -> page(known, null, select("", List.of(), 0, known)));
	}

	@Override
	public Page append(Batch batch, LogPosition known) throws SQLException {
		byte[] payload = batch.toByteArray();
		long id = LogPosition.idOf(payload);
		Appended own = new Appended(id, batch);
		long expected = this.server;
		List<Object> values = List.of(id, (long) payload.length, payload, expected);
		Dialect dialect = this.connection.dialect();
		return this.connection.together(() -> {
			if (dialect.appendsWithQuery()) {
				return page(known, own, select(dialect.append() + "; ", values, id, known));
			}
			int inserted = this.connection.execute(dialect.append(), values.toArray());
			Page page = page(known, own, select("", List.of(), id, known));
			if (inserted == 0 && this.server == expected) {
				throw emptied();
			}
			return page;
		});
	}

	/**
	 * Reads the known row and the rows after it. The statement {@code first} runs before
	 * the query, with the given values.
	 */
	private List<StoredRow> select(String first, List<Object> values, long ownId, LogPosition known)
			throws SQLException {
		Dialect dialect = this.connection.dialect();
		List<Object> parameters = new ArrayList<>(values);
		Collections.addAll(parameters, ownId, known.seq(), known.seq() + 1, known.totalBytes() + PAGE_BYTES,
				known.seq());
		String select = "SELECT seq, id, previous_id, total_bytes, " + dialect.server() + ", "
				+ "CASE WHEN id <> ? AND seq > ? AND (seq = ? OR total_bytes <= ?) THEN " + dialect.lazyPayload()
				+ " END, " + dialect.waitsForStandby() + " FROM kv_log l WHERE seq >= ? AND " + dialect.primary()
				+ " ORDER BY seq LIMIT " + PAGE_ROWS;
		return this.connection.queryAfter(first, select, StoredRow::of, parameters.toArray());
	}

	@Override
	public long server() {
		return this.server;
	}

	@Override
	public boolean waitsForStandby() {
		return this.waitsForStandby;
	}

	private Page page(LogPosition known, @Nullable Appended own, List<StoredRow> stored) throws SQLException {
		if (stored.isEmpty()) {
			Page lost = without(Outcome.LOST);
			answeredBy(0);
			return lost;
		}
		LogPosition last = stored.get(0).position();
		answeredBy(stored.get(0).server());
		this.waitsForStandby = stored.get(0).waitsForStandby();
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

	/**
	 * Records which server has responded. The value is 0 for an empty result, which does
	 * not identify its server.
	 */
	private void answeredBy(long answering) {
		if (this.server != 0 && this.server != answering) {
			this.connection.serverChanged();
		}
		this.server = answering;
	}

	/**
	 * Returns an empty page for a log that lacks the known row. Fails on a standby or
	 * during a restore, where a missing row proves nothing.
	 */
	private Page without(Outcome outcome) throws SQLException {
		this.connection.requirePrimary();
		if (this.connection.number("SELECT COUNT(*) FROM kv_store") == 0) {
			throw emptied();
		}
		return new Page(outcome, List.of());
	}

	private SQLException emptied() {
		return new SQLException(this.connection.withPrefix("""
				The table kv_store is empty, as during a restore. If something has emptied the tables, such as the \
				cleanup of a test, make it leave out kv_store, kv_log and kv_snapshot. To begin a new store, stop \
				all instances, empty all three tables, and start again"""));
	}

	private Batch parse(LogPosition position, byte[] payload) {
		if (LogPosition.idOf(payload) != position.id()) {
			throw damage(position.seq(), "is damaged");
		}
		try {
			CodedInputStream input = CodedInputStream.newInstance(payload);
			// Lift the recursion limit: requests were checked when they were admitted,
			// and are nested one level deeper here.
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

	@Override
	public @Nullable LogPosition last() throws SQLException {
		return Iterables
			.getFirst(this.connection.query("SELECT seq, id, total_bytes FROM kv_log ORDER BY seq DESC LIMIT 1",
					(row) -> new LogPosition(row.getLong(1), row.getLong(2), row.getLong(3))), null);
	}

	/** The row that this query has appended, whose payload need not be sent back. */
	private record Appended(long id, Batch batch) {
	}

	/** A row of the result. It has no payload if that would make the page too large. */
	@SuppressWarnings("ArrayRecordComponent") // never compared
	private record StoredRow(LogPosition position, long previousId, long server, byte @Nullable [] payload,
			boolean waitsForStandby) {

		static StoredRow of(ResultSet row) throws SQLException {
			return new StoredRow(new LogPosition(row.getLong(1), row.getLong(2), row.getLong(4)), row.getLong(3),
					row.getLong(5), row.getBytes(6), row.getBoolean(7));
		}

	}

}
