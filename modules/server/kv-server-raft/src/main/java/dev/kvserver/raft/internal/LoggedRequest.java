package dev.kvserver.raft.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.support.proto.NestingLimit;

/**
 * The format of a log entry: the proposing member's incarnation (a random number chosen
 * at startup, eight bytes), the proposal ID (eight bytes), and the request. The two
 * numbers let a member recognize its own proposal without parsing the request. The
 * proposal ID alone is not unique, since each member generates its own IDs.
 */
final class LoggedRequest {

	private static final int HEAD_BYTES = 2 * Long.BYTES;

	/**
	 * The maximum size of an entry: the largest request, plus room for the two leading
	 * numbers and the request header.
	 */
	private static final int MAX_BYTES = JRaftOptions.MAX_REQUEST_BYTES + 1_024;

	/** The maximum size of an entry that raises the format level. */
	private static final int MAX_RISE_BYTES = 40;

	private LoggedRequest() {
	}

	/**
	 * Returns a random number that identifies a member's entries until it is reopened.
	 */
	static long newIncarnation() {
		return new SecureRandom().nextLong();
	}

	/**
	 * Returns the id of the epoch that an entry begins if it is the first of its term.
	 */
	static long epochId(ByteBuffer entry) {
		return incarnation(entry) + id(entry);
	}

	/**
	 * Returns the format level that an entry activates, or 0. Parses only tiny entries.
	 */
	static int raisedLevel(ByteBuffer entry) {
		try {
			int size = entry.remaining();
			return (size > HEAD_BYTES && size <= MAX_RISE_BYTES) ? request(entry).getFormatLevel() : 0;
		}
		catch (InvalidProtocolBufferException ex) {
			// This is reported when the entry is applied.
			return 0;
		}
	}

	static byte[] encode(long incarnation, long id, InternalRaftRequest request) {
		int size = request.getSerializedSize();
		byte[] entry = new byte[HEAD_BYTES + size];
		ByteBuffer.wrap(entry).putLong(incarnation).putLong(id);
		try {
			request.writeTo(CodedOutputStream.newInstance(entry, HEAD_BYTES, size));
		}
		catch (IOException ex) {
			throw new UncheckedIOException("Memory cannot fail to be written", ex);
		}
		return entry;
	}

	static long incarnation(ByteBuffer entry) {
		return entry.getLong(entry.position());
	}

	/**
	 * Rejects entries that cannot be parsed, or are too large to be sent to other
	 * members, since all members must be able to apply the log.
	 */
	static InternalRaftRequest requireReadable(ByteBuffer entry) {
		if (entry.remaining() > MAX_BYTES) {
			throw new IllegalArgumentException("the proposal is too large");
		}
		try {
			return request(entry);
		}
		catch (InvalidProtocolBufferException | IndexOutOfBoundsException ex) {
			throw new IllegalArgumentException("the proposal is not a request", ex);
		}
	}

	static long id(ByteBuffer entry) {
		return entry.getLong(entry.position() + Long.BYTES);
	}

	/** Parses an entry for which no caller waits. */
	static LogEntry entry(long index, long term, ByteBuffer data) {
		try {
			return new LogEntry(index, term, request(data), null);
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("entry " + index + " of the log is not a request", ex);
		}
	}

	static InternalRaftRequest request(ByteBuffer entry) throws InvalidProtocolBufferException {
		CodedInputStream in = CodedInputStream
			.newInstance(entry.slice(entry.position() + HEAD_BYTES, entry.remaining() - HEAD_BYTES));
		in.setRecursionLimit(NestingLimit.MAX_LEVELS + NestingLimit.LEVELS_OF_LOG);
		return InternalRaftRequest.parser().parseFrom(in);
	}

}
