package dev.kvserver.server.internal.store.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import org.jspecify.annotations.Nullable;

/** Reads parts of a file, and creates exceptions that name the file and the offset. */
final class BoltFile implements AutoCloseable {

	/**
	 * Limits each read, since the JDK reads through a direct buffer of the same size and
	 * caches that buffer for each thread.
	 */
	private static final int MAX_READ_BYTES = 64 << 10;

	private final Path path;

	private final FileChannel channel;

	private final long sizeBytes;

	private BoltFile(Path path, FileChannel channel, long sizeBytes) {
		this.path = path;
		this.channel = channel;
		this.sizeBytes = sizeBytes;
	}

	static BoltFile open(Path path, long sizeBytes) {
		try {
			return new BoltFile(path, FileChannel.open(path, StandardOpenOption.READ), sizeBytes);
		}
		catch (IOException ex) {
			throw new BoltFormatException("opening " + path + " failed: " + ex, ex);
		}
	}

	long sizeBytes() {
		return this.sizeBytes;
	}

	/** Reads bytes, or returns null if some of them are outside of the file. */
	@Nullable ByteBuffer read(long offset, int length) {
		if (offset < 0 || offset + length > this.sizeBytes) {
			return null;
		}
		ByteBuffer bytes = BoltFormat.allocate(length);
		try {
			while (bytes.position() < length) {
				bytes.limit(bytes.position() + Math.min(length - bytes.position(), MAX_READ_BYTES));
				if (this.channel.read(bytes, offset + bytes.position()) < 0) {
					throw damaged(offset + bytes.position(), "it was truncated while it was read");
				}
			}
		}
		catch (IOException ex) {
			throw new BoltFormatException("reading " + this.path + " at offset " + offset + " failed: " + ex, ex);
		}
		return bytes.flip();
	}

	BoltFormatException damaged(long offset, String what) {
		return new BoltFormatException(this.path + " is damaged at offset " + offset + ": " + what);
	}

	BoltFormatException notBolt(String what) {
		return new BoltFormatException(this.path + " is not a bbolt file: " + what);
	}

	@Override
	public void close() {
		try {
			this.channel.close();
		}
		catch (IOException ex) {
			throw new BoltFormatException("closing " + this.path + " failed: " + ex, ex);
		}
	}

}
