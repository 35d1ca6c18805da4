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
 * row is in the log, which rules out one of a history that the database has lost. All
 * methods block.
 */
public final class SnapshotTable {

	private static final int PART_BYTES = 1 << 20;

	private static final int DELETED_ROWS_MAX = 10_000;

	/**
	 * The number of a part without content, whose writer loads the snapshot of its row.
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
			// Otherwise repeated attempts could fill the database.
			delete(id);
			throw ex;
		}
		insert(id, 0, position, header.toBuilder().setParts(parts).build());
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

	/** Also detects a payload in the place of another one. */
	private static long checksum(byte[] payload, LogPosition position, int part) {
		return LogPosition.idOf(payload) + position.id() + part;
	}

	/** A pool between the instance and the database can hide that it has gone back. */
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
				SELECT s.id, s.seq, s.row_id, l.total_bytes, s.checksum, s.payload, s.created, %s
				FROM kv_snapshot s JOIN kv_log l ON l.seq = s.seq AND l.id = s.row_id
				WHERE s.part = 0 ORDER BY s.seq DESC LIMIT 1""".formatted(this.connection.dialect().now()),
				this::snapshot), null);
	}

	private Snapshot snapshot(ResultSet row) throws SQLException {
		LogPosition position = new LogPosition(row.getLong(2), row.getLong(3), row.getLong(4));
		SnapshotHeader header = parse(SnapshotHeader.parser(), position, 0, row.getLong(5), row.getBytes(6));
		return new Snapshot(row.getLong(1), position, header, age(row, 7));
	}

	/** Returns the time between a column and the next one, which has the present time. */
	private static Duration age(ResultSet row, int column) throws SQLException {
		// The age is negative if the clock of the database was set back.
		return Duration.between(row.getTimestamp(column).toInstant(), row.getTimestamp(column + 1).toInstant()).abs();
	}

	/** Creates or renews the hold with an id on a snapshot and the rows after it. */
	public void hold(long id, Snapshot held) throws SQLException {
		if (this.connection.execute(
				"UPDATE kv_snapshot SET created = " + this.connection.dialect().now() + " WHERE id = ?", id) == 0) {
			insert(id, HOLD, held.position(), SnapshotPart.getDefaultInstance());
		}
	}

	/** Deletes the hold or the snapshot with an id. */
	public void delete(long id) throws SQLException {
		this.connection.execute("DELETE FROM kv_snapshot WHERE id = ?", id);
	}

	/** Whether an instance is still loading an earlier snapshot than this one. */
	public boolean isHeldBefore(Snapshot newer) throws SQLException {
		String query = "SELECT created, " + this.connection.dialect().now()
				+ " FROM kv_snapshot WHERE part = ? AND seq < ?";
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
		long end = kept.position().seq();
		for (long seq = this.connection.number("SELECT MIN(seq) FROM kv_log"); seq < end; seq += DELETED_ROWS_MAX) {
			// The database can go back between any two statements.
			this.connection.execute(
					"DELETE FROM kv_log WHERE seq < ? AND EXISTS (SELECT 1 FROM kv_snapshot WHERE id = ? AND part = 0)",
					Math.min(end, seq + DELETED_ROWS_MAX), kept.id());
		}
		this.connection.execute("DELETE FROM kv_snapshot WHERE seq < (SELECT MIN(seq) FROM kv_log)");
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
