package dev.kvserver.server.internal.shared.failure;

import dev.kvserver.server.failure.StorageException;

/**
 * Thrown when an option needs a library that is not on the class path.
 */
public final class MissingLibraryException extends StorageException {

	private static final long serialVersionUID = 1L;

	private final String library;

	private MissingLibraryException(String need, String library) {
		super(need + ", and " + library + " is not on the class path", null);
		this.library = library;
	}

	/**
	 * Checks that RocksDB is on the class path, without loading its native library.
	 * Applications that keep their data in memory can exclude it.
	 * @param user what needs it, for the message
	 * @throws MissingLibraryException if it is missing
	 */
	public static void requireRocksDb(String user) {
		try {
			Class.forName("org.rocksdb.RocksDB", false, MissingLibraryException.class.getClassLoader());
		}
		catch (ClassNotFoundException ex) {
			throw new MissingLibraryException(user + " needs RocksDB", "org.rocksdb:rocksdbjni");
		}
	}

	/**
	 * Creates the exception for a server that others can reach without a Raft library.
	 * @return the exception
	 */
	public static MissingLibraryException ofCluster() {
		return new MissingLibraryException("a cluster or a peer port needs a Raft library",
				"dev.kvserver:kv-server-raft");
	}

	/**
	 * Returns the library to add.
	 * @return the group and artifact, separated by a colon
	 */
	public String library() {
		return this.library;
	}

}
