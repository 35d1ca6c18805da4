package dev.kvserver.spring.boot.server.internal.automode;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;

/**
 * Ensures that only one process of this machine opens a server at a port, by locking a
 * file until its context is closed. Otherwise, two instances that start at the same time
 * could both decide to open one.
 */
final class PortLock {

	/** The locks of this process by port. Guarded by the class. */
	private static final Map<Integer, FileLock> HELD = new HashMap<>();

	private PortLock() {
	}

	/**
	 * Releases the lock, so that another process can open a server. Does nothing if this
	 * process does not have it.
	 * @param url the URL of the server
	 */
	static synchronized void release(String url) {
		FileLock held = HELD.remove(URI.create(url).getPort());
		if (held != null) {
			try {
				held.acquiredBy().close();
			}
			catch (IOException ex) {
				// The lock is released when the process ends.
			}
		}
	}

	/**
	 * Tries to acquire the lock.
	 * @param url the URL of the server
	 * @return whether this process may open the server
	 */
	static synchronized boolean tryAcquire(String url) {
		int port = URI.create(url).getPort();
		if (HELD.containsKey(port)) {
			return true;
		}
		Path file = Path.of(System.getProperty("java.io.tmpdir"), "kv-server-" + port + ".lock");
		try {
			FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
			FileLock lock = channel.tryLock();
			if (lock == null) {
				channel.close();
				return false;
			}
			HELD.put(port, lock);
			return true;
		}
		catch (IOException | OverlappingFileLockException ex) {
			// Without a lock, the second server fails to open the port.
			return true;
		}
	}

}
