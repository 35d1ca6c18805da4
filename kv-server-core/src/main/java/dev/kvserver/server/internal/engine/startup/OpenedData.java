package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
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

	/** Data that is in memory, or in files that no later start reads. */
	record Disposable(Storage storage, MemberIdentity identity, FormatLevel format) implements OpenedData {
	}

	/**
	 * Data in a directory, with the file for its index and the free space on its disk.
	 */
	record OnDisk(Storage storage, MemberIdentity identity, FormatLevel format, CheckpointFile checkpoint,
			FreeSpace freeSpace) implements OpenedData {
	}

}
