package dev.kvserver.server.internal.engine.startup;

import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.internal.engine.membership.ConfiguredCluster;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;

import static java.util.Objects.requireNonNull;

/** Decides whether a server without data starts with its newest backup. */
public final class AutomaticRestore {

	private AutomaticRestore() {
	}

	/** Whether the options ask for that. A snapshot that they name comes first. */
	public static boolean isWanted(KvServerOptions options) {
		KvBackup backup = options.store().backup();
		return backup != null && backup.restoresIfEmpty() && options.store().restore() == null;
	}

	/** Whether that applies to the first start of a single server. Blocks on the disk. */
	public static boolean isDueAlone(KvServerOptions options) {
		Path path = options.store().dataDirectory();
		Path wal = options.store().walDirectory();
		if (!isWanted(options) || options.cluster().peers() != null) {
			return false;
		}
		if (path == null) {
			return true;
		}
		MemberData data = new MemberData(path, wal);
		return DataDirectory.isNew(path) && !DirectoryOpener.isOfMember(path, wal)
				&& (data.isRestoring() || !data.hasOwnLog());
	}

	/** Returns the newest backup, {@code null} if there is none. Blocks. */
	public static KvBackup.@Nullable Fetched fetch(KvServerOptions options) {
		return requireNonNull(options.store().backup()).fetch(owner(options, options));
	}

	/** Returns the options that restore a backup. */
	public static KvServerOptions restoring(KvServerOptions options, KvBackup.@Nullable Fetched backup) {
		return (backup != null) ? options.withRestore(new RestoreOptions(backup.file(), 0, backup.name())) : options;
	}

	/**
	 * Describes a server.
	 * @param configured its options
	 * @param used those of its engine, which has other members if it has joined a cluster
	 */
	static BackupOwner owner(KvServerOptions configured, KvServerOptions used) {
		Path path = configured.store().dataDirectory();
		return new BackupOwner(ConfiguredCluster.identity(configured.cluster()).clusterId(),
				configured.cluster().token(), used.cluster().peers() == null,
				(path != null) ? path.resolve(MemberData.BACKUP_WORK) : null, configured.clock());
	}

}
