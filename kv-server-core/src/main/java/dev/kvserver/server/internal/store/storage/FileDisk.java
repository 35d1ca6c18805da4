package dev.kvserver.server.internal.store.storage;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;

import dev.kvserver.api.internal.DirectorySync;
import dev.kvserver.api.internal.FileChecks;
import dev.kvserver.api.internal.OwnerOnly;
import dev.kvserver.api.internal.Reasons;
import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * The disk of the machine.
 */
public final class FileDisk implements Disk {

	/**
	 * The maximum number of bytes that one call reads or writes. The JDK copies the bytes
	 * through a direct buffer of that size and caches the buffer per thread. The size is
	 * small because direct memory may be limited to a few megabytes.
	 */
	public static final int MAX_TRANSFER_BYTES = 64 << 10;

	@Override
	public DiskFile open(Path file) {
		return new OpenFile(file, channel(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
	}

	@Override
	public DiskFile create(Path file) {
		return new OpenFile(file,
				channel(file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW));
	}

	static FileChannel channel(Path file, OpenOption... options) {
		return call("opening " + file, () -> FileChannel.open(file, Set.of(options), OwnerOnly.FILE.attributes(file)));
	}

	/** Creates the directories one by one, syncing the parent of each. */
	@Override
	public void createDirectories(Path directory) {
		if (Files.isDirectory(directory)) {
			return;
		}
		Path parent = directory.toAbsolutePath().getParent();
		if (parent != null) {
			createDirectories(parent);
		}
		try {
			Files.createDirectory(directory, OwnerOnly.DIRECTORY.attributes(directory));
		}
		catch (IOException ex) {
			if (!Files.isDirectory(directory)) {
				throw failed("creating the directory " + directory, ex);
			}
		}
		if (parent != null) {
			syncDirectory(parent);
		}
	}

	@Override
	public List<Path> list(Path directory) {
		try (Stream<Path> files = Files.list(directory)) {
			return files.sorted().toList();
		}
		catch (UncheckedIOException ex) {
			throw new StorageException("listing the directory " + directory + " failed: " + Reasons.of(ex), ex);
		}
		catch (IOException ex) {
			throw failed("listing the directory " + directory, ex);
		}
	}

	@Override
	public boolean exists(Path path) {
		try {
			Files.readAttributes(path, BasicFileAttributes.class);
			return true;
		}
		catch (NoSuchFileException ex) {
			return false;
		}
		catch (IOException ex) {
			throw failed("looking for " + path, ex);
		}
	}

	/** Unlike {@link Files#isDirectory}, this fails if it cannot tell. */
	public static boolean isDirectory(Path path) {
		return call("looking for " + path, () -> FileChecks.isDirectory(path));
	}

	@Override
	public void rename(Path from, Path to) {
		call("renaming " + from + " to " + to,
				() -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
	}

	@Override
	public void delete(Path file) {
		call("deleting " + file, () -> Files.deleteIfExists(file));
	}

	@Override
	public void deleteTree(Path directory) {
		if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
			list(directory).forEach(this::deleteTree);
		}
		delete(directory);
	}

	@Override
	public void syncDirectory(Path directory) {
		try {
			DirectorySync.sync(directory);
		}
		catch (IOException ex) {
			throw failed("syncing the directory " + directory, ex);
		}
	}

	/** Does not open a file, so that it works even at the open file limit. */
	@Override
	public long usableBytes(Path directory) {
		File file = directory.toFile();
		return (file.getTotalSpace() > 0) ? file.getUsableSpace() : Long.MAX_VALUE;
	}

	@Override
	public @Nullable Lock tryLock(Path file) {
		return LockFiles.tryLock(file);
	}

	static void close(Path file, FileChannel channel) {
		try {
			channel.close();
		}
		catch (IOException ex) {
			throw failed("closing " + file, ex);
		}
	}

	/** Runs an operation, and includes its description in the exception if it fails. */
	private static <T> T call(String what, FileOperation<T> operation) {
		try {
			return operation.run();
		}
		catch (IOException ex) {
			throw failed(what, ex);
		}
	}

	/**
	 * Creates an exception that states the reason. For common failures, the JDK's message
	 * contains only the file name.
	 */
	static StorageException failed(String what, IOException ex) {
		String why = (ex instanceof FileSystemException named) ? Reasons.withoutFile(named) : Reasons.of(ex);
		return new StorageException(what + " failed: " + why, ex);
	}

	private interface FileOperation<T> {

		T run() throws IOException;

	}

	/** A file behind a channel. */
	private static final class OpenFile implements DiskFile {

		private final Path file;

		private final FileChannel channel;

		OpenFile(Path file, FileChannel channel) {
			this.file = file;
			this.channel = channel;
		}

		@Override
		public void write(ByteBuffer source, long position) {
			long at = position;
			try {
				while (source.hasRemaining()) {
					int written = this.channel.write(nextPart(source, at), at);
					source.position(source.position() + written);
					at += written;
				}
			}
			catch (IOException ex) {
				throw failed("writing " + source.remaining() + " bytes at offset " + at + " of " + this.file, ex);
			}
		}

		@Override
		public int read(ByteBuffer target, long position) {
			int wanted = target.remaining();
			try {
				while (target.hasRemaining()) {
					long at = position + wanted - target.remaining();
					int read = this.channel.read(nextPart(target, at), at);
					if (read < 0) {
						break;
					}
					target.position(target.position() + read);
				}
				return wanted - target.remaining();
			}
			catch (IOException ex) {
				throw failed("reading " + target.remaining() + " bytes at offset "
						+ (position + wanted - target.remaining()) + " of " + this.file, ex);
			}
		}

		/**
		 * Returns the next part to transfer. Parts end at the file's page boundaries,
		 * since the operating system has to read a page from the disk before it can
		 * overwrite only part of that page.
		 */
		private static ByteBuffer nextPart(ByteBuffer bytes, long position) {
			int maxLength = MAX_TRANSFER_BYTES - (int) (position % MAX_TRANSFER_BYTES);
			return bytes.slice(bytes.position(), Math.min(bytes.remaining(), maxLength));
		}

		@Override
		public void force() {
			try {
				this.channel.force(false);
			}
			catch (IOException ex) {
				throw failed("syncing " + this.file, ex);
			}
		}

		@Override
		public long size() {
			return call("reading the size of " + this.file, this.channel::size);
		}

		@Override
		public void close() {
			FileDisk.close(this.file, this.channel);
		}

	}

}
