package dev.kvserver.backup.internal;

import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.backup.BackupException;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary directory for one task. Objects are staged in files, so that a slow
 * location does not tie up the server's resources. If the workspace is next to a server's
 * data, a task fails before it fills the disk. Used by one thread.
 */
final class Workspace implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(Workspace.class);

	/** Well above the free disk space at which a server starts to reject writes. */
	static final long SERVER_RESERVE_BYTES = 512 << 20;

	private static final long CHECK_BYTES = 16 << 20;

	private final Path directory;

	private final long reserveBytes;

	private long uncheckedBytes;

	private int files;

	/**
	 * Creates a workspace in the given directory, or in the system's temporary directory
	 * if {@code parent} is {@code null}.
	 */
	Workspace(@Nullable Path parent, long reserveBytes) throws IOException {
		this.directory = (parent != null) ? Files.createTempDirectory(Files.createDirectories(parent), "kv-backup")
				: Files.createTempDirectory("kv-backup");
		this.reserveBytes = reserveBytes;
	}

	static Workspace of(BackupOwner owner) throws IOException {
		return new Workspace(owner.workDirectory(), (owner.workDirectory() != null) ? SERVER_RESERVE_BYTES : 0);
	}

	/** Returns the name of a file that does not exist. */
	Path newFile() {
		return this.directory.resolve(Integer.toString(this.files++));
	}

	OutputStream create(Path file) throws IOException {
		return new FilterOutputStream(new BufferedOutputStream(Files.newOutputStream(file), 64 << 10)) {

			@Override
			public void write(byte[] bytes, int offset, int length) throws IOException {
				worked(length);
				this.out.write(bytes, offset, length);
			}

		};
	}

	/** Counts written bytes, and fails on an interrupt or if disk space is low. */
	void worked(long bytes) {
		if (Thread.currentThread().isInterrupted()) {
			throw new CancellationException();
		}
		this.uncheckedBytes += bytes;
		if (this.uncheckedBytes >= CHECK_BYTES) {
			this.uncheckedBytes = 0;
			if (this.reserveBytes > 0 && this.directory.toFile().getUsableSpace() < this.reserveBytes) {
				throw BackupException.invalid(("The temporary files in %s would leave less than %d MB of the disk. "
						+ "Backups need up to three times the size of the database, and 1 GB more")
					.formatted(this.directory.getParent(), this.reserveBytes >> 20));
			}
		}
	}

	@Override
	public void close() {
		delete(this.directory);
	}

	/** Returns the failure of a command whose temporary files cannot be written. */
	static BackupException unwritable(IOException cause) {
		return new BackupException(BackupException.Kind.INVALID, "A local file cannot be written: " + Reasons.of(cause),
				cause);
	}

	/** Deletes the leftovers of an earlier process. */
	static void clean(BackupOwner owner) {
		if (owner.workDirectory() != null && Files.exists(owner.workDirectory())) {
			delete(owner.workDirectory());
		}
	}

	private static void delete(Path directory) {
		try {
			MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
		}
		catch (NoSuchFileException ex) {
			// There is nothing to delete.
		}
		catch (IOException ex) {
			logger.warn("The temporary files in {} cannot be deleted: {}", directory, ex.toString());
		}
	}

}
