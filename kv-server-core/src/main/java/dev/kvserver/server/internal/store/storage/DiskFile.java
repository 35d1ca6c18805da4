package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;

/**
 * An open file of a {@link Disk}. Used by one thread at a time.
 */
public interface DiskFile extends AutoCloseable {

	/**
	 * Writes all remaining bytes, growing the file if needed. After a failure any part of
	 * them may have been written.
	 * @param source the bytes, which are consumed
	 * @param position the offset in the file
	 */
	void write(ByteBuffer source, long position);

	/**
	 * Reads until the target is full or the file ends.
	 * @param target receives the bytes
	 * @param position the offset in the file
	 * @return the number of bytes; fewer than requested only at the end of the file
	 */
	int read(ByteBuffer target, long position);

	/**
	 * Makes written data and a larger size of the file durable. After a failure, it is
	 * unknown what is durable, even if a later call succeeds.
	 */
	void force();

	/**
	 * The size.
	 * @return bytes
	 */
	long size();

	@Override
	void close();

}
