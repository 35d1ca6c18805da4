package dev.kvserver.server.internal.store.snapshot;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

import dev.kvserver.server.internal.store.bolt.BoltLayout;
import dev.kvserver.server.internal.store.bolt.BoltWriter;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * A snapshot of the store as a database file of etcd. The file is generated while it is
 * read and never exists as a whole, neither in memory nor on disk. The store continues to
 * accept writes, but cannot free the space of deleted data until the snapshot is closed.
 * <p>
 * Not thread-safe. Opening and reading block.
 */
public final class SnapshotFile implements AutoCloseable {

	/** The size of the blobs that etcd sends. */
	private static final int PART_BYTES = 32 << 10;

	private final Storage.Pinned pin;

	private final BoltLayout layout;

	private final long heapBytes;

	private final BoltWriter writer;

	private final DatabaseWalk walk;

	private final Deque<byte[]> parts = new ArrayDeque<>();

	private ByteBuffer part = ByteBuffer.allocate(PART_BYTES);

	private boolean ended;

	private SnapshotFile(Storage.Pinned pin, SnapshotMember member, BooleanSupplier stopped) {
		this.pin = pin;
		BoltWriter counting = BoltWriter.counting();
		this.layout = count(pin, member, counting, stopped);
		// A node is in memory while it is built, as pages, and as parts.
		this.heapBytes = 3 * counting.largestNodeBytes();
		this.writer = BoltWriter.writing(this::add, this.layout);
		this.walk = new DatabaseWalk(pin, member, this.writer);
	}

	/**
	 * Reads all of a pinned state to determine the size of the file.
	 * @param pin the state, which is released when the file is closed or cannot be opened
	 * @param member the member that the store belongs to
	 * @param stopped checked regularly; {@code true} cancels the operation
	 * @return the file, to be closed before the store
	 * @throws CancellationException if the operation was canceled
	 */
	public static SnapshotFile open(Storage.Pinned pin, SnapshotMember member, BooleanSupplier stopped) {
		try {
			return new SnapshotFile(pin, member, stopped);
		}
		catch (Throwable ex) {
			pin.close();
			throw ex;
		}
	}

	private static BoltLayout count(Storage.Pinned pin, SnapshotMember member, BoltWriter counting,
			BooleanSupplier stopped) {
		try (DatabaseWalk walk = new DatabaseWalk(pin, member, counting)) {
			while (walk.next()) {
				if (stopped.getAsBoolean()) {
					throw new CancellationException();
				}
			}
		}
		return counting.end();
	}

	private void add(ByteBuffer pages) {
		while (pages.hasRemaining()) {
			int taken = Math.min(pages.remaining(), this.part.remaining());
			pages.get(this.part.array(), this.part.position(), taken);
			this.part.position(this.part.position() + taken);
			if (!this.part.hasRemaining()) {
				this.parts.add(this.part.array());
				this.part = ByteBuffer.allocate(PART_BYTES);
			}
		}
	}

	/**
	 * The size of the file.
	 * @return bytes, a multiple of 4096
	 */
	public long sizeBytes() {
		return this.layout.sizeBytes();
	}

	/**
	 * The memory that the file needs while it is read, which depends on the largest
	 * value.
	 */
	public long heapBytes() {
		return this.heapBytes;
	}

	/**
	 * Reads the next part of the file.
	 * @return a new array of 32 KiB; shorter at the end of the file, and empty after it
	 */
	public byte[] read() {
		while (this.parts.isEmpty() && !this.ended) {
			if (!this.walk.next()) {
				this.writer.end();
				this.parts.add(Arrays.copyOf(this.part.array(), this.part.position()));
				this.ended = true;
			}
		}
		return this.parts.isEmpty() ? new byte[0] : this.parts.remove();
	}

	/**
	 * Releases the pinned state of the store.
	 */
	@Override
	public void close() {
		this.walk.close();
		this.pin.close();
	}

}
