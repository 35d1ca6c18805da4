package dev.kvserver.raft.internal.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.log.LogRecord;

/**
 * A change of SOFAJRaft's log. The type URL contains its kind, and is empty for entries.
 *
 * @param index the number of the record
 * @param term the term of the file, not Raft's
 * @param content the change
 */
record RaftRecord(long index, long term, Any content) implements LogRecord {

	/** An entry, as SOFAJRaft encodes it. */
	static final String ENTRY = "";

	/** An entry with a configuration, that is, the voting members. */
	static final String VOTERS = "voters";

	/** All entries after an index are removed. */
	static final String CUT = "cut";

	/** All entries are removed, and the next one has this index. */
	static final String RESET = "reset";

	/** The log belongs to the data directory with this number. */
	static final String OWNER = "owner";

	static Any entry(LogEntry entry, byte[] encoded) {
		ByteString value = UnsafeByteOperations.unsafeWrap(encoded);
		return (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION)
				? Any.newBuilder().setTypeUrl(VOTERS).setValue(value).build()
				: Any.newBuilder().setValue(value).build();
	}

	static Any mark(String kind, long index) {
		return Any.newBuilder().setTypeUrl(kind).setValue(Int64Value.of(index).toByteString()).build();
	}

	static long marked(Any content) {
		try {
			return Int64Value.parseFrom(content.getValue()).getValue();
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("the log of the cluster has a record that cannot be read", ex);
		}
	}

}
