package dev.kvserver.raft.internal.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Checksums;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.FileDisk;
import org.jspecify.annotations.Nullable;

/**
 * A file that identifies the last entry of a state. It contains a checksum and
 * SOFAJRaft's snapshot metadata.
 */
final class SnapshotMark {

	private SnapshotMark() {
	}

	/** The mark of the store itself. */
	static Path path(Path directory) {
		return directory.resolve("mark");
	}

	/** Replaces the file atomically and durably. */
	static void write(Path file, SnapshotMeta mark) {
		byte[] content = mark.toByteArray();
		new FileDisk().replace(file,
				ByteBuffer.allocate(Integer.BYTES + content.length)
					.putInt(Checksums.crc32c(ByteBuffer.wrap(content), content.length))
					.put(content)
					.flip());
	}

	/** Reads the file; returns {@code null} if it does not exist. */
	static @Nullable SnapshotMeta read(Path file) {
		if (!new FileDisk().exists(file)) {
			return null;
		}
		try {
			byte[] bytes = Files.readAllBytes(file);
			byte[] content = Arrays.copyOfRange(bytes, Math.min(Integer.BYTES, bytes.length), bytes.length);
			if (bytes.length <= Integer.BYTES
					|| ByteBuffer.wrap(bytes).getInt() != Checksums.crc32c(ByteBuffer.wrap(content), content.length)) {
				throw CorruptionErrors.ofMember(file + " is damaged: its checksum is wrong");
			}
			return SnapshotMeta.parseFrom(content);
		}
		catch (IOException ex) {
			throw new StorageException("reading " + file + " failed: " + ex.getMessage(), ex);
		}
	}

}
