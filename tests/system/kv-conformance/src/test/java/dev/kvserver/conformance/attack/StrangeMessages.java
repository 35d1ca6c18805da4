package dev.kvserver.conformance.attack;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3lockpb.LockRequest;

/**
 * Creates random messages that are valid but unusual: extreme numbers, unknown enum
 * values, unknown fields, strings of up to a megabyte. It can also damage them. The
 * messages depend only on the seed.
 */
final class StrangeMessages {

	private static final int MAX_DEPTH = 4;

	/** One of this many strings is long. */
	private static final int LONG_ONE_OF = 500;

	/** The length of the longest text, as a power of 2. */
	private static final int LONGEST_POWER = 20;

	/** A field that no request has. */
	private static final int UNKNOWN = 5_000;

	private final SplittableRandom random;

	private final List<MethodDescriptor> methods = methods();

	StrangeMessages(long seed) {
		this.random = new SplittableRandom(seed);
	}

	private static List<MethodDescriptor> methods() {
		List<MethodDescriptor> methods = new ArrayList<>();
		for (FileDescriptor file : List.of(PutRequest.getDescriptor().getFile(), LockRequest.getDescriptor().getFile(),
				CampaignRequest.getDescriptor().getFile())) {
			for (ServiceDescriptor service : file.getServices()) {
				methods.addAll(service.getMethods());
			}
		}
		// With auth enabled or an alarm activated, most other requests would be
		// rejected.
		methods.removeIf((method) -> List.of("AuthEnable", "Alarm").contains(method.getName()));
		return methods;
	}

	/** A random method. */
	MethodDescriptor method() {
		return this.methods.get(this.random.nextInt(this.methods.size()));
	}

	/** A random message of a type. */
	DynamicMessage message(Descriptor type) {
		return message(type, 0);
	}

	private DynamicMessage message(Descriptor type, int depth) {
		DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
		for (FieldDescriptor field : type.getFields()) {
			if (this.random.nextInt(3) == 0 || (isMessage(field) && depth == MAX_DEPTH)) {
				continue;
			}
			if (field.isRepeated()) {
				for (int i = this.random.nextInt(4); i > 0; i--) {
					message.addRepeatedField(field, value(field, depth));
				}
			}
			else {
				message.setField(field, value(field, depth));
			}
		}
		if (this.random.nextInt(20) == 0) {
			message.setUnknownFields(groups(this.random.nextInt(4)));
		}
		return message.build();
	}

	/** Unknown fields with nested groups. */
	static UnknownFieldSet groups(int levels) {
		UnknownFieldSet groups = UnknownFieldSet.getDefaultInstance();
		for (int i = 0; i < levels; i++) {
			groups = UnknownFieldSet.newBuilder()
				.addField(UNKNOWN, UnknownFieldSet.Field.newBuilder().addGroup(groups).build())
				.build();
		}
		return groups;
	}

	/** Nested transactions; the innermost one has an operation. */
	static TxnRequest nested(int txns, RequestOp operation) {
		TxnRequest txn = TxnRequest.newBuilder().addSuccess(operation).build();
		for (int i = 0; i < txns; i++) {
			txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn)).build();
		}
		return txn;
	}

	/** The same message with unknown fields of a random depth. */
	<T extends Message> Message withGroups(T message, int maxLevels) {
		return message.toBuilder().setUnknownFields(groups(this.random.nextInt(maxLevels + 1))).build();
	}

	private static boolean isMessage(FieldDescriptor field) {
		return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
	}

	private Object value(FieldDescriptor field, int depth) {
		return switch (field.getJavaType()) {
			case INT -> (int) number();
			case LONG -> number();
			case FLOAT -> (float) number();
			case DOUBLE -> (double) number();
			case BOOLEAN -> this.random.nextBoolean();
			case STRING -> pick("", "a", "root", "3.6", "x\u0000y", "http://127.0.0.1:1");
			case BYTE_STRING -> ByteString.copyFromUtf8(pick("", "a", "b", "\u0000", "a/", "zz"));
			case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown((int) number());
			case MESSAGE -> message(field.getMessageType(), depth + 1);
		};
	}

	private long number() {
		return switch (this.random.nextInt(8)) {
			case 0 -> Long.MAX_VALUE;
			case 1 -> Long.MIN_VALUE;
			case 2 -> -1;
			case 3 -> Integer.MAX_VALUE;
			case 4 -> this.random.nextLong();
			default -> this.random.nextInt(5);
		};
	}

	private String pick(String... values) {
		if (this.random.nextInt(LONG_ONE_OF) == 0) {
			return "x".repeat(1 << this.random.nextInt(LONGEST_POWER + 1));
		}
		return values[this.random.nextInt(values.length)];
	}

	/** The same bytes, with some of them changed, missing or repeated. */
	byte[] damaged(byte[] bytes) {
		int from = this.random.nextInt(bytes.length + 1);
		int to = Math.min(bytes.length, from + this.random.nextInt(8));
		ByteString all = ByteString.copyFrom(bytes);
		ByteString middle = switch (this.random.nextInt(4)) {
			case 0 -> ByteString.EMPTY;
			case 1 -> all.substring(from, to).concat(all.substring(from, to));
			case 2 -> ByteString.copyFrom(new byte[] { (byte) this.random.nextInt() });
			default -> all.substring(from);
		};
		return all.substring(0, from).concat(middle).concat(all.substring(to)).toByteArray();
	}

}
