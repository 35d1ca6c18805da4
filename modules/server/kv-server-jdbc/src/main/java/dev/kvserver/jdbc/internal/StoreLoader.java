package dev.kvserver.jdbc.internal;

import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.function.Supplier;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.jdbc.internal.log.QuotaCheck;
import dev.kvserver.jdbc.internal.log.ReplacedSnapshotException;
import dev.kvserver.jdbc.internal.sql.DatabaseConnection;
import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.jdbc.internal.sql.LogTable;
import dev.kvserver.jdbc.internal.sql.SnapshotTable;
import dev.kvserver.jdbc.internal.sql.StoreTable;
import dev.kvserver.proto.databasepb.Batch;
import dev.kvserver.proto.databasepb.LogCheckpoint;
import dev.kvserver.proto.databasepb.Quota;
import dev.kvserver.proto.databasepb.SnapshotHeader;
import dev.kvserver.proto.databasepb.SnapshotPart;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the newest snapshot of a database into a storage. In empty tables, it first
 * creates the store: a snapshot, which is either empty or has the data of a restored
 * file, and the first row of the log. All methods block.
 */
final class StoreLoader {

	private static final Logger logger = LoggerFactory.getLogger(StoreLoader.class);

	private final KvServerOptions options;

	private final Build build;

	private final DatabaseConnection connection;

	StoreLoader(KvServerOptions options, Build build, DatabaseConnection connection) {
		this.options = options;
		this.build = build;
		this.connection = connection;
	}

	/**
	 * Returns the id of the store, which is created if the tables are empty.
	 * @param restore the file for a new store, {@code null} for none
	 * @param storages creates an empty temporary storage, into which that file is
	 * restored
	 */
	long open(@Nullable RestoreOptions restore, Supplier<Storage> storages) throws SQLException {
		StoreTable store = new StoreTable(this.connection);
		String token = this.options.cluster().token();
		store.checkDurability();
		store.checkSettings(this.options.port().maxRequestBytes());
		long found = store.open(token, this.connection.database().initializeSchema());
		if (found != 0) {
			if (restore != null) {
				logger.warn("{} is not restored, since {} has a store already", restore.from(), location());
			}
			return found;
		}
		// The first log row and the row in kv_store are always written together.
		if (new LogTable(this.connection).last() == null) {
			byte[] first = Batch.newBuilder().setNonce(new SecureRandom().nextLong()).build().toByteArray();
			try (Storage storage = storages.get()) {
				writeFirstSnapshot(restore, storage, new LogPosition(1, LogPosition.idOf(first), 0));
			}
			if (store.create(new SecureRandom().nextLong(1, Long.MAX_VALUE), token, first)) {
				logger.info("Created the store in {}", location());
			}
		}
		return reopen();
	}

	/**
	 * Returns the id of a store that must exist. Tables that are missing or empty are
	 * left alone, since the database may be in the middle of a restore.
	 */
	long reopen() throws SQLException {
		long found = new StoreTable(this.connection).open(this.options.cluster().token(), false);
		if (found == 0) {
			throw StoreTable.damage(this.connection, "The row of the table kv_store is missing");
		}
		return found;
	}

	private String location() {
		return this.connection.database().location();
	}

	private void writeFirstSnapshot(@Nullable RestoreOptions restore, Storage storage, LogPosition position)
			throws SQLException {
		QuotaCheck check = new QuotaCheck(this.options);
		Quota quota = check.requireFirstQuota();
		try (WriteBatch level = storage.newBatch()) {
			if (restore != null) {
				restore(restore, storage);
			}
			else {
				FormatLevel.put(level, this.build.defaultLevel());
				storage.write(level);
			}
		}
		try (Storage.Pinned content = storage.pin()) {
			SnapshotHeader header = SnapshotContent.measure(content, check)
				.setCheckpoint(LogCheckpoint.newBuilder().setQuota(quota))
				.setFormatLevel(FormatLevel.read(storage))
				.setWriter(this.build.version())
				.build();
			QuotaCheck.requireRestored(header);
			new SnapshotTable(this.connection).write(content, position, header);
		}
	}

	private void restore(RestoreOptions source, Storage target) {
		try (DatabaseImport restored = DatabaseImport.open(source.from(), source.bumpRevision(), this.build)) {
			if (!restored.unsaved().isEmpty()) {
				throw new RestoreException("Cannot restore: etcd's log has writes that are missing in its database. "
						+ "Use 'etcdctl snapshot save', or start etcd and stop it with SIGTERM", null);
			}
			restored.into(target, this.options.continueRevisions());
		}
	}

	/** Returns the newest snapshot, if this build can read it. */
	SnapshotTable.Snapshot newest() throws SQLException {
		SnapshotTable.Snapshot snapshot = new SnapshotTable(this.connection).newest();
		if (snapshot == null) {
			throw StoreTable.damage(this.connection,
					"The newest snapshot in the table kv_snapshot, or its row in the table kv_log, is missing");
		}
		SnapshotHeader header = snapshot.header();
		if (header.getFormatLevel() > this.build.maxLevel()) {
			throw new UnsupportedFormatException("The store in " + location(), header.getFormatLevel(),
					header.getWriter(), this.build);
		}
		return snapshot;
	}

	/** Fills an empty storage with a snapshot. */
	void load(SnapshotTable.Snapshot snapshot, Storage target) throws SQLException {
		SnapshotTable table = new SnapshotTable(this.connection);
		SnapshotHeader header = snapshot.header();
		new QuotaCheck(this.options).requireSnapshot(header);
		for (int part = 1; part <= header.getParts(); part++) {
			SnapshotPart entries = table.read(snapshot, part);
			if (entries == null) {
				SnapshotTable.Snapshot newer = table.newest();
				throw (newer != null && newer.id() != snapshot.id()) ? new ReplacedSnapshotException()
						: table.damage(snapshot.position(), part, "is missing");
			}
			SnapshotContent.add(entries, target);
		}
	}

}
