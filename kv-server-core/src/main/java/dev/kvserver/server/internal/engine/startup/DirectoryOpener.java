package dev.kvserver.server.internal.engine.startup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.TermStart;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.replication.log.SegmentLog;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.RocksOptions;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.SyncPolicy;

import static java.util.Objects.requireNonNull;

/**
 * Opens the data directory of a single server, or creates it from a snapshot. A subclass
 * opens the directory of a server that uses another kind of log.
 */
public class DirectoryOpener {

	private static final int BATCH_BYTES = 1 << 20;

	protected final KvServerOptions options;

	protected final MemberData files;

	protected final Disk disk;

	protected final Closer closer;

	private final DataStart start;

	private final long segmentBytes;

	private final Build build;

	public DirectoryOpener(Context context) {
		this.options = context.options();
		this.start = context.start();
		this.files = context.files();
		this.disk = context.disk().disk();
		this.segmentBytes = context.disk().segmentBytes();
		this.build = context.disk().build();
		this.closer = context.closer();
	}

	/**
	 * Locks the directory and opens its database. The caller then creates its log, and
	 * calls {@link DataDirectory#complete()}. Blocks on the disk.
	 */
	public Opened open() {
		Path path = requireNonNull(this.options.store().dataDirectory());
		return (this.start.restore() != null) ? restore(this.start.restore(), path) : openExisting(path);
	}

	private Opened openExisting(Path path) {
		MemberIdentity computed = identity();
		DataDirectory directory = this.closer
			.add(DataDirectory.open(this.disk, path, this.options.store().walDirectory(), computed, this.build));
		if (directory.isFresh() && this.files.hasFilesOfMember()) {
			throw lostMeta(path);
		}
		prepare(directory, computed);
		Storage storage = this.closer.add(openStorage(directory));
		if (directory.isFresh() && AppliedIndex.read(storage) > 0) {
			throw lostMeta(path);
		}
		return open(directory, storage, directory.isFresh());
	}

	private static StorageException lostMeta(Path path) {
		return CorruptionErrors
			.ofServer("The data directory %s has no file 'meta', although its store or its log was used before"
				.formatted(path));
	}

	/** Returns the ids for a directory that has none yet. */
	protected MemberIdentity identity() {
		return MemberIdentity.of(this.options.cluster());
	}

	/** Called when an existing directory is locked, before its database is opened. */
	protected void prepare(DataDirectory directory, MemberIdentity computed) {
		if (this.files.hasFilesOfMember()) {
			throw new StorageException(
					"The data directory %s belongs to a member of a cluster. Start the server as a member, or force a "
						.formatted(this.options.store().dataDirectory())
							+ "new cluster that only consists of this member",
					null);
		}
	}

	/**
	 * Changes nothing unless the file is valid and the directory is empty.
	 */
	private Opened restore(RestoreOptions source, Path path) {
		Path wal = this.options.store().walDirectory();
		if (FileDisk.isDirectory(path)) {
			DataDirectory.requireRestorable(this.disk, path, (wal != null && FileDisk.isDirectory(wal)) ? wal : null);
		}
		try (DatabaseImport restored = DatabaseImport.open(source.from(), source.bumpRevision(), this.build)) {
			List<InternalRaftRequest> unsaved = restored.unsaved();
			if (!unsaved.isEmpty() && source.bumpRevision() > 0) {
				throw new RestoreException(
						"Cannot increase the revision: etcd's log has writes that are missing in its "
								+ "database. Start once without increasing it, or stop etcd with SIGTERM first",
						null);
			}
			DataDirectory directory = this.closer
				.add(DataDirectory.openToRestore(this.disk, path, wal, identity(restored, source), this.build));
			Storage storage = this.closer.add(openStorage(directory));
			importInto(directory, storage, restored, source);
			if (!unsaved.isEmpty()) {
				writeLog(unsaved, directory, storage);
			}
			return open(directory, storage, unsaved.isEmpty());
		}
	}

	/**
	 * Returns the ids for restored data, or rejects the data before any file is changed.
	 */
	protected MemberIdentity identity(DatabaseImport restored, RestoreOptions source) {
		return MemberIdentity.of(this.options.cluster());
	}

	/** Writes restored data to the new database. */
	protected void importInto(DataDirectory directory, Storage storage, DatabaseImport restored,
			RestoreOptions source) {
		restored.into(storage, raisesRevision(source));
	}

	/** A backup that the server has just fetched has a safe revision already. */
	protected boolean raisesRevision(RestoreOptions source) {
		return this.options.continueRevisions() && source.backup() == null;
	}

	/**
	 * Writes requests that are not in the database to the new log, from which they are
	 * replayed at startup.
	 */
	private void writeLog(List<InternalRaftRequest> requests, DataDirectory directory, Storage storage) {
		Membership self = Membership.load(storage, directory.identity().memberId(), ClusterOptions.DEFAULTS.peerUrls(),
				this.options.version());
		try (Log log = SegmentLog.open(this.disk, directory.logDirectory(), this.segmentBytes, true)) {
			log.append(TermStart.entries(log, self, this.options.name(), this.options.cluster().peerUrls(), 0));
			List<LogEntry> batch = new ArrayList<>();
			long bytes = 0;
			for (int i = 0; i < requests.size(); i++) {
				batch.add(new LogEntry(log.lastIndex() + 1 + batch.size(), log.term(), requests.get(i), null));
				bytes += requests.get(i).getSerializedSize();
				if (bytes >= BATCH_BYTES || i == requests.size() - 1) {
					log.append(batch);
					batch = new ArrayList<>();
					bytes = 0;
				}
			}
		}
	}

	protected Storage openStorage(DataDirectory directory) {
		RocksOptions rocksOptions = RocksOptions.DEFAULTS.withBlockCacheBytes(this.options.store().blockCacheBytes());
		return RocksStorage.open(directory.databaseDirectory(), rocksOptions);
	}

	private Opened open(DataDirectory directory, Storage storage, boolean withoutLog) {
		FormatLevel format = new FormatLevel(storage, this.build, directory::raiseLevel);
		CheckpointFile index = new CheckpointFile(this.disk, directory.indexFile(), CheckpointFile.DEFAULT_MIN_CHANGES);
		OpenedData data = new OpenedData.OnDisk(storage, directory.identity(), format, index, directory.freeSpace());
		return new Opened(directory, data, withoutLog);
	}

	/** Opens the log of a single server, or creates it. Blocks on the disk. */
	public SegmentLog openOwnLog(Opened opened) {
		return this.closer
			.add(SegmentLog.open(this.disk, opened.directory().logDirectory(), this.segmentBytes, opened.withoutLog(),
					this.options.sync() instanceof SyncPolicy.Interval, AppliedIndex.read(opened.data().storage())));
	}

	/**
	 * Deletes a member's history file, since a stale file would mislead a later startup.
	 */
	public void deleteHistory() {
		Path path = this.files.layout().path(DataFile.HISTORY);
		if (this.disk.exists(path)) {
			this.disk.delete(path);
		}
	}

	/**
	 * What is opened, and how.
	 *
	 * @param options the options of the engine
	 * @param start how it starts from its data
	 * @param files the data directory
	 * @param disk the disk and the build
	 * @param closer receives everything that is opened
	 */
	public record Context(KvServerOptions options, DataStart start, MemberData files, DiskOptions disk, Closer closer) {
	}

	/**
	 * A locked directory whose log is not open yet.
	 *
	 * @param directory the directory
	 * @param data its data
	 * @param withoutLog whether it is new, and no restore has written a log
	 */
	public record Opened(DataDirectory directory, OpenedData data, boolean withoutLog) {
	}

}
