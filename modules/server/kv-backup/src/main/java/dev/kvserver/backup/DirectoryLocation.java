package dev.kvserver.backup;

import java.io.File;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Backups in a directory. In a cluster, all members must share the same directory.
 *
 * @param directory the directory
 */
record DirectoryLocation(Path directory) implements BackupLocation {

	static DirectoryLocation parse(String path) {
		if (path.isBlank() || (path.startsWith("//") && !path.startsWith("///"))) {
			throw new IllegalArgumentException("expected a path after 'file:', such as file:/backups");
		}
		// Unlike Path, File accepts the slash before the drive in file:///C:/backups.
		return new DirectoryLocation(
				new File(decode(path.replaceFirst("^///", "/"))).toPath().toAbsolutePath().normalize());
	}

	/**
	 * Decodes the path of a URL. As in Spring, a path with invalid escapes is left
	 * unchanged.
	 */
	private static String decode(String path) {
		try {
			return URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8);
		}
		catch (IllegalArgumentException ex) {
			return path;
		}
	}

	@Override
	public BackupStore open() {
		return new DirectoryStore(this.directory);
	}

	@Override
	public String toString() {
		return "file:" + this.directory.toString().replace("%", "%25");
	}

}
