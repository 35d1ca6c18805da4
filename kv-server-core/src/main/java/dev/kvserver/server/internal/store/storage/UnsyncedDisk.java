package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * A disk that never syncs. No data is lost if the process is killed, but any may be lost
 * after a power failure.
 */
public final class UnsyncedDisk implements Disk {

	private final Disk disk;

	/**
	 * Wraps a disk.
	 * @param disk the disk, which is never synced
	 */
	public UnsyncedDisk(Disk disk) {
		this.disk = disk;
	}

	@Override
	public Disk synced() {
		return this.disk;
	}

	@Override
	public DiskFile open(Path file) {
		return new UnsyncedFile(this.disk.open(file));
	}

	@Override
	public DiskFile create(Path file) {
		return new UnsyncedFile(this.disk.create(file));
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
		this.disk.delete(file);
	}

	@Override
	public void deleteTree(Path directory) {
		this.disk.deleteTree(directory);
	}

	@Override
	public void syncDirectory(Path directory) {
		// Not synced by design.
	}

	@Override
	public long usableBytes(Path directory) {
		return this.disk.usableBytes(directory);
	}

	@Override
	public @Nullable Lock tryLock(Path file) {
		return this.disk.tryLock(file);
	}

	private static final class UnsyncedFile implements DiskFile {

		private final DiskFile file;

		UnsyncedFile(DiskFile file) {
			this.file = file;
		}

		@Override
		public void write(ByteBuffer source, long position) {
			this.file.write(source, position);
		}

		@Override
		public int read(ByteBuffer target, long position) {
			return this.file.read(target, position);
		}

		@Override
		public void force() {
			// Not synced by design.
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
