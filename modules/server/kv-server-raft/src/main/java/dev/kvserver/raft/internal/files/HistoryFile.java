package dev.kvserver.raft.internal.files;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.api.Clock;
import dev.kvserver.proto.replicapb.EpochState;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.storage.Checksums;
import dev.kvserver.server.internal.store.storage.Disk;
import dev.kvserver.server.internal.store.storage.DiskFile;
import dev.kvserver.server.internal.store.storage.EpochPosition;
import org.jspecify.annotations.Nullable;

/**
 * Records the latest {@link EpochHistory} that a member has applied. The store cannot
 * provide that history: it lacks the last writes after a crash, and cannot be read while
 * the member is closed or damaged.
 * <p>
 * The file is replaced when an epoch begins, or is first used by a client. Each batch of
 * writes overwrites the file's header, without a sync. So after a power failure it can be
 * behind, but never ahead.
 * <p>
 * One thread writes, and blocks on the disk. Any thread can call {@link #history()}.
 */
public final class HistoryFile implements AutoCloseable {

	/**
	 * The header size. The header holds the end of the open epoch, the time, the checksum
	 * of the body, and the checksum of the header.
	 */
	private static final int HEAD_BYTES = 3 * Long.BYTES + 2 * Integer.BYTES;

	private final Disk disk;

	private final Path path;

	private final Clock clock;

	private volatile Content content;

	/** Null until the member applies a write that the file lacked at startup. */
	private @Nullable DiskFile file;

	private int stateChecksum;

	public HistoryFile(Disk disk, Path path, Clock clock) {
		this.disk = disk;
		this.path = path;
		this.clock = clock;
		this.content = read(disk, path);
	}

	/** Reads the file. A missing or corrupt file counts as an empty history. */
	static Content read(Disk disk, Path path) {
		if (!disk.exists(path)) {
			return Content.NONE;
		}
		ByteBuffer in = disk.read(path);
		int checked = HEAD_BYTES - Integer.BYTES;
		if (in.limit() < HEAD_BYTES || in.getInt(checked) != Checksums.crc32c(in, checked)) {
			return Content.NONE;
		}
		ByteBuffer state = in.slice(HEAD_BYTES, in.limit() - HEAD_BYTES);
		try {
			return (in.getInt(checked - Integer.BYTES) != Checksums.crc32c(state, state.limit())) ? Content.NONE
					: new Content(new EpochPosition(EpochState.parseFrom(state), in.getLong(), in.getLong()),
							Instant.ofEpochMilli(in.getLong()));
		}
		catch (InvalidProtocolBufferException ex) {
			return Content.NONE;
		}
	}

	public EpochHistory history() {
		return this.content.position.history();
	}

	/** Records a position, unless the member is only replaying its log. */
	public void write(EpochPosition position) {
		EpochPosition last = this.content.position;
		if ((this.file == null) ? history().contains(position.history())
				: position.revision() == last.revision() && (position.otherWrites() == 0 || position.equals(last))) {
			return;
		}
		this.content = new Content(position, this.clock.now());
		if (this.file != null && position.state().equals(last.state())) {
			this.file.write(head(0).flip(), 0);
			return;
		}
		close();
		byte[] state = position.state().toByteArray();
		this.stateChecksum = Checksums.crc32c(ByteBuffer.wrap(state), state.length);
		this.disk.replace(this.path, head(state.length).put(state).flip());
		this.file = this.disk.open(this.path);
	}

	private ByteBuffer head(int furtherBytes) {
		ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + furtherBytes)
			.putLong(this.content.position.revision())
			.putLong(this.content.position.otherWrites())
			.putLong(this.content.written.toEpochMilli())
			.putInt(this.stateChecksum);
		return out.putInt(Checksums.crc32c(out, out.position()));
	}

	@Override
	public void close() {
		if (this.file != null) {
			this.file.close();
			this.file = null;
		}
	}

	record Content(EpochPosition position, Instant written) {

		static final Content NONE = new Content(new EpochPosition(EpochState.getDefaultInstance(), 1, 0),
				Instant.EPOCH);

	}

}
