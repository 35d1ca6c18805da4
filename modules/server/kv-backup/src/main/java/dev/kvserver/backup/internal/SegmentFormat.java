package dev.kvserver.backup.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import dev.kvserver.server.internal.shared.backup.BackupSource;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.StoredChange;
import dev.kvserver.server.internal.shared.backup.TimedPosition;

/**
 * The content of a segment, in protobuf's primitive encodings:
 *
 * <pre>
 *   "KVSG", format level, version of the writer (the same at all levels)
 *   number of positions
 *   for each position: index, revision, milliseconds since 1970, whether that is exact
 *   for each change: table, index, revision, key, whether there is a value, value
 *   0
 * </pre>
 */
final class SegmentFormat {

	private static final int MAGIC = 0x4753564b;

	private SegmentFormat() {
	}

	static void write(BackupFormat format, BackupSource.Changes changes, OutputStream target) throws IOException {
		CodedOutputStream out = CodedOutputStream.newInstance(target);
		out.writeFixed32NoTag(MAGIC);
		out.writeInt32NoTag(format.level());
		out.writeStringNoTag(format.version());
		out.writeInt32NoTag(changes.timedPositions().size());
		for (TimedPosition timedPosition : changes.timedPositions()) {
			out.writeInt64NoTag(timedPosition.position().index());
			out.writeInt64NoTag(timedPosition.position().revision());
			out.writeInt64NoTag(BackupObject.inMillis(timedPosition).time().toEpochMilli());
			out.writeBoolNoTag(timedPosition.exact());
		}
		try {
			changes.forEach((change) -> write(change, out));
		}
		catch (UncheckedIOException ex) {
			throw ex.getCause();
		}
		out.writeInt32NoTag(0);
		out.flush();
	}

	private static void write(StoredChange change, CodedOutputStream out) {
		try {
			out.writeInt32NoTag(change.table().code());
			out.writeInt64NoTag(change.index());
			out.writeInt64NoTag(change.revision());
			out.writeByteArrayNoTag(change.key());
			out.writeBoolNoTag(change.value() != null);
			if (change.value() != null) {
				out.writeByteArrayNoTag(change.value());
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Reads a whole segment. */
	static Header read(String name, InputStream source, Consumer<StoredChange> consumer) throws IOException {
		CodedInputStream in = CodedInputStream.newInstance(source);
		if (in.readFixed32() != MAGIC) {
			throw BackupFormat.missingIn(name);
		}
		BackupFormat format = new BackupFormat(in.readInt32(), in.readString()).requireSupport(name);
		List<TimedPosition> timedPositions = new ArrayList<>();
		for (int count = in.readInt32(); count > 0; count--) {
			timedPositions.add(new TimedPosition(new StorePosition(in.readInt64(), in.readInt64()),
					Instant.ofEpochMilli(in.readInt64()), in.readBool()));
		}
		for (int code = in.readInt32(); code != 0; code = in.readInt32()) {
			StoredChange.Table table = StoredChange.Table.of(code);
			if (table == null) {
				throw new IOException("it has an unknown kind of change");
			}
			consumer.accept(new StoredChange(table, in.readInt64(), in.readInt64(), in.readByteArray(),
					in.readBool() ? in.readByteArray() : null));
			in.resetSizeCounter();
		}
		return new Header(format, timedPositions);
	}

	/** What comes before the changes. */
	record Header(BackupFormat format, List<TimedPosition> positions) {
	}

}
