package dev.kvserver.raft.snapshot;

import java.nio.file.Files;
import java.nio.file.Path;

import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.FileDisk;

/**
 * Utilities for directories without subdirectories.
 */
final class FlatDirectories {

	static final Disk DISK = new FileDisk();

	private FlatDirectories() {
	}

	/** Deletes a directory with its files, if it exists. */
	static void delete(Path directory) {
		if (Files.isDirectory(directory)) {
			DISK.list(directory).forEach(DISK::delete);
			DISK.delete(directory);
		}
	}

}
