package dev.kvserver.etcd.internal.log;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;

/**
 * Converts file errors to Go's messages.
 */
public final class GoFiles {

	private GoFiles() {
	}

	/**
	 * The message for a file that cannot be opened.
	 * @param file the file, as the user has written it
	 * @param failure the exception
	 * @return the message, which matches Go's for the most common causes
	 */
	public static String cannotOpen(String file, IOException failure) {
		return "open " + file + ": " + reason(failure);
	}

	private static String reason(IOException failure) {
		if (failure instanceof NoSuchFileException) {
			return "no such file or directory";
		}
		if (failure instanceof AccessDeniedException) {
			return "permission denied";
		}
		String reason = (failure instanceof FileSystemException ex) ? ex.getReason() : failure.getMessage();
		return (reason != null) ? reason.toLowerCase(Locale.ROOT) : failure.toString();
	}

}
