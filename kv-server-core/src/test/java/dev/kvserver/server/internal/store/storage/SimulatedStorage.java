package dev.kvserver.server.internal.store.storage;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.failure.StorageException;
import org.jspecify.annotations.Nullable;

/**
 * A store with crashes on demand. A written batch survives if a flush followed, or if it
 * is one of the unflushed batches that have reached the disk.
 */
public final class SimulatedStorage implements Storage {

	private final MemoryStorage visible = new MemoryStorage();

	/** All written batches, in order. */
	private final List<MemoryWriteBatch> batches = new ArrayList<>();

	private int durableCount;

	private @Nullable StorageException failure;

	/**
	 * The number of batches that a crash could lose.
	 * @return the number of batches written since the last flush
	 */
	public int unflushedCount() {
		return this.batches.size() - this.durableCount;
	}

	/**
	 * Makes every further write and flush fail.
	 * @param failure the exception
	 */
	public void failWith(StorageException failure) {
		this.failure = failure;
	}

	/**
	 * Returns the store after a crash. This store must not be used afterwards.
	 * @param survivors how many of the unflushed batches reached the disk, oldest first
	 * @return the store after the crash
	 */
	public SimulatedStorage crash(int survivors) {
		SimulatedStorage restarted = new SimulatedStorage();
		for (MemoryWriteBatch batch : this.batches.subList(0, this.durableCount + survivors)) {
			restarted.write(batch);
		}
		restarted.durableCount = restarted.batches.size();
		return restarted;
	}

	@Override
	public byte @Nullable [] get(Bucket bucket, byte[] key) {
		return this.visible.get(bucket, key);
	}

	@Override
	public Scan scan(Bucket bucket, byte[] from, byte @Nullable [] end) {
		return this.visible.scan(bucket, from, end);
	}

	@Override
	public Pinned pin() {
		return this.visible.pin();
	}

	@Override
	public WriteBatch newBatch() {
		return this.visible.newBatch();
	}

	@Override
	public void write(WriteBatch batch) {
		failIfAsked();
		MemoryWriteBatch changes = (MemoryWriteBatch) batch;
		MemoryWriteBatch copy = new MemoryWriteBatch();
		for (int i = 0; i < changes.count(); i++) {
			byte[] value = changes.value(i);
			if (value != null) {
				copy.put(changes.bucket(i), changes.key(i), value);
			}
			else {
				copy.delete(changes.bucket(i), changes.key(i));
			}
		}
		this.batches.add(copy);
		this.visible.write(copy);
	}

	@Override
	public void flush() {
		failIfAsked();
		this.durableCount = this.batches.size();
	}

	private void failIfAsked() {
		if (this.failure != null) {
			throw this.failure;
		}
	}

	@Override
	public long sizeBytes() {
		return this.visible.sizeBytes();
	}

	@Override
	public void close() {
		// The content is still needed for a restart.
	}

}
