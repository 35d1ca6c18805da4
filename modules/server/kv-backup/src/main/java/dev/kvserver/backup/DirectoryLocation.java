package dev.kvserver.backup;

import java.nio.file.Path;

/**
 * Backups in a directory. In a cluster, it has to be the same one for all members.
 *
 * @param directory the directory
 */
record DirectoryLocation(Path directory) implements BackupLocation {

	static DirectoryLocation parse(String path) {
		if (path.isBlank() || (path.startsWith("//") && !path.startsWith("///"))) {
			throw new IllegalArgumentException("expected a path after 'file:', such as file:/backups");
		}
		return new DirectoryLocation(Path.of(path.replaceFirst("^///", "/")).toAbsolutePath().normalize());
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
