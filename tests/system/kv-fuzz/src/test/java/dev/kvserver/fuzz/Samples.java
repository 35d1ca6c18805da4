package dev.kvserver.fuzz;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.options.AuthDeclaration;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.DeclaredRole;
import dev.kvserver.server.options.DeclaredUser;
import dev.kvserver.server.options.KvServerOptions;

/** Requests and data for seeds. They follow the schemas, so new fields are included. */
public final class Samples {

	public static final Duration TIMEOUT = Duration.ofMinutes(1);

	/** The value of each field of bytes. */
	public static final ByteString KEY = ByteString.copyFromUtf8("sample");

	/** The value of each number. */
	private static final int LEASE = 100;

	private static final int DEPTH = 3;

	private Samples() {
	}

	/** Returns the methods of etcd's services. */
	static List<MethodDescriptor> methods() {
		return Stream.of(PutRequest.getDescriptor(), LockRequest.getDescriptor(), CampaignRequest.getDescriptor())
			.flatMap((type) -> type.getFile().getServices().stream())
			.flatMap((service) -> service.getMethods().stream())
			.toList();
	}

	/** Returns a message with only its texts and bytes, and one with all fields. */
	public static List<Message> of(Descriptor type) {
		return List.of(message(type, false, DEPTH), message(type, true, DEPTH));
	}

	private static Message message(Descriptor type, boolean complete, int depth) {
		Message.Builder message = DynamicMessage.newBuilder(type);
		// Backwards, so that a oneof keeps its first field.
		for (FieldDescriptor field : Lists.reverse(type.getFields())) {
			Object value = switch (field.getJavaType()) {
				case BYTE_STRING -> !field.getName().equals("range_end") ? KEY : complete ? KEY.concat(KEY) : null;
				case STRING -> KEY.toStringUtf8();
				case MESSAGE -> (depth > 0) ? message(field.getMessageType(), complete, depth - 1) : null;
				case INT -> complete ? LEASE : null;
				case LONG -> complete ? (long) LEASE : null;
				case BOOLEAN -> complete ? true : null;
				case ENUM -> complete ? field.getEnumType().findValueByNumber(1) : null;
				case FLOAT, DOUBLE -> null;
			};
			if (value != null) {
				message.setField(field, field.isRepeated() ? List.of(value) : value);
			}
		}
		return message.build();
	}

	/** Returns the options of a server in memory that has a user with a role. */
	public static KvServerOptions.Builder withUser() {
		AuthDeclaration declaration = AuthDeclaration.DISABLED
			.withRole("role", new DeclaredRole(Set.of("a"), Set.of("b")))
			.withUser("user", new DeclaredUser(null, null, Set.of("role")));
		return KvServerOptions.builder()
			.port(Loopback.PORT)
			.auth(AuthOptions.builder().bcryptCost(4).declaration(declaration).build());
	}

	/** Writes a lease, a deleted key, and a key with two versions. */
	public static void write(KvStore store) {
		store.leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build()).join();
		store.put(Requests.put(KEY.concat(KEY), KEY, 0)).join();
		store.put(Requests.put(KEY, KEY, 0)).join();
		store.put(Requests.put(KEY, KEY, LEASE)).join();
		store.deleteRange(Requests.delete(KEY.concat(KEY))).join();
	}

}
