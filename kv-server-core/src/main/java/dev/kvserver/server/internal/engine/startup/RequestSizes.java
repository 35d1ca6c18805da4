package dev.kvserver.server.internal.engine.startup;

import com.google.protobuf.CodedOutputStream;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RequestHeader;

/**
 * Determines the size of requests as etcd does. etcd compares the size of the encoded
 * request with its limit, including a header with an id:
 *
 * <pre>
 *   | 2 bytes of the member's id | 5 bytes of time | 1 byte of a counter |
 * </pre>
 *
 * The encoded id has up to ten bytes, depending on the member's id. The log of this
 * server does not contain the id, but the limit has to be the same as in etcd.
 * Corresponds to etcd's {@code pkg/idutil}.
 */
final class RequestSizes {

	private static final int MEMBER_SHIFT = 48;

	/** The highest set bit of the timestamp in a request ID, in the 2020s and 2030s. */
	private static final long TIME = 1L << 46;

	private RequestSizes() {
	}

	/**
	 * Returns the size of the header without authentication.
	 * @param memberId the member's id
	 * @return bytes
	 */
	static int headerBytes(long memberId) {
		long id = memberId << MEMBER_SHIFT | TIME;
		int idBytes = CodedOutputStream.computeUInt64Size(RequestHeader.ID_FIELD_NUMBER, id);
		return CodedOutputStream.computeTagSize(InternalRaftRequest.HEADER_FIELD_NUMBER)
				+ CodedOutputStream.computeUInt32SizeNoTag(idBytes) + idBytes;
	}

}
