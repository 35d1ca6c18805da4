package dev.kvserver.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.spacepb.SpaceReport;

/**
 * Two additions to etcd's messages, by which our client and our server deal with a lack
 * of space. A count of keys can ask for a {@link SpaceReport}, and a write of a lock can
 * ask for the reserve of a full store. The server grants that by the permissions of the
 * caller and the effect of the write.
 * <p>
 * Both use a field that etcd does not define. So etcd ignores them, etcd's clients never
 * see them, and they pass namespaces, permissions and forwarding like any other request.
 */
public final class SpaceFields {

	/** The part of each limit within which all budgets of a client have to stay. */
	public static final double BUDGETED_SHARE = 0.9;

	/**
	 * With the default limits, no budget evicts or refuses anything in a store that is so
	 * many times as large as all current data, even if an eighth of it is history. A
	 * server relies on this when it makes the store smaller.
	 */
	public static final int AMPLE_FACTOR = 6;

	/** Far from the numbers that etcd may still use. */
	static final int NUMBER = 20_379;

	private static final UnknownFieldSet ASKED = fields(UnknownFieldSet.Field.newBuilder().addVarint(1));

	private SpaceFields() {
	}

	static UnknownFieldSet fields(UnknownFieldSet.Field.Builder field) {
		return UnknownFieldSet.newBuilder().addField(NUMBER, field.build()).build();
	}

	/** Counts the keys with a prefix, and asks for a report. */
	public static RangeRequest countWithReport(ByteString prefix) {
		return Requests.prefix(prefix).setCountOnly(true).setUnknownFields(ASKED).build();
	}

	public static boolean asksForReport(RangeRequest request) {
		return request.getCountOnly() && request.getUnknownFields().hasField(NUMBER);
	}

	public static void addReport(RangeResponse.Builder response, SpaceReport report) {
		response.setUnknownFields(fields(UnknownFieldSet.Field.newBuilder().addLengthDelimited(report.toByteString())));
	}

	/** Returns a report without limits if the server has sent none, as etcd does. */
	public static SpaceReport report(RangeResponse response) {
		try {
			return SpaceReport
				.parseFrom(ByteString.copyFrom(response.getUnknownFields().getField(NUMBER).getLengthDelimitedList()));
		}
		catch (InvalidProtocolBufferException ex) {
			return SpaceReport.getDefaultInstance();
		}
	}

	public static TxnRequest fromReserve(TxnRequest request) {
		return request.toBuilder().setUnknownFields(ASKED).build();
	}

	public static LeaseGrantRequest fromReserve(LeaseGrantRequest request) {
		return request.toBuilder().setUnknownFields(ASKED).build();
	}

	/** Whether a transaction or the grant of a lease asks for the reserve. */
	public static boolean asksForReserve(Message request) {
		return request.getUnknownFields().hasField(NUMBER);
	}

}
