package dev.kvserver.api.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The permissions that restrict access to a new file to its owner. Windows has no POSIX
 * permissions, and a file there inherits the access rules of its directory.
 */
public enum OwnerOnly {

	/** A file that can be read and written. */
	FILE("rw-------"),

	/** A directory that can be read, written and entered. */
	DIRECTORY("rwx------");

	private final String permissions;

	OwnerOnly(String permissions) {
		this.permissions = permissions;
	}

	/**
	 * Returns the attributes with which to create a path; empty if the file system has no
	 * POSIX permissions.
	 */
	public FileAttribute<?>[] attributes(Path path) {
		if (!hasPermissions(path)) {
			return new FileAttribute<?>[0];
		}
		return new FileAttribute<?>[] {
				PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(this.permissions)) };
	}

	/**
	 * Whether a path has the permissions that {@link #attributes} returns. Always
	 * {@code true} if the file system has no POSIX permissions. Does not follow symbolic
	 * links.
	 */
	public boolean matches(Path path) throws IOException {
		return !hasPermissions(path) || Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS)
			.equals(PosixFilePermissions.fromString(this.permissions));
	}

	private static boolean hasPermissions(Path path) {
		return path.getFileSystem().supportedFileAttributeViews().contains("posix");
	}

}
