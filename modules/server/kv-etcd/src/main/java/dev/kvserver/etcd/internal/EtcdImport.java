package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An import of etcd's data, which lasts until this server has started with the data. A
 * lock prevents other processes from importing it at the same time.
 */
final class EtcdImport {

	private static final Logger logger = LoggerFactory.getLogger(EtcdImport.class);

	private static final String LOCK = "importing";

	private final EtcdDirectories directories;

	private final FileChannel lock;

	private EtcdImport(EtcdDirectories directories, FileChannel lock) {
		this.directories = directories;
		this.lock = lock;
	}

	/**
	 * Begins an import after the files were moved.
	 * @throws FatalException if another process imports them
	 */
	static EtcdImport begin(EtcdDirectories directories) throws FatalException {
		try {
			FileChannel lock = FileChannel.open(directories.replaced().resolve(LOCK), StandardOpenOption.CREATE,
					StandardOpenOption.WRITE);
			if (isTaken(lock)) {
				lock.close();
				throw new FatalException("another process imports the data of etcd", "data-dir",
						directories.directory().toString());
			}
			return new EtcdImport(directories, lock);
		}
		catch (IOException ex) {
			throw new FatalException("failed to import the data of etcd", "error", ex.toString());
		}
	}

	private static boolean isTaken(FileChannel lock) throws IOException {
		try {
			return lock.tryLock() == null;
		}
		catch (OverlappingFileLockException ex) {
			return true;
		}
	}

	/** Called when this server has started. */
	void complete() throws FatalException {
		try {
			this.directories.noteImport();
			release();
		}
		catch (IOException ex) {
			throw new FatalException("failed to complete the import", "error", ex.toString());
		}
	}

	private void release() throws IOException {
		Files.deleteIfExists(this.directories.replaced().resolve(LOCK));
		this.lock.close();
	}

	/**
	 * Called if this server cannot start and has not served any client. Deletes the copy
	 * and moves the files back, so that an etcd can be started with them. Otherwise, etcd
	 * would start without data.
	 */
	void giveBack() {
		Path member = this.directories.member();
		try {
			if (this.directories.log() != null || this.directories.hasEtcdData()) {
				throw new IOException("the files are in several directories");
			}
			if (Files.exists(member)) {
				MoreFiles.deleteRecursively(member, RecursiveDeleteOption.ALLOW_INSECURE);
			}
			release();
			Files.move(this.directories.replaced(), member);
		}
		catch (IOException | UncheckedIOException ex) {
			logger.atError()
				.addKeyValue("kept", this.directories.replaced())
				.addKeyValue("error", ex.toString())
				.log("the files of etcd were not moved back; move them before you start an etcd");
		}
	}

}
