package dev.kvserver.server;

import dev.kvserver.server.internal.replication.consensus.ConsensusProvider;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import org.jspecify.annotations.Nullable;

/**
 * Opens the data for the successive engines of a server. Data in memory is kept here, so
 * that it survives the failure of an engine. Used by one thread at a time.
 */
final class DataHome implements AutoCloseable {

	private final DiskUse disk;

	private final @Nullable ConsensusProvider provider;

	private final MemoryStorage memory = new MemoryStorage();

	private boolean opened;

	/** The provider is {@code null} for a server that can never have other members. */
	DataHome(DiskUse disk, @Nullable ConsensusProvider provider) {
		this.disk = disk;
		this.provider = provider;
	}

	/**
	 * Opens the data for an engine, and adds what has to be closed to the closer. Only
	 * restores a snapshot for the first engine.
	 */
	DataStore open(KvServerOptions options, Closer closer) {
		DataStore data = (options.store().dataDirectory() != null)
				? new DataOpener(options, this.disk, consensus(options), closer)
					.open(!this.opened && options.store().restore() != null)
				: DataStore.inMemory(options, this.memory, closer);
		this.opened = true;
		return data;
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

	long segmentBytes() {
		return this.disk.segmentBytes();
	}

	/** Discards data in memory. */
	@Override
	public void close() {
		this.memory.close();
	}

}
