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
 * The format of an entry: a random number that the proposing member has chosen at its
 * start, the id of the proposal, both in eight bytes, and the request. With the first
 * two, the member finds its own proposal and need not parse the request. The ids alone
 * are not unique, since each member has its own.
 */
final class LoggedRequest {

	private static final int HEAD_BYTES = 2 * Long.BYTES;

	/** The largest request, with room for the head and the header of the request. */
	private static final int BYTES_MAX = JRaftOptions.REQUEST_BYTES_MAX + 1_024;

	/** The low bits of the incarnations of versions that record epochs. */
	private static final short WITH_EPOCHS = 0x4550;

	private LoggedRequest() {
	}

	/** Returns a random number for the entries of a member, until it is opened again. */
	static long newIncarnation() {
		return new SecureRandom().nextLong() << Short.SIZE | WITH_EPOCHS;
	}

	/**
	 * Returns the id of the epoch that an entry begins if it is the first of its term. It
	 * is 0 if the proposer did not record epochs, since members that have applied the
	 * entry then must agree with those that do so now.
	 */
	static long epochId(ByteBuffer entry) {
		return ((short) incarnation(entry) == WITH_EPOCHS) ? incarnation(entry) + id(entry) : 0;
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
	 * Rejects entries that cannot be parsed, or not be sent to other members, since all
	 * members must be able to apply the log.
	 */
	static InternalRaftRequest requireReadable(ByteBuffer entry) {
		if (entry.remaining() > BYTES_MAX) {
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
		in.setRecursionLimit(NestingLimit.LEVELS_MAX + NestingLimit.LEVELS_OF_LOG);
		return InternalRaftRequest.parser().parseFrom(in);
	}

}
