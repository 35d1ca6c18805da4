package dev.kvserver.server.internal.store.mvcc.checkpoint;

import java.nio.ByteBuffer;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.storage.DiskFile;
import org.jspecify.annotations.Nullable;

/** Reads a checkpoint of the index. Each block is verified before it is decoded. */
final class CheckpointReader {

	private final CheckpointFile file;

	CheckpointReader(CheckpointFile file) {
		this.file = file;
	}

	/**
	 * Reads the file.
	 * @return the checkpoint, or {@code null} if there is no file
	 * @throws StorageException if the file is damaged or cannot be read
	 */
	@Nullable Checkpoint read() {
		if (!this.file.disk().exists(this.file.path())) {
			return null;
		}
		try (DiskFile open = this.file.disk().open(this.file.path())) {
			return read(open);
		}
	}

	private Checkpoint read(DiskFile open) {
		ByteBuffer bytes = ByteBuffer.allocate(CheckpointHeader.BYTES);
		CheckpointHeader header = (open.read(bytes, 0) == CheckpointHeader.BYTES) ? CheckpointHeader.decode(bytes)
				: null;
		if (header == null || header.keys() > Integer.MAX_VALUE) {
			throw new StorageException(this.file.path() + " is damaged at offset 0, or is of another version", null);
		}
		KeyIndex[] keys = new KeyIndex[(int) header.keys()];
		CheckpointBlock block = new CheckpointBlock(header.revision());
		long position = CheckpointHeader.BYTES;
		int count = 0;
		for (long number = 0; number < header.blocks(); number++) {
			int size = read(open, position, block, number);
			count = block.decode(keys, count);
			position += size;
		}
		if (count != keys.length || position != open.size()) {
			throw damaged(position);
		}
		return new Checkpoint(header, keys);
	}

	/** Reads a block and returns its size. */
	private int read(DiskFile open, long position, CheckpointBlock block, long number) {
		ByteBuffer header = ByteBuffer.allocate(CheckpointBlock.HEADER_BYTES);
		if (open.read(header, position) < CheckpointBlock.HEADER_BYTES) {
			throw damaged(position);
		}
		int content = CheckpointBlock.contentBytes(header);
		if (content < 0 || content > open.size() - position - CheckpointBlock.HEADER_BYTES) {
			throw damaged(position);
		}
		ByteBuffer buffer = block.buffer(content);
		if (open.read(buffer, position) < buffer.limit() || !block.isIntact(number)) {
			throw damaged(position);
		}
		return buffer.limit();
	}

	private StorageException damaged(long position) {
		return new StorageException(this.file.path() + " is damaged at offset " + position, null);
	}

	/**
	 * The content of a checkpoint.
	 *
	 * @param header its header
	 * @param keys all keys in order
	 */
	@SuppressWarnings("ArrayRecordComponent") // never compared
	record Checkpoint(CheckpointHeader header, KeyIndex[] keys) {

	}

}
