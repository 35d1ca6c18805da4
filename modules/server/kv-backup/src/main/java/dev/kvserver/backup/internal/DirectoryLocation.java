package dev.kvserver.backup.internal;

import java.io.File;
import java.nio.file.Path;

import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupStore;

/**
 * Backups in a directory. In a cluster, it has to be the same one for all members.
 *
 * @param directory the directory
 */
public record DirectoryLocation(Path directory) implements BackupLocation {

	public static DirectoryLocation parse(String path) {
		if (path.isBlank() || (path.startsWith("//") && !path.startsWith("///"))) {
			throw new IllegalArgumentException("expected a path after 'file:', such as file:/backups");
		}
		// Unlike Path, File accepts the slash before the drive in file:///C:/backups.
		return new DirectoryLocation(new File(path.replaceFirst("^///", "/")).toPath().toAbsolutePath().normalize());
	}

	@Override
	public BackupStore open() {
		return new DirectoryStore(this.directory);
	}

	@Override
	public String toString() {
		return "file:" + this.directory;
	}

}
