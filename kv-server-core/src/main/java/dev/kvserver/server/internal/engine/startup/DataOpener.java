package dev.kvserver.server.internal.engine.startup;

import java.nio.file.Path;
import java.util.concurrent.Executor;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.MemberLogReader;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataFile;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.RocksLibrary;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;

/**
 * Holds what a server's successive engines need to open their data: the disk, the backup
 * location, and the {@link DataStart} of the next engine. Data in memory is kept here, so
 * that it survives the failure of an engine. Used by one thread at a time.
 */
public final class DataOpener implements AutoCloseable {

	/** Gives each read of the backup location its own thread, since it can hang. */
	public static final Executor FETCHING = (task) -> DaemonThreads.create("kv-backup-fetch", task).start();

	private final DiskOptions disk;

	private final MemoryStorage memory = new MemoryStorage();

	/** How the next engine starts, or {@code null} until that is known. */
	private volatile @Nullable DataStart start;

	private @Nullable BackupLocationReader location;

	public DataOpener(DiskOptions disk) {
		this.disk = disk;
	}

	/** Returns access to the files of a data directory without opening the store. */
	public static MemberData files(Disk disk, DataLayout layout) {
		return new MemberData(disk, layout,
				() -> MemberLogReader.find().map((found) -> found.isWaiting(disk, layout)).orElse(false));
	}

	/** Returns {@code null} for data in memory. */
	public @Nullable MemberData files(KvServerOptions options) {
		DataLayout layout = DataLayout.of(options.store());
		return (layout != null) ? files(this.disk.disk(), layout) : null;
	}

	public Build build() {
		return this.disk.build();
	}

	/**
	 * Rejects a data directory that requires another release, or for which the RocksDB
	 * library is missing or too old. Changes nothing.
	 */
	public void requireSupport(KvServerOptions options) {
		Path directory = options.store().dataDirectory();
		if (directory != null) {
			DataDirectory.requireSupport(this.disk.disk(), directory, build());
			RocksLibrary.requireFor(DataFile.DATABASE.in(directory));
		}
	}

	/** Sets how the next engine starts, overriding its options. */
	public void setStart(DataStart next) {
		this.start = next;
	}

	/** Returns how the next engine starts. */
	public DataStart start(KvServerOptions options) {
		DataStart next = this.start;
		return (next != null) ? next : DataStart.of(options);
	}

	/** Makes later engines skip the restore and the startup check. Any thread. */
	public void admitted() {
		this.start = new DataStart(null, false, true);
	}

	/** Makes later engines skip the restore, since a snapshot is only restored once. */
	public void restored(DataStart used) {
		this.start = new DataStart(null, used.forced(), used.admitted());
	}

	/** Returns the storage of a single server without a data directory. */
	public MemoryStorage memory() {
		return this.memory;
	}

	/** Returns the reader of the backup location, the same for all engines. */
	public BackupLocationReader location(KvServerOptions options) {
		if (this.location == null) {
			this.location = new BackupLocationReader(options.store().backup(), backupOwner(options), Clock.system(),
					FETCHING);
		}
		return this.location;
	}

	/** Describes a server for its backups. */
	public static BackupOwner backupOwner(KvServerOptions options) {
		ClusterOptions cluster = options.cluster();
		DataLayout layout = DataLayout.of(options.store());
		return new BackupOwner(MemberIdentity.of(cluster).clusterId(), cluster.token(), options.name(),
				cluster.peers() == null, (layout != null) ? layout.path(DataFile.BACKUP_WORK) : null, options.clock());
	}

	/**
	 * Adds the recovery advice for cluster members to a startup failure, if the data
	 * belongs to a member. This is done here because any part of an engine can be the
	 * first to detect corruption.
	 */
	public StorageException withRemedy(KvServerOptions options, StorageException failure) {
		MemberData files = files(options);
		return (files != null && start(options).restore() == null && files.hasFilesOfMember())
				? CorruptionErrors.inMember(failure) : failure;
	}

	public DiskOptions disk() {
		return this.disk;
	}

	/** Discards data in memory. */
	@Override
	public void close() {
		this.memory.close();
	}

}
