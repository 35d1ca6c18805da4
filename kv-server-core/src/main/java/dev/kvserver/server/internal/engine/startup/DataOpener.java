package dev.kvserver.server.internal.engine.startup;

import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.storage.Damage;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;

import static java.util.Objects.requireNonNull;

/**
 * Opens the data for the successive engines of a server. Data in memory is kept here, so
 * that it survives the failure of an engine. Used by one thread at a time.
 */
public final class DataOpener implements AutoCloseable {

	private final DiskOptions disk;

	private final @Nullable ConsensusProvider provider;

	private final MemoryStorage memory = new MemoryStorage();

	private boolean opened;

	private @Nullable KvServerOptions configured;

	/** The provider is {@code null} for a server that can never have other members. */
	public DataOpener(DiskOptions disk, @Nullable ConsensusProvider provider) {
		this.disk = disk;
		this.provider = provider;
	}

	/**
	 * Opens the data for an engine, and adds what has to be closed to the closer. Only
	 * restores a snapshot for the first engine.
	 */
	public OpenedData open(KvServerOptions options, Closer closer) {
		OpenedData data = (options.store().dataDirectory() != null)
				? new DirectoryOpener(options, this.disk, consensus(options), closer).open(restores(options))
				: openInMemory(options, closer);
		this.opened = true;
		return data;
	}

	private OpenedData openInMemory(KvServerOptions options, Closer closer) {
		if (restores(options)) {
			RestoreOptions source = requireNonNull(options.store().restore());
			try (DatabaseImport restored = DatabaseImport.open(source.from(), source.bumpRevision())) {
				restored.into(this.memory);
			}
		}
		return OpenedData.inMemory(options, this.memory, closer);
	}

	/** Sets the options of the server, if those of its engines can differ. */
	public void configuredBy(KvServerOptions options) {
		this.configured = options;
	}

	/** Describes the server for the backups of an engine with these options. */
	public BackupOwner backupOwner(KvServerOptions options) {
		return AutomaticRestore.owner((this.configured != null) ? this.configured : options, options);
	}

	private boolean restores(KvServerOptions options) {
		RestoreOptions restore = options.store().restore();
		// A backup is only fetched for an empty directory.
		return restore != null && (!this.opened || restore.backup() != null);
	}

	/**
	 * Returns the failure of a start with the remedy for a member, if the data belongs to
	 * one. Each part of an engine can be the first to find damage.
	 */
	public StorageException withRemedy(KvServerOptions options, StorageException failure) {
		Path path = options.store().dataDirectory();
		return (path != null && !restores(options) && DirectoryOpener.isOfMember(path, options.store().walDirectory()))
				? Damage.inMember(failure) : failure;
	}

	/**
	 * Returns the provider for a member of a cluster, {@code null} for a single server.
	 */
	@Nullable ConsensusProvider consensus(KvServerOptions options) {
		return (options.cluster().peers() != null) ? this.provider : null;
	}

	Disk disk() {
		return this.disk.disk();
	}

	public long segmentBytes() {
		return this.disk.segmentBytes();
	}

	/** Discards data in memory. */
	@Override
	public void close() {
		this.memory.close();
	}

}
