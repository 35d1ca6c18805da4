package dev.kvserver.raft.internal.log;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import dev.kvserver.proto.replicapb.RaftLogChange;
import dev.kvserver.server.internal.replication.log.LogRecord;

/**
 * A change of SOFAJRaft's log.
 *
 * @param index the number of the record
 * @param term the term of the file, not Raft's
 * @param content the change
 */
record RaftRecord(long index, long term, RaftLogChange content) implements LogRecord {

	static RaftLogChange entry(LogEntry entry, byte[] encoded) {
		ByteString value = UnsafeByteOperations.unsafeWrap(encoded);
		return (entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION)
				? RaftLogChange.newBuilder().setVotersEntry(value).build()
				: RaftLogChange.newBuilder().setEntry(value).build();
	}

}
