package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Locks on files, against other processes and within this one.
 * <p>
 * In POSIX, when a process closes any descriptor of a file, all its locks on that file
 * are released. If a second server of this JVM opened the lock file, was refused, and
 * closed it, other processes could take the lock of the first server. Therefore, each
 * lock file is only opened once, and only closed when this JVM has no lock on it.
 */
final class LockFiles {

	/**
	 * By the identity of the file, which does not depend on its path; guarded by itself.
	 */
	private static final Map<Object, FileChannel> OPEN = new HashMap<>();

	private LockFiles() {
	}

	/** Locks a file, which is created if missing; null if it is locked. */
	static Disk.@Nullable Lock tryLock(Path file) {
		synchronized (OPEN) {
			FileChannel known = Files.exists(file) ? OPEN.get(identity(file)) : null;
			FileChannel channel = (known != null) ? known
					: FileDisk.channel(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
			Object identity = identity(file);
			OPEN.put(identity, channel);
			boolean mayClose = true;
			boolean held = false;
			try {
				FileLock lock = channel.tryLock();
				held = lock != null;
				return held ? () -> release(file, identity, channel) : null;
			}
			catch (OverlappingFileLockException ex) {
				// Held by this JVM, possibly by classes of another class loader.
				mayClose = false;
				return null;
			}
			catch (IOException ex) {
				throw FileDisk.failed("locking " + file, ex);
			}
			finally {
				if (!held && mayClose) {
					release(file, identity, channel);
				}
			}
		}
	}

	private static void release(Path file, Object identity, FileChannel channel) {
		synchronized (OPEN) {
			OPEN.remove(identity, channel);
			FileDisk.close(file, channel);
		}
	}

	private static Object identity(Path file) {
		try {
			Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
			return (key != null) ? key : file.toRealPath();
		}
		catch (IOException ex) {
			throw FileDisk.failed("locking " + file, ex);
		}
	}

}
