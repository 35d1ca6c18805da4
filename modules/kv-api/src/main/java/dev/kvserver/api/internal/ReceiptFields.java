package dev.kvserver.api.internal;

import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * An addition to etcd's messages, by which our client learns the outcome of a transaction
 * whose response is lost. The transaction has a random id, and a count of a key can ask
 * any member for its {@link Receipt}. etcd ignores the field, as it does with
 * {@link SpaceFields}.
 */
public final class ReceiptFields {

	private static final int NUMBER = SpaceFields.NUMBER + 1;

	private ReceiptFields() {
	}

	/** Gives a transaction an id, which must not be 0. */
	public static TxnRequest withId(TxnRequest request, long id) {
		return request.toBuilder().mergeUnknownFields(fields(id)).build();
	}

	/** Counts one key, and asks for the receipt of a transaction. */
	public static RangeRequest countWithReceipt(ByteString key, long id) {
		return RangeRequest.newBuilder().setKey(key).setCountOnly(true).setUnknownFields(fields(id)).build();
	}

	/** Returns the id that a transaction has or a count asks for, or 0. */
	public static long id(Message request) {
		return number(request, 0);
	}

	public static void addReceipt(RangeResponse.Builder response, Receipt receipt) {
		response.mergeUnknownFields(fields(receipt.revision(), receipt.coveredNanos()));
	}

	/** Returns a receipt that covers no time if the server has sent none. */
	public static Receipt receipt(RangeResponse response) {
		return new Receipt(number(response, 0), number(response, 1));
	}

	private static UnknownFieldSet fields(long... numbers) {
		UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
		for (long number : numbers) {
			field.addFixed64(number);
		}
		return UnknownFieldSet.newBuilder().addField(NUMBER, field.build()).build();
	}

	private static long number(Message message, int index) {
		if (message.getUnknownFields().isEmpty()) {
			return 0;
		}
		List<Long> numbers = message.getUnknownFields().getField(NUMBER).getFixed64List();
		return (index < numbers.size()) ? numbers.get(index) : 0;
	}

	/**
	 * What a member knows about a transaction.
	 *
	 * @param revision the revision at which it has succeeded, 0 if none is known
	 * @param coveredNanos the member knows all successes of transactions that were sent
	 * within so much time before its response
	 */
	public record Receipt(long revision, long coveredNanos) {
	}

}
