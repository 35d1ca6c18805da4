package dev.kvserver.server;

import java.nio.file.Path;

/**
 * A snapshot that was saved to a file and verified.
 */
public interface KvSnapshot {

	/** The file. */
	Path file();

	/** The size of the file. */
	long sizeBytes();

	/**
	 * The revision of the store when saving began; the snapshot can also contain later
	 * revisions.
	 */
	long revision();

}
