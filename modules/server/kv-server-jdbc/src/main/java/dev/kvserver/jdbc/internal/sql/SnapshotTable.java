package dev.kvserver.jdbc.internal.sql;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

import com.google.common.collect.Iterables;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.proto.databasepb.SnapshotPart;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * Copies of the store, each as of one row of the log. A snapshot is written in parts,
 * each in a transaction of its own. It counts once its header exists, and as long as its
 * row is in the log, which rules out snapshots from a history that the database has lost.
 * <p>
 * No statement reads or changes more than a few megabytes. InnoDB fetches each column
 * that a query names before it filters, so a payload is only selected by its primary key.
 * MySQL writes deleted rows to its binary log, and Group Replication rejects a large
 * transaction, so rows are deleted in steps. All methods block.
 */
public final class SnapshotTable {

	private static final int PART_BYTES = 1 << 20;

	private static final int MAX_DELETED_ROWS = 1_000;

	/**
	 * The maximum size that one statement deletes from the log, not counting the first
	 * row.
	 */
	private static final long MAX_DELETED_BYTES = 4 << 20;

	private static final String DELETE_PART = "DELETE FROM kv_snapshot WHERE id = ? AND part = ?";

	/**
	 * The condition that the kept snapshot still exists. The database can lose recent
	 * commits, and with them a snapshot, between any two statements.
	 */
	private static final String IF_KEPT = " AND " + exists("kv_snapshot WHERE id = ? AND part = 0");

	/**
	 * The part number of a hold: an empty part, which shows that an instance is loading
	 * the snapshot at that log row.
	 */
	private static final int HOLD = -1;

	/** How long a hold counts after its last renewal. */
	private static final Duration HOLD_TIME = Duration.ofMinutes(1);

	private final DatabaseConnection connection;

	public SnapshotTable(DatabaseConnection connection) {
		this.connection = connection;
	}

	/**
	 * Writes a snapshot.
	 * @param content the store after the row
	 * @param position the row
	 * @param header the header, without the number of parts
	 */
	public void write(Storage.Pinned content, LogPosition position, SnapshotHeader header) throws SQLException {
		long id = ThreadLocalRandom.current().nextLong();
		int parts = 0;
		try {
			for (Bucket bucket : Bucket.values()) {
				try (Storage.Scan scan = content.scan(bucket)) {
					for (SnapshotPart part = part(bucket, scan); part.getKeysCount() > 0; part = part(bucket, scan)) {
						insert(id, ++parts, position, part);
					}
				}
			}
			requireParts(id, parts);
		}
		catch (SQLException | StorageException ex) {
			discard(id, parts, ex);
			throw ex;
		}
		insert(id, 0, position, header.toBuilder().setParts(parts).build());
	}

	/**
	 * Deletes the parts of a failed attempt, since repeated attempts could fill the
	 * database. If that fails too, {@link #deleteBefore} deletes them later.
	 */
	private void discard(long id, int parts, Exception failure) {
		try {
			for (int part = 1; part <= parts; part++) {
				this.connection.execute(DELETE_PART, id, part);
			}
		}
		catch (SQLException ex) {
			failure.addSuppressed(ex);
		}
	}

	private static SnapshotPart part(Bucket bucket, Storage.Scan scan) {
		SnapshotPart.Builder part = SnapshotPart.newBuilder().setBucket(bucket.name());
		for (long bytes = 0; bytes < PART_BYTES && scan.next(); bytes += scan.key().length + scan.value().length) {
			part.addKeys(Bytes.wrap(scan.key())).addValues(Bytes.wrap(scan.value()));
		}
		return part.build();
	}

	private void insert(long id, int part, LogPosition position, Message content) throws SQLException {
		byte[] payload = content.toByteArray();
		this.connection.execute(
				"INSERT INTO kv_snapshot (id, part, seq, row_id, checksum, payload, created) "
						+ "VALUES (?, ?, ?, ?, ?, ?, " + this.connection.dialect().now() + ")",
				id, part, position.seq(), position.id(), checksum(payload, position, part), payload);
	}

	/**
	 * Includes the position and the part number, so that a misplaced payload is detected
	 * too.
	 */
	private static long checksum(byte[] payload, LogPosition position, int part) {
		return LogPosition.idOf(payload) + position.id() + part;
	}

	/**
	 * Checks that all parts exist, since a pooler between the instance and the database
	 * can hide that the database has lost commits.
	 */
	private void requireParts(long id, int parts) throws SQLException {
		if (this.connection.number("SELECT COUNT(*) FROM kv_snapshot WHERE id = ? AND part > 0", id) != parts) {
			throw new SQLException("Parts of a snapshot are missing");
		}
	}

	/**
	 * Finds the newest snapshot.
	 * @return {@code null} if there is none
	 * @throws StorageException if its header is damaged
	 */
	public @Nullable Snapshot newest() throws SQLException {
		return Iterables.getFirst(this.connection.query("""
				SELECT id, seq, row_id, total_bytes, checksum,
				(SELECT p.payload FROM kv_snapshot p WHERE p.id = h.id AND p.part = 0), %s
				FROM (SELECT id, seq, row_id, checksum, created,
				(SELECT l.total_bytes FROM kv_log l WHERE l.seq = s.seq AND l.id = s.row_id) AS total_bytes
				FROM kv_snapshot s WHERE part = 0) AS h
				WHERE total_bytes IS NOT NULL ORDER BY seq DESC LIMIT 1""".formatted(ageMillis()), this::snapshot),
				null);
	}

	private Snapshot snapshot(ResultSet row) throws SQLException {
		LogPosition position = new LogPosition(row.getLong(2), row.getLong(3), row.getLong(4));
		SnapshotHeader header = parse(SnapshotHeader.parser(), position, 0, row.getLong(5), row.getBytes(6));
		return new Snapshot(row.getLong(1), position, header, age(row, 7));
	}

	/**
	 * Returns SQL for the age of a row. The database computes it, since a driver reads a
	 * timestamp in the time zone of the JVM or the URL, in which that time may not exist.
	 */
	private String ageMillis() throws SQLException {
		return this.connection.dialect().millisSince("created");
	}

	private static Duration age(ResultSet row, int column) throws SQLException {
		// The age is negative if the clock of the database was set back.
		return Duration.ofMillis(row.getLong(column)).abs();
	}

	/**
	 * Creates or renews the hold with the given id, which protects a snapshot and the
	 * rows after it.
	 */
	public void hold(long id, Snapshot held) throws SQLException {
		if (this.connection.execute(
				"UPDATE kv_snapshot SET created = " + this.connection.dialect().now() + " WHERE id = ? AND part = ?",
				id, HOLD) == 0) {
			insert(id, HOLD, held.position(), SnapshotPart.getDefaultInstance());
		}
	}

	/** Deletes the hold with an id. */
	public void release(long id) throws SQLException {
		this.connection.execute(DELETE_PART, id, HOLD);
	}

	/** Whether an instance is still loading an earlier snapshot than this one. */
	public boolean isOlderSnapshotHeld(Snapshot newer) throws SQLException {
		String query = "SELECT " + ageMillis() + " FROM kv_snapshot WHERE part = ? AND seq < ?";
		return this.connection.query(query, (row) -> age(row, 1), HOLD, newer.position().seq())
			.stream()
			.anyMatch((age) -> age.compareTo(HOLD_TIME) < 0);
	}

	/**
	 * Reads one part of a snapshot.
	 * @param number from 1 to the number in the header
	 * @return {@code null} if the part does not exist
	 * @throws StorageException if it is damaged
	 */
	public @Nullable SnapshotPart read(Snapshot snapshot, int number) throws SQLException {
		List<SnapshotPart> found = this.connection.query(
				"SELECT checksum, payload FROM kv_snapshot WHERE id = ? AND part = ?",
				(row) -> parse(SnapshotPart.parser(), snapshot.position(), number, row.getLong(1), row.getBytes(2)),
				snapshot.id(), number);
		return Iterables.getFirst(found, null);
	}

	private <T> T parse(Parser<T> parser, LogPosition position, int part, long checksum, byte[] payload) {
		try {
			if (checksum(payload, position, part) == checksum) {
				return parser.parseFrom(payload);
			}
		}
		catch (InvalidProtocolBufferException ex) {
			// Reported like a wrong checksum.
		}
		throw damage(position, part, "is damaged");
	}

	/** Returns the failure for a part that is damaged or missing. */
	public StorageException damage(LogPosition position, int part, String problem) {
		return StoreTable.damage(this.connection, "Part %d of the snapshot at row %d in the table kv_snapshot %s"
			.formatted(part, position.seq(), problem));
	}

	/** Deletes the rows of the log and the snapshots that a later snapshot replaces. */
	public void deleteBefore(Snapshot kept) throws SQLException {
		requireParts(kept.id(), kept.header().getParts());
		for (List<LogPosition> rows = replacedRows(0, kept); !rows.isEmpty();) {
			long first = rows.get(0).seq();
			long last = rows.get(rows.size() - 1).seq();
			// Require that the preceding row is gone. If the database has lost the
			// previous deletion, this one would otherwise leave a gap.
			this.connection.execute(
					"DELETE FROM kv_log WHERE seq BETWEEN ? AND ? AND NOT " + exists("kv_log WHERE seq = ?") + IF_KEPT,
					first, last, first - 1, kept.id());
			rows = replacedRows(last, kept);
		}
		for (PartRange replaced : replacedParts(kept)) {
			for (int part = replaced.first(); part <= replaced.last(); part++) {
				this.connection.execute(DELETE_PART + IF_KEPT, replaced.id(), part, kept.id());
			}
		}
	}

	/** Returns as many rows after a given one as one statement may delete. */
	private List<LogPosition> replacedRows(long after, Snapshot kept) throws SQLException {
		List<LogPosition> rows = this.connection.query(
				"SELECT seq, id, total_bytes FROM kv_log WHERE seq > ? AND seq < ? ORDER BY seq LIMIT "
						+ MAX_DELETED_ROWS,
				(row) -> new LogPosition(row.getLong(1), row.getLong(2), row.getLong(3)), after, kept.position().seq());
		return rows.stream()
			.takeWhile((row) -> row.totalBytes() - rows.get(0).totalBytes() <= MAX_DELETED_BYTES)
			.toList();
	}

	private List<PartRange> replacedParts(Snapshot kept) throws SQLException {
		return this.connection.query("SELECT id, MIN(part), MAX(part) FROM kv_snapshot WHERE seq < ? GROUP BY id",
				(row) -> new PartRange(row.getLong(1), row.getInt(2), row.getInt(3)), kept.position().seq());
	}

	/** In MySQL, a DELETE can only read its own table through a derived table. */
	private static String exists(String rows) {
		return "EXISTS (SELECT 1 FROM (SELECT id FROM " + rows + " LIMIT 1) AS found_row)";
	}

	/**
	 * The range of parts that the table has for a snapshot, complete or not, or for a
	 * hold.
	 */
	private record PartRange(long id, int first, int last) {
	}

	/**
	 * A complete snapshot.
	 *
	 * @param id a random number that all of its parts have
	 * @param position the last row that it contains
	 * @param header its header
	 * @param age the time since it was completed, by the clock of the database
	 */
	public record Snapshot(long id, LogPosition position, SnapshotHeader header, Duration age) {
	}

}
