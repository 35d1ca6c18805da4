package dev.kvserver.server.internal.support.proto;

import java.util.List;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * Removes the fields and enum values that this build does not know from client messages.
 * If they reached the log or the store, a later build could give them a meaning, and
 * members would diverge. In memory, unknown fields also need a hundred times their
 * encoded size.
 */
public final class UnknownFields {

	/**
	 * The replacement for all unknown enum values. etcd treats all of them alike, but
	 * differently from the default value. No enum may ever define this value. It is
	 * encoded in one byte, so no message grows.
	 */
	static final int UNDEFINED = 127;

	private UnknownFields() {
	}

	/**
	 * Removes unknown fields and replaces unknown values of singular enums, at any depth.
	 * @param <T> the type of the message
	 * @param message the message, within the {@link NestingLimit}
	 * @return the same instance if nothing has to be changed
	 * @throws dev.kvserver.api.EtcdException {@code NESTED_TOO_DEEP} for unknown fields
	 * that protobuf would not parse, and whose size it may not be able to compute
	 */
	@SuppressWarnings("unchecked") // a builder builds the type of its message
	public static <T extends Message> T without(T message) {
		Message.Builder changed = null;
		if (!hasNone(message)) {
			checkNesting(message.getUnknownFields(), NestingLimit.MAX_LEVELS);
			changed = message.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
		}
		for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
			Object value = replacement(message, field);
			if (value != null) {
				changed = ((changed != null) ? changed : message.toBuilder()).setField(field, value);
			}
		}
		return (changed != null) ? (T) changed.build() : message;
	}

	/** Returns {@code null} if the field stays as it is. */
	private static @Nullable Object replacement(Message message, FieldDescriptor field) {
		if (field.getJavaType() == FieldDescriptor.JavaType.ENUM && !field.isRepeated()) {
			int number = ((EnumValueDescriptor) message.getField(field)).getNumber();
			return (number == UNDEFINED || field.getEnumType().findValueByNumber(number) != null) ? null
					: field.getEnumType().findValueByNumberCreatingIfUnknown(UNDEFINED);
		}
		if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE
				|| !(field.isRepeated() || message.hasField(field))) {
			return null;
		}
		Object value = message.getField(field);
		if (value instanceof List<?> list) {
			List<Message> known = list.stream().map((each) -> without((Message) each)).toList();
			return known.equals(list) ? null : known;
		}
		Message known = without((Message) value);
		return (known != value) ? known : null;
	}

	private static void checkNesting(UnknownFieldSet fields, int levels) {
		if (levels < 0) {
			throw EtcdError.NESTED_TOO_DEEP.exception();
		}
		for (UnknownFieldSet.Field field : fields.asMap().values()) {
			field.getGroupList().forEach((group) -> checkNesting(group, levels - 1));
		}
	}

	/**
	 * Like {@link #without}, but avoids reflection and allocations for common requests. A
	 * new store begins with a recovery, which must not load protobuf's descriptors.
	 */
	public static InternalRaftRequest withoutInEntry(InternalRaftRequest entry) {
		boolean frequent = entry.hasPut() || entry.hasTxn() || entry.hasDeleteRange() || entry.hasRecovery();
		return (frequent && hasNone(entry) && hasNone(entry.getHeader()) && hasNone(entry.getPut())
				&& hasNone(entry.getDeleteRange()) && hasNone(entry.getRecovery())
				&& (!entry.hasTxn() || isKnown(entry.getTxn()))) ? entry : without(entry);
	}

	private static boolean isKnown(TxnRequest txn) {
		for (int i = 0; i < txn.getCompareCount(); i++) {
			Compare compare = txn.getCompare(i);
			if (!hasNone(compare) || compare.getResult() == Compare.CompareResult.UNRECOGNIZED
					|| compare.getTarget() == Compare.CompareTarget.UNRECOGNIZED) {
				return false;
			}
		}
		return hasNone(txn) && isKnown(txn.getSuccessList()) && isKnown(txn.getFailureList());
	}

	private static boolean isKnown(List<RequestOp> ops) {
		for (int i = 0; i < ops.size(); i++) {
			RequestOp op = ops.get(i);
			boolean known = hasNone(op) && switch (op.getRequestCase()) {
				case REQUEST_RANGE -> isKnown(op.getRequestRange());
				case REQUEST_PUT -> hasNone(op.getRequestPut());
				case REQUEST_DELETE_RANGE -> hasNone(op.getRequestDeleteRange());
				case REQUEST_TXN -> isKnown(op.getRequestTxn());
				case REQUEST_NOT_SET -> true;
			};
			if (!known) {
				return false;
			}
		}
		return true;
	}

	private static boolean isKnown(RangeRequest range) {
		return hasNone(range) && range.getSortOrder() != RangeRequest.SortOrder.UNRECOGNIZED
				&& range.getSortTarget() != RangeRequest.SortTarget.UNRECOGNIZED;
	}

	/** Whether this build knows all fields of a message, apart from nested ones. */
	public static boolean hasNone(Message message) {
		return message.getUnknownFields().isEmpty();
	}

}
