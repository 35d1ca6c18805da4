package dev.kvserver.server.internal.replication.log;

import java.io.IOException;
import java.nio.file.Path;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.CorruptionErrors;
import dev.kvserver.server.internal.store.storage.Disk;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of an intact log in order.
 *
 * @param <M> the type of their messages
 */
final class RecordReplay<M extends MessageLite> {

	private final Disk disk;

	private final long afterIndex;

	private final Parser<M> parser;

	private final RecordSink<M> sink;

	RecordReplay(Disk disk, long afterIndex, Parser<M> parser, RecordSink<M> sink) {
		this.disk = disk;
		this.afterIndex = afterIndex;
		this.parser = parser;
		this.sink = sink;
	}

	/** Reads one segment. */
	void segment(Path path) {
		try (SegmentReader reader = SegmentReader.open(this.disk, path)) {
			int chain = reader.segment().previousChain();
			@Nullable Frame frame = reader.head(Frame.SECTOR);
			while (frame != null) {
				if (!reader.isChained(frame, chain)) {
					throw CorruptionErrors.atOffset(path, frame.position(), "the checksum of the frame there is wrong");
				}
				frame(reader, frame);
				chain = frame.chain();
				frame = (frame.end() < reader.segment().sizeBytes()) ? reader.head(frame.end()) : null;
			}
		}
	}

	private void frame(SegmentReader reader, Frame frame) {
		CodedInputStream in = reader.body(frame);
		try {
			for (long index = frame.firstIndex(); index <= frame.lastIndex(); index++) {
				if (index <= this.afterIndex) {
					in.skipRawBytes(in.readUInt32());
				}
				else {
					this.sink.record(index, frame.term(),
							in.readMessage(this.parser, ExtensionRegistryLite.getEmptyRegistry()));
				}
			}
		}
		catch (IOException ex) {
			throw unreadable(reader, frame, ex);
		}
	}

	static StorageException unreadable(SegmentReader reader, Frame frame, IOException ex) {
		return new StorageException("%s cannot be read at offset %d: an entry there is not a request: %s"
			.formatted(reader.path(), frame.position(), ex.getMessage()), ex);
	}

}
