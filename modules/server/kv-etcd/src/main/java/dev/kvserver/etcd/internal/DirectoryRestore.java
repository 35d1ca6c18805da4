package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.kvserver.api.internal.DirectorySync;
import dev.kvserver.backup.internal.Backups;
import dev.kvserver.backup.internal.RestorePoint;
import dev.kvserver.backup.internal.RestoredState;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;

/**
 * Restores a backup as the data of a single server. A server without ports imports it
 * into a temporary directory, which becomes {@code member} when it is complete. The
 * temporary directory is inside the data directory, since the data directory can be the
 * root of a volume.
 */
final class DirectoryRestore {

	/** The data directory. */
	private final EtcdDirectories target;

	/** Reports the progress of the restore. */
	private final CommandProgress progress;

	DirectoryRestore(EtcdDirectories target, CommandProgress progress) {
		this.target = target;
		this.progress = progress;
	}

	RestoredState restore(Backups backups, RestorePoint point) throws FlagException {
		Path directory = this.target.directory();
		List<Path> missing = new ArrayList<>();
		for (Path each = directory; each != null
				&& Files.notExists(each, LinkOption.NOFOLLOW_LINKS); each = each.getParent()) {
			missing.add(each);
		}
		try {
			// Remove the empty directories that a failed automatic restore leaves.
			Stream.of(this.target.member().resolve("backup-work"), this.target.member())
				.filter((each) -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))
				.forEach((each) -> each.toFile().delete());
			requireEmpty(directory);
			Path work = Files.createTempDirectory(missing.isEmpty() ? directory : Files.createDirectories(directory),
					"unfinished-restore");
			try {
				return restore(backups, point, work);
			}
			finally {
				MoreFiles.deleteRecursively(work, RecursiveDeleteOption.ALLOW_INSECURE);
			}
		}
		catch (IOException ex) {
			throw new FlagException("--data-dir: " + GoFiles.cannotOpen(directory.toString(), ex));
		}
		finally {
			// Only deletes the directories that are still empty.
			missing.forEach((each) -> each.toFile().delete());
		}
	}

	private static void requireEmpty(Path directory) throws IOException, FlagException {
		if (Files.isDirectory(directory)) {
			try (Stream<Path> files = Files.list(directory)) {
				Path found = files.filter((file) -> !file.endsWith("lost+found")).findAny().orElse(null);
				if (found != null) {
					throw new FlagException("--data-dir: " + directory + " is not empty: it contains '"
							+ found.getFileName() + "'. Choose a new directory, or move the content away");
				}
			}
		}
	}

	private RestoredState restore(Backups backups, RestorePoint point, Path work) throws IOException {
		Path snapshot = work.resolve("snapshot");
		Path data = work.resolve("data");
		RestoredState state = backups.restore(point, snapshot, false);
		this.progress.update("Writing the data directory", 0, 0);
		KvServer.open(importOptions(snapshot, data)).close();
		this.progress.requireRunning();
		Files.move(data, this.target.member());
		DirectorySync.sync(this.target.directory());
		return state;
	}

	/**
	 * Keeps the snapshot's format level. The server that later uses the data may have a
	 * level limit or run an older release, and a raised level cannot be lowered.
	 */
	static KvServerOptions importOptions(Path snapshot, Path data) {
		// Disable the quota: the eventual server's quota is unknown, and an alarm would
		// persist.
		StoreOptions store = StoreOptions.builder()
			.dataDirectory(data)
			.restore(RestoreOptions.of(snapshot))
			.quotaBytes(-1)
			.build();
		return KvServerOptions.builder()
			.store(store)
			.memoryBytes(MemoryPlan.inOwnProcess(MemoryPlan.heapBytes()))
			.maxFormatLevel(1)
			.build();
	}

}
