package dev.kvserver.server.internal.engine.startup;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.internal.engine.membership.MemberTasks;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;

/**
 * Where the log of an engine is: in its own files or memory ({@link OwnLog}), or shared
 * with other servers. The engine calls the methods in their order here, and they may
 * block on the disk.
 */
public interface LogSource {

	/** Returns what opens a data directory for this log. */
	default DirectoryOpener directory(DirectoryOpener.Context context) {
		return new DirectoryOpener(context);
	}

	/**
	 * Opens the data of a server that has no data directory.
	 * @param options the options of the engine
	 * @param start how it starts from its data
	 * @param kept a storage that all engines of the server get, and which is empty at
	 * first
	 * @param build says which formats are read and written
	 * @param closer receives everything that is opened
	 */
	default OpenedData openInMemory(KvServerOptions options, DataStart start, MemoryStorage kept, Build build,
			Closer closer) {
		RestoreOptions source = start.restore();
		if (source != null) {
			try (DatabaseImport restored = DatabaseImport.open(source.from(), source.bumpRevision(), build)) {
				restored.into(kept, false);
			}
		}
		return OpenedData.inMemory(options, start, kept, build, closer);
	}

	/** Loads the members of the cluster. */
	Membership members(KvServerOptions options, OpenedData data);

	/** Opens the consensus, which applies no new entries before it is started. */
	Consensus open(ConsensusParts parts);

	/** Returns the work that this log adds to that of every server. */
	MemberTasks tasks(MemberTasks.Context context);

	/** Returns who decides that there is no space for writes. */
	SpaceAuthority spaceAuthority();

	/** Who decides that there is no space for writes. */
	enum SpaceAuthority {

		/** The server is alone, so a full disk needs no alarm in the log. */
		SERVER,

		/** Each member raises the alarm for all, as in etcd. */
		EACH_MEMBER,

		/** Members only report their shortage, and the leader raises the alarm. */
		LEADER,

		/**
		 * All members have the same limits, so each refuses writes by itself, and the log
		 * has no alarm.
		 */
		NOBODY

	}

}
