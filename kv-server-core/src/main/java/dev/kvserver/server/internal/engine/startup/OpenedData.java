package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.store.mvcc.CheckpointFile;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.FreeSpace;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.Storage;

/** The opened data of a server, on disk or in memory. */
public sealed interface OpenedData {

	/** Returns the data of a storage that no later start reads. */
	static OpenedData disposable(Storage storage, MemberIdentity identity, Build build) {
		return new Disposable(storage, identity, new FormatLevel(storage, build));
	}

	/** Returns the database. */
	Storage storage();

	/** Returns the ids of cluster and member. */
	MemberIdentity identity();

	/** Returns the active format level. */
	FormatLevel format();

	default long clusterId() {
		return identity().clusterId();
	}

	default long memberId() {
		return identity().memberId();
	}

	/** Returns the size with the history, which the quota and the alerts compare. */
	default long sizeBytes(MvccStore store) {
		return storage().sizeBytes();
	}

	/** Returns the part of that size which no defragmentation frees. */
	default long sizeInUseBytes(MvccStore store) {
		return store.sizeInUseBytes();
	}

	/** Data that is in memory, or in files that no later start reads. */
	record Disposable(Storage storage, MemberIdentity identity, FormatLevel format) implements OpenedData {

		/** The files differ between the instances, which have to agree on the limit. */
		@Override
		public long sizeBytes(MvccStore store) {
			return this.storage.isInHeap() ? this.storage.sizeBytes() : store.footprint().sizeBytes();
		}

		@Override
		public long sizeInUseBytes(MvccStore store) {
			return sizeBytes(store);
		}

	}

	/**
	 * Data in a directory, with the file for its index and the free space on its disk.
	 */
	record OnDisk(Storage storage, MemberIdentity identity, FormatLevel format, CheckpointFile checkpoint,
			FreeSpace freeSpace) implements OpenedData {
	}

}
