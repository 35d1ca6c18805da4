package dev.kvserver.server.internal.engine.startup;

import java.nio.file.Path;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.internal.store.storage.Damage;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;

/**
 * Opens the data for the successive engines of a server. Data in memory is kept here, so
 * that it survives the failure of an engine. Used by one thread at a time.
 */
public final class DataOpener implements AutoCloseable {

	private final DiskOptions disk;

	private final @Nullable ConsensusProvider provider;

	private final MemoryStorage memory = new MemoryStorage();

	private boolean opened;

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
				: OpenedData.inMemory(options, this.memory, closer);
		this.opened = true;
		return data;
	}

	private boolean restores(KvServerOptions options) {
		return !this.opened && options.store().restore() != null;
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
