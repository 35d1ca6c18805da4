package dev.kvserver.server.internal.engine.startup;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.replication.log.Log;
import dev.kvserver.server.internal.replication.log.MemoryLog;
import dev.kvserver.server.internal.store.mvcc.AppliedIndex;
import dev.kvserver.server.internal.store.mvcc.CheckpointFile;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.FreeSpace;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.KvServerOptions;

/**
 * The opened data of a server, on disk or in memory.
 *
 * @param storage the database
 * @param log the write-ahead log; {@code null} for a member of a cluster, where the
 * consensus has the log
 * @param identity the ids of cluster and member
 * @param format the active format level
 * @param checkpoint the file for the index, {@code null} for data in memory
 * @param freeSpace the free space on the disk, {@code null} for data in memory
 * @param files the data directory, {@code null} for data in memory
 * @param start how the data was opened
 */
public record OpenedData(Storage storage, @Nullable Log log, MemberIdentity identity, FormatLevel format,
		@Nullable CheckpointFile checkpoint, @Nullable FreeSpace freeSpace, @Nullable MemberData files,
		DataStart start) {

	/** Uses the existing data of a storage, which is closed by the caller. */
	static OpenedData inMemory(KvServerOptions options, DataStart start, MemoryStorage storage, Build build,
			Closer closer) {
		storage.resume();
		return new OpenedData(storage,
				closer.add(MemoryLog.after(AppliedIndex.read(storage), AppliedIndex.readTerm(storage))),
				MemberIdentity.of(options.cluster()), new FormatLevel(storage, build), null, null, null, start);
	}

	public long clusterId() {
		return this.identity.clusterId();
	}

	public long memberId() {
		return this.identity.memberId();
	}

}
