package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.codec.v2.LogOutter;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.authpb.Role;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.DeclarationNotes;
import dev.kvserver.proto.etcdserverpb.DowngradeInfo;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.leasepb.Lease;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.proto.replicapb.ReplicaGrpc;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.testing.FormatFixtures;

import static org.assertj.core.api.Assertions.assertThat;

/** The frozen names, numbers and bytes that members send to each other. */
class PeerFixtureTests {

	@Test
	void messages() throws Exception {
		List<String> lines = new ArrayList<>();
		Stream
			.concat(Stream.of(PeerMethods.MESSAGES, PeerMethods.SNAPSHOT, PeerMethods.CALL_BACK),
					ReplicaGrpc.getServiceDescriptor().getMethods().stream())
			.forEach((method) -> lines.add("method " + method.getFullMethodName() + " " + method.getType()));
		Metadata headers = PeerMethods.headers(new MemberIdentity(0xa1, 0xb2), "3.7.0", new Build("4.0.0", 1, 2, 3),
				0xc3, 0xd4);
		headers.put(PeerMethods.NUMBER, "1");
		new TreeSet<>(headers.keys()).forEach((name) -> lines
			.add("header " + name + ": " + headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))));
		lines.add("names " + MemberNames.group(0xa1) + " " + MemberNames.of(0xb2));
		for (MessageKind kind : MessageKind.values()) {
			lines.add("message " + kind + " " + encoded(kind, Int64Value.of(3)));
		}
		for (LeaderCall call : LeaderCall.values()) {
			lines.add("call " + call + " " + types(call).stream().map(Descriptor::getFullName).toList() + " "
					+ encoded(MessageKind.ASK, PendingLeaderCall.request(call, Int64Value.of(3))));
		}
		for (EtcdError error : EtcdError.values()) {
			lines.add("error " + PendingLeaderCall.error(error.exception()).getName());
		}
		for (PeerRefusal.Kind kind : PeerRefusal.Kind.values()) {
			lines.add("trailer " + PeerMethods.REFUSAL.name() + ": " + kind);
		}
		FormatFixtures.checkDefinitions("peer-messages", lines);
	}

	private static String encoded(MessageKind kind, Message content) throws IOException {
		byte[] message = PeerMessage.encode(kind, 0x0102, content);
		assertThat(PeerMessage.kind(message)).isEqualTo(kind);
		assertThat(PeerMessage.id(message)).isEqualTo(0x0102);
		assertThat(PeerMessage.content(message, content.getParserForType())).isEqualTo(content);
		return HexFormat.of().formatHex(message);
	}

	/** Snapshots of peers contain the stored messages. */
	@Test
	void fields() throws Exception {
		List<Descriptor> roots = new ArrayList<>(List.of(KeyValue.getDescriptor(), Lease.getDescriptor(),
				User.getDescriptor(), Role.getDescriptor(), AlarmMember.getDescriptor(), DowngradeInfo.getDescriptor(),
				DeclarationNotes.getDescriptor(), LogOutter.PBLogEntry.getDescriptor()));
		roots.addAll(ReplicaState.getDescriptor().getFile().getMessageTypes());
		roots.addAll(RpcRequests.getDescriptor().getMessageTypes());
		for (LeaderCall call : LeaderCall.values()) {
			roots.addAll(types(call));
		}
		// EntryLevelsTests freezes the fields of entries.
		roots.remove(InternalRaftRequest.getDescriptor());
		Set<String> lines = new TreeSet<>();
		roots.forEach((root) -> collect(root, lines));
		FormatFixtures.checkDefinitions("peer-fields", List.copyOf(lines));
	}

	private static List<Descriptor> types(LeaderCall call) throws IOException {
		return List.of(call.request(new byte[0]).getDescriptorForType(),
				call.response(new byte[0]).getDescriptorForType());
	}

	private static void collect(Descriptor message, Set<String> lines) {
		for (FieldDescriptor field : message.getFields()) {
			boolean nested = field.getType() == FieldDescriptor.Type.MESSAGE;
			if (lines.add(field.getFullName() + " = " + field.getNumber() + (field.isRepeated() ? " repeated " : " ")
					+ (nested ? field.getMessageType().getFullName() : field.getType())) && nested) {
				collect(field.getMessageType(), lines);
			}
			if (field.getType() == FieldDescriptor.Type.ENUM) {
				field.getEnumType()
					.getValues()
					.forEach((value) -> lines.add(value.getFullName() + " = " + value.getNumber()));
			}
		}
	}

}
