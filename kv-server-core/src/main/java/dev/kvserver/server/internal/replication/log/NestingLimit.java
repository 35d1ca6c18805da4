package dev.kvserver.server.internal.replication.log;

import java.util.List;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * Limits how deeply the messages of a request are nested. Protobuf accepts no more levels
 * from the network. A request that was created as an object in this JVM can have any
 * number, and could be logged, but never be read again.
 * <p>
 * Unknown fields count, too, since they are logged with the rest.
 */
public final class NestingLimit {

	/** The maximum number of levels below a request, as in protobuf. */
	public static final int LEVELS_MAX = 100;

	/** The additional levels in the log, where a request is a field of an entry. */
	public static final int LEVELS_OF_LOG = 2;

	private NestingLimit() {
	}

	/**
	 * Whether a transaction can be logged. Must be checked before any recursion into it.
	 * @param request the transaction
	 * @return {@code false} if it is nested too deeply
	 */
	public static boolean fits(TxnRequest request) {
		return fits(request, LEVELS_MAX);
	}

	/**
	 * Whether an entry can be read again. Frequent requests are checked without
	 * reflection.
	 */
	public static boolean fits(InternalRaftRequest entry) {
		if (entry.hasPut()) {
			return fits(entry.getPut().getUnknownFields(), LEVELS_MAX);
		}
		if (entry.hasDeleteRange()) {
			return fits(entry.getDeleteRange().getUnknownFields(), LEVELS_MAX);
		}
		return entry.hasTxn() ? fits(entry.getTxn()) : fits((Message) entry, LEVELS_MAX + 1);
	}

	/** Whether there are at most that many levels below a transaction. */
	private static boolean fits(TxnRequest txn, int levels) {
		if (!fits(txn.getUnknownFields(), levels)) {
			return false;
		}
		List<Compare> compares = txn.getCompareList();
		for (int i = 0; i < compares.size(); i++) {
			if (!fits(compares.get(i).getUnknownFields(), levels - 1)) {
				return false;
			}
		}
		return fits(txn.getSuccessList(), levels - 1) && fits(txn.getFailureList(), levels - 1);
	}

	private static boolean fits(List<RequestOp> ops, int levels) {
		for (int i = 0; i < ops.size(); i++) {
			RequestOp op = ops.get(i);
			boolean fits = fits(op.getUnknownFields(), levels) && switch (op.getRequestCase()) {
				case REQUEST_RANGE -> fits(op.getRequestRange().getUnknownFields(), levels - 1);
				case REQUEST_PUT -> fits(op.getRequestPut().getUnknownFields(), levels - 1);
				case REQUEST_DELETE_RANGE -> fits(op.getRequestDeleteRange().getUnknownFields(), levels - 1);
				case REQUEST_TXN -> fits(op.getRequestTxn(), levels - 1);
				case REQUEST_NOT_SET -> true;
			};
			if (!fits) {
				return false;
			}
		}
		return true;
	}

	private static boolean fits(Message message, int levels) {
		if (!fits(message.getUnknownFields(), levels)) {
			return false;
		}
		for (var field : message.getAllFields().entrySet()) {
			if (field.getKey().getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
				List<?> values = field.getKey().isRepeated() ? (List<?>) field.getValue() : List.of(field.getValue());
				for (Object value : values) {
					if (!fits((Message) value, levels - 1)) {
						return false;
					}
				}
			}
		}
		return true;
	}

	/** Checks the nesting depth of unknown fields, of which only groups can nest. */
	private static boolean fits(UnknownFieldSet unknown, int levels) {
		if (levels < 0) {
			return false;
		}
		for (UnknownFieldSet.Field field : unknown.asMap().values()) {
			for (UnknownFieldSet group : field.getGroupList()) {
				if (!fits(group, levels - 1)) {
					return false;
				}
			}
		}
		return true;
	}

}
