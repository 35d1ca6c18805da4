package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes and remembers that the files of a store are damaged. RocksDB only verifies
 * the blocks that it reads, so a damaged store usually opens again. Reading all files at
 * each startup would take too long. Instead, a marker file is created when damage is
 * found, and remains until all of the store's files have been verified. Thread-safe.
 */
final class RocksCorruption {

	private static final Logger logger = LoggerFactory.getLogger(RocksCorruption.class);

	private static final String MARK = "DAMAGED";

	private final Path directory;

	private volatile Consumer<String> listener = (problem) -> {
	};

	RocksCorruption(Path directory) {
		this.directory = directory;
	}

	void onFound(Consumer<String> action) {
		this.listener = action;
	}

	/** Converts the failure of an operation, and reports it if it shows damage. */
	StorageException failed(String what, RocksDBException ex) {
		String failure = what + " failed: " + ex.getMessage();
		return isDamage(ex) ? found(failure, ex) : new StorageException(failure, ex);
	}

	/**
	 * Whether an exception indicates damage. RocksDB's Java API identifies missing files
	 * and unreadable sectors only by the message text.
	 */
	private static boolean isDamage(RocksDBException ex) {
		Status status = ex.getStatus();
		String text = String.valueOf(ex.getMessage());
		return (status != null && (status.getCode() == Status.Code.Corruption || isPathNotFound(status)))
				|| text.contains("No such file or directory")
				|| (text.contains("While pread") && text.contains("Input/output error"));
	}

	/**
	 * Detects a missing file by its status, since Windows uses different, localized
	 * messages. RocksDB's Java API reports the "path not found" subcode as
	 * {@code Undefined}. The other I/O errors that it reports that way belong to features
	 * that the store does not use.
	 */
	private static boolean isPathNotFound(Status status) {
		return status.getCode() == Status.Code.IOError && status.getSubCode() == Status.SubCode.Undefined;
	}

	/** Marks the store and notifies the listener. Returns the exception to throw. */
	StorageException found(String failure, @Nullable Throwable cause) {
		String problem = "the store is damaged: " + failure;
		StorageException damage = CorruptionErrors.ofStore(problem, cause);
		try {
			Files.write(this.directory.resolve(MARK), new byte[0]);
		}
		catch (IOException ex) {
			damage.addSuppressed(ex);
		}
		this.listener.accept(problem);
		return damage;
	}

	boolean isMarked() {
		return new FileDisk().exists(this.directory.resolve(MARK));
	}

	/** Called when all files are verified. */
	void unmark() {
		logger.info("The store in {} was damaged, but its files are intact now", this.directory);
		new FileDisk().delete(this.directory.resolve(MARK));
	}

}
