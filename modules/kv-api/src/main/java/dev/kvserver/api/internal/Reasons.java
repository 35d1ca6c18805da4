package dev.kvserver.api.internal;

import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.concurrent.TimeoutException;

/**
 * Puts failures into words for an operator, who should not need to know Java's
 * exceptions. The message alone is not enough, since for the most common failures it only
 * has the name of a file or a host.
 */
public final class Reasons {

	private Reasons() {
	}

	/** Returns a phrase such as {@code /data/meta: permission denied}. */
	public static String of(Throwable failure) {
		Throwable cause = failure.getCause();
		String message = failure.getMessage();
		if (cause != null && (message == null || message.equals(cause.toString()))) {
			return of(cause);
		}
		return switch (failure) {
			case FileSystemException file when file.getFile() != null -> file.getFile() + ": " + withoutFile(file);
			case UnknownHostException _ -> "unknown host " + message;
			case OutOfMemoryError _ -> "out of memory (" + message + ")";
			case ClosedChannelException _ -> "the file or the connection was closed";
			case TimeoutException _ when message == null -> "there was no response in time";
			default -> (message != null) ? message : "an unexpected error";
		};
	}

	/** Returns a phrase such as {@code permission denied}. */
	public static String withoutFile(FileSystemException failure) {
		return switch (failure) {
			case NoSuchFileException _ -> "no such file or directory";
			case FileAlreadyExistsException _ -> "a file of that name exists";
			case NotDirectoryException _ -> "not a directory";
			case DirectoryNotEmptyException _ -> "the directory is not empty";
			case AccessDeniedException _ -> "permission denied";
			default -> (failure.getReason() != null) ? failure.getReason() : "an error of the file system";
		};
	}

}
