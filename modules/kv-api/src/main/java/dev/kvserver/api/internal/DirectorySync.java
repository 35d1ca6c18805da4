package dev.kvserver.api.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** Makes the creation, renaming and deletion of files durable. */
public final class DirectorySync {

	private DirectorySync() {
	}

	/**
	 * Blocks until the entries of a directory are on the disk. Does nothing on Windows,
	 * where Java cannot open a directory.
	 * @throws IOException if the system supports syncing a directory, but the sync fails
	 */
	public static void sync(Path directory) throws IOException {
		if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
			try (FileChannel channel = FileChannel.open(directory)) {
				channel.force(true);
			}
		}
	}

}
