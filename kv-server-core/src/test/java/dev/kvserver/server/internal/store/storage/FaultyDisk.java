package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * The disk of the machine, with failures on demand. Thread-safe.
 */
public final class FaultyDisk implements Disk {

	private final AtomicLong syncs = new AtomicLong();

	private final Disk disk = new FileDisk();

	private volatile boolean full;

	private volatile long freeBytes = Long.MAX_VALUE;

	private volatile boolean syncsFail;

	private volatile boolean deletionsFail;

	private final AtomicReference<@Nullable PendingError> pendingError = new AtomicReference<>();

	/**
	 * Makes every write fail half-way that would make a file larger.
	 */
	public void fillUp() {
		this.full = true;
	}

	/**
	 * Ends the effect of {@link #fillUp()}.
	 */
	public void makeSpace() {
		this.full = false;
	}

	/**
	 * Limits the reported free space. Writes are not affected.
	 * @param bytes the free space
	 */
	public void reportFreeSpace(long bytes) {
		this.freeBytes = bytes;
	}

	/**
	 * Makes every sync fail and discard what was written since the last one, as operating
	 * systems may do.
	 */
	public void failSyncs() {
		this.syncsFail = true;
	}

	/**
	 * Ends the effect of {@link #failSyncs()}.
	 */
	public void repair() {
		this.syncsFail = false;
	}

	/**
	 * Makes every deletion fail, except for temporary files.
	 */
	public void failDeletions() {
		this.deletionsFail = true;
	}

	/**
	 * Makes the next write or creation of a file by a thread fail with an error.
	 * @param thread the name of the thread
	 * @param error the error
	 */
	public void failOnce(String thread, Error error) {
		this.pendingError.set(new PendingError(thread, error));
	}

	private void failIfDue() {
		PendingError due = this.pendingError.get();
		if (due != null && Thread.currentThread().getName().equals(due.thread)
				&& this.pendingError.compareAndSet(due, null)) {
			throw due.error;
		}
	}

	/** The number of times that a file was to be synced. */
	public long syncCount() {
		return this.syncs.get();
	}

	@Override
	public DiskFile open(Path file) {
		return new FaultyFile(file, this.disk.open(file));
	}

	@Override
	public DiskFile create(Path file) {
		failIfDue();
		return new FaultyFile(file, this.disk.create(file));
	}

	@Override
	public void createDirectories(Path directory) {
		this.disk.createDirectories(directory);
	}

	@Override
	public List<Path> list(Path directory) {
		return this.disk.list(directory);
	}

	@Override
	public boolean exists(Path path) {
		return this.disk.exists(path);
	}

	@Override
	public void rename(Path from, Path to) {
		this.disk.rename(from, to);
	}

	@Override
	public void delete(Path file) {
		if (this.deletionsFail && !file.toString().endsWith(".tmp")) {
			throw new StorageException("deleting " + file + " failed: Input/output error", null);
		}
		this.disk.delete(file);
	}

	@Override
	public void deleteTree(Path directory) {
		this.disk.deleteTree(directory);
	}

	@Override
	public void syncDirectory(Path directory) {
		if (this.syncsFail) {
			throw new StorageException("syncing the directory " + directory + " failed: Input/output error", null);
		}
		this.disk.syncDirectory(directory);
	}

	@Override
	public long usableBytes(Path directory) {
		return Math.min(this.freeBytes, this.disk.usableBytes(directory));
	}

	@Override
	public @Nullable Lock tryLock(Path file) {
		return this.disk.tryLock(file);
	}

	/**
	 * An error that is thrown by the next call of a thread.
	 *
	 * @param thread the name of the thread
	 * @param error the error
	 */
	private record PendingError(String thread, Error error) {
	}

	/**
	 * The content before a write.
	 *
	 * @param position its offset
	 * @param bytes the bytes
	 */
	private record Before(long position, ByteBuffer bytes) {
	}

	/** A file that records the previous content of unsynced writes. */
	private final class FaultyFile implements DiskFile {

		private final Path path;

		private final DiskFile file;

		private final Deque<Before> unsynced = new ArrayDeque<>();

		FaultyFile(Path path, DiskFile file) {
			this.path = path;
			this.file = file;
		}

		@Override
		public void write(ByteBuffer source, long position) {
			failIfDue();
			if (FaultyDisk.this.full && position + source.remaining() > this.file.size()) {
				this.file.write(source.slice().limit(source.remaining() / 2), position);
				throw new StorageException("writing to " + this.path + " failed: No space left on device", null);
			}
			ByteBuffer before = ByteBuffer.allocate(source.remaining());
			this.file.read(before, position);
			this.unsynced.push(new Before(position, before.flip()));
			this.file.write(source, position);
		}

		@Override
		public int read(ByteBuffer target, long position) {
			return this.file.read(target, position);
		}

		@Override
		public void force() {
			FaultyDisk.this.syncs.incrementAndGet();
			if (FaultyDisk.this.syncsFail) {
				while (!this.unsynced.isEmpty()) {
					Before before = this.unsynced.pop();
					this.file.write(before.bytes(), before.position());
				}
				throw new StorageException("syncing " + this.path + " failed: Input/output error", null);
			}
			this.unsynced.clear();
			this.file.force();
		}

		@Override
		public long size() {
			return this.file.size();
		}

		@Override
		public void close() {
			this.file.close();
		}

	}

}
