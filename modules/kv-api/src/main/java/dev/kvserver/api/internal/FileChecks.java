package dev.kvserver.api.internal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

import org.jspecify.annotations.Nullable;

/**
 * Looks for files. {@link Files#exists} and {@link Files#isDirectory} answer "no" if they
 * cannot tell, so data that the process may not read would seem to be absent. These
 * methods throw an exception instead. They follow links, and block on the disk.
 */
public final class FileChecks {

	private FileChecks() {
	}

	/** Whether there is a file or a directory at a path. */
	public static boolean exists(Path path) throws IOException {
		return attributes(path) != null;
	}

	/** Whether there is a directory at a path. */
	public static boolean isDirectory(Path path) throws IOException {
		BasicFileAttributes attributes = attributes(path);
		return attributes != null && attributes.isDirectory();
	}

	private static @Nullable BasicFileAttributes attributes(Path path) throws IOException {
		try {
			return Files.readAttributes(path, BasicFileAttributes.class);
		}
		catch (NoSuchFileException _) {
			return null;
		}
		catch (FileSystemException ex) {
			// The JDK has no type for the error that a path leads through a regular file.
			Path parent = path.getParent();
			if (ex instanceof AccessDeniedException || parent == null || isDirectory(parent)) {
				throw ex;
			}
			return null;
		}
	}

}
