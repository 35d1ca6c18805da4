package dev.kvserver.raft.internal.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import dev.kvserver.api.internal.Reasons;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * Replaces a database by files that {@link Storage#save} has created, here or on another
 * member. The old database is kept until the new one is complete. If this is interrupted,
 * it must be repeated. Blocks on the disk.
 */
final class SavedDatabase {

	/**
	 * The suffix of RocksDB's table files, which hold nearly all data and never change.
	 */
	private static final String TABLE = ".sst";

	private final Disk disk;

	private final Path database;

	private final Path next;

	private final Path previous;

	/**
	 * Creates an instance for a database.
	 * @param disk the disk
	 * @param database the directory of the database, which is closed
	 */
	public SavedDatabase(Disk disk, Path database) {
		this.disk = disk;
		this.database = database;
		this.next = database.resolveSibling(database.getFileName() + ".next");
		this.previous = database.resolveSibling(database.getFileName() + ".previous");
	}

	/**
	 * Replaces the database.
	 * @param files the directory with the files, which is not changed
	 */
	public void install(Path files) {
		this.disk.deleteTree(this.next);
		this.disk.deleteTree(this.previous);
		this.disk.createDirectories(this.next);
		for (Path file : this.disk.list(files)) {
			add(file, this.next.resolve(file.getFileName()));
		}
		this.disk.syncDirectory(this.next);
		this.disk.rename(this.database, this.previous);
		this.disk.rename(this.next, this.database);
		this.disk.syncDirectory(this.database.resolveSibling(".").normalize());
		this.disk.deleteTree(this.previous);
	}

	private void add(Path from, Path to) {
		try {
			if (from.toString().endsWith(TABLE)) {
				linkOrCopy(from, to);
			}
			else {
				Files.copy(from, to);
			}
		}
		catch (IOException ex) {
			throw new StorageException("copying " + from + " to " + to + " failed: " + Reasons.of(ex), ex);
		}
		try (DiskFile file = this.disk.open(to)) {
			file.force();
		}
	}

	private static void linkOrCopy(Path from, Path to) throws IOException {
		try {
			Files.createLink(to, from);
		}
		catch (IOException | UnsupportedOperationException ex) {
			Files.copy(from, to);
		}
	}

}
