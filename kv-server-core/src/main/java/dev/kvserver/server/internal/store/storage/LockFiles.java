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
 * File locks that exclude both other processes and other servers in this JVM.
 * <p>
 * In POSIX, when a process closes any descriptor of a file, all its locks on that file
 * are released. If a second server of this JVM opened the lock file, failed to acquire
 * the lock, and closed the file, other processes could take the lock of the first server.
 * Therefore, each lock file is only opened once, and only closed when this JVM has no
 * lock on it.
 */
final class LockFiles {

	/**
	 * The open lock files, keyed by file identity, which does not depend on the path.
	 * Guarded by the map itself.
	 */
	private static final Map<Object, FileChannel> OPEN = new HashMap<>();

	private LockFiles() {
	}

	/**
	 * Locks a file, which is created if missing. Returns {@code null} if the file is
	 * already locked.
	 */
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
