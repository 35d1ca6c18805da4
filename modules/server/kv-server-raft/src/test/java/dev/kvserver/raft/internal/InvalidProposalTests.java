package dev.kvserver.raft.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.replicapb.LeaderRequest;
import dev.kvserver.raft.internal.peer.PeerRequests;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.report.KvServerStatus;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Something other than a correct member sends proposals and calls to the leader. */
@Tag("more-integration")
class InvalidProposalTests {

	private static final byte ERROR = 1;

	private static final byte PROPOSAL = 7;

	private static final byte TERM = 13;

	private static final byte ASK = 8;

	private static final List<String> INVALID = List.of("", "header {}", "ID: 1", "range { key: 'a' }",
			"auth_status {}", "auth_user_list {}", "downgrade_version_test {}", "put {}", "delete_range {}",
			"txn { success {} }", "txn { success { request_put {} } }",
			"txn { success { request_put { key: 'a' } } success { request_put { key: 'a' } } }", "lease_grant {}",
			"txn { compare { key: 'a' result: 9 } }", "alarm { action: ACTIVATE alarm: 7 }", "cluster_version_set {}",
			"cluster_version_set { ver: 'x' }", "downgrade_info_set { enabled: true }",
			"member_add { peerURLs: 'http://a:1' }", "put { key: 'a' } member_remove { ID: 1 }");

	private final Set<Long> refused = ConcurrentHashMap.newKeySet();

	private final Set<Long> notTaken = ConcurrentHashMap.newKeySet();

	private final ServerCluster cluster;

	private final ManagedChannel channel;

	private final ClientCall<byte[], byte[]> call;

	private long lastId;

	InvalidProposalTests(@TempDir Path directory) {
		this.cluster = new ServerCluster(directory, 1).startAll();
		this.channel = ManagedChannelBuilder.forAddress(this.cluster.host(0), this.cluster.address(0).getPort())
			.usePlaintext()
			.build();
		this.call = this.channel.newCall(MethodDescriptor.newBuilder(new RawBytes(), new RawBytes())
			.setType(MethodDescriptor.MethodType.BIDI_STREAMING)
			.setFullMethodName("dev.kvserver.raft.Peer/Messages")
			.build(), CallOptions.DEFAULT);
		this.call.start(new ClientCall.Listener<>() {
			@Override
			public void onMessage(byte[] message) {
				if (message[0] == ERROR) {
					InvalidProposalTests.this.refused.add(ByteBuffer.wrap(message).getLong(1));
				}
				else if (message[0] == PROPOSAL) {
					InvalidProposalTests.this.notTaken.add(ByteBuffer.wrap(message).getLong(1));
				}
			}
		}, headers(this.cluster.get(0).status()));
		this.call.request(Integer.MAX_VALUE);
	}

	private static Metadata headers(KvServerStatus leader) {
		Metadata headers = new Metadata();
		headers.put(header("x-etcd-cluster-id"), Long.toHexString(leader.clusterId()));
		headers.put(header("x-raft-to"), Long.toHexString(leader.memberId()));
		headers.put(header("x-server-from"), "5");
		headers.put(header("x-kv-build"), Build.CURRENT.encode());
		return headers;
	}

	private static Metadata.Key<String> header(String name) {
		return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
	}

	@AfterEach
	void close() {
		this.channel.shutdownNow();
		this.cluster.close();
	}

	@Test
	void proposalsThatCannotBeAppliedAreRefusedWithFewLinesInTheLog() throws IOException {
		try (LogMessages log = new LogMessages(PeerRequests.class.getName())) {
			for (String text : INVALID) {
				awaitRefusal(text, propose(TextFormat.parse(text, InternalRaftRequest.class)));
			}
			awaitRefusal("no entry", send(PROPOSAL, new byte[0]));
			awaitRefusal("no request", send(PROPOSAL, "x".repeat(17).getBytes(StandardCharsets.US_ASCII)));
			awaitRefusal("an unknown request",
					propose(InternalRaftRequest.newBuilder().setUnknownFields(groups(1)).build()));
			awaitRefusal("a member that could be stored, but not be read again",
					propose(InternalRaftRequest.newBuilder()
						.setMemberAdd(
								Member.newBuilder().setID(1).addPeerURLs("http://a:1").setUnknownFields(groups(101)))
						.build()));
			ByteString large = ByteString.copyFrom(new byte[JRaftOptions.MAX_REQUEST_BYTES + 2_000]);
			awaitRefusal("an entry that could not be replicated",
					propose(InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(large)).build()));
			for (int i = 0; i < 100; i++) {
				send(ASK, new byte[] { -1 });
			}
			awaitRefusal("malformed calls", this.lastId);

			verifyMemberWorks();
			assertThat(log.count("could not be processed")).isLessThan(50);
		}
	}

	/** Its sender may have sent it again, since that term has ended. */
	@Test
	void proposalOfAnotherTermIsNotAppended() {
		send(TERM, Int64Value.of(1_000).toByteArray());
		long id = propose(InternalRaftRequest.newBuilder()
			.setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("late")))
			.build());
		await("the notice that it was not appended").until(() -> this.notTaken.contains(id));
		assertThat(this.cluster.get(0).status().revision()).isOne();
	}

	@Test
	void randomProposalsAndCallsDoNotStopTheMember() throws IOException {
		SplittableRandom random = new SplittableRandom(1);
		// Voters that do not exist would rightly end the majority.
		List<FieldDescriptor> kinds = new ArrayList<>(InternalRaftRequest.getDescriptor().getFields());
		kinds.removeIf((kind) -> kind.getNumber() == InternalRaftRequest.MEMBER_ADD_FIELD_NUMBER
				|| kind.getNumber() == InternalRaftRequest.MEMBER_PROMOTE_FIELD_NUMBER);
		for (int i = 0; i < 2_000; i++) {
			InternalRaftRequest.Builder request = InternalRaftRequest.newBuilder();
			do {
				set(request, kinds.get(random.nextInt(kinds.size())), random, 5);
			}
			while (random.nextInt(4) == 0);
			// Alarms would reject all further changes of keys.
			propose(request.getAlarm().getAlarmValue() > 0 ? request.clearAlarm().build() : request.build());
		}
		for (LeaderCall kind : LeaderCall.values()) {
			for (int i = 0; i < 20; i++) {
				Message request = fill(kind.request(new byte[0]).toBuilder(), random, 3);
				send(ASK,
						LeaderRequest.newBuilder()
							.setCall(kind.name())
							.setContent(request.toByteString())
							.build()
							.toByteArray());
			}
		}

		verifyMemberWorks();
	}

	private static Message fill(Message.Builder message, SplittableRandom random, int levels) {
		for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
			for (int i = 0; i < 2 && levels > 0 && random.nextBoolean(); i++) {
				set(message, field, random, levels - 1);
			}
		}
		return message.build();
	}

	private static void set(Message.Builder message, FieldDescriptor field, SplittableRandom random, int levels) {
		long number = List.of(0L, 1L, 2L, -1L, 100L, Long.MAX_VALUE, Long.MIN_VALUE).get(random.nextInt(7));
		String text = List.of("", "a", "b", "\0", "root", "3.6.0", "0.0", "http://a:1").get(random.nextInt(8));
		Object value = switch (field.getJavaType()) {
			case MESSAGE -> fill(message.newBuilderForField(field), random, levels);
			case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(-1, 5));
			case BOOLEAN -> random.nextBoolean();
			case STRING -> text;
			case BYTE_STRING -> ByteString.copyFromUtf8(text);
			case INT -> (int) number;
			case LONG -> number;
			case FLOAT, DOUBLE -> field.getDefaultValue();
		};
		if (field.isRepeated()) {
			message.addRepeatedField(field, value);
		}
		else {
			message.setField(field, value);
		}
	}

	private static UnknownFieldSet groups(int levels) {
		return (levels == 0) ? UnknownFieldSet.getDefaultInstance()
				: UnknownFieldSet.newBuilder()
					.addField(999, UnknownFieldSet.Field.newBuilder().addGroup(groups(levels - 1)).build())
					.build();
	}

	/** A valid proposal is applied after all others, and the member can start again. */
	private void verifyMemberWorks() {
		String added = "http://" + this.cluster.host(1) + ":1";
		InternalRaftRequest valid = InternalRaftRequest.newBuilder()
			.setMemberUpdate(MemberUpdateRequest.newBuilder()
				.setID(this.cluster.get(0).status().memberId())
				.addPeerURLs(this.cluster.url(0))
				.addPeerURLs(added))
			.build();
		await("the valid proposal").until(() -> {
			propose(valid);
			return this.cluster.get(0).status().members().get(0).getPeerURLsList().contains(added);
		});
		this.channel.shutdownNow();
		this.cluster.stop(0);
		this.cluster.launch(0);
		assertThat(this.cluster.leader()).isZero();
	}

	private void awaitRefusal(String what, long id) {
		await("the refusal of " + what).until(() -> this.refused.contains(id));
	}

	private long propose(InternalRaftRequest request) {
		return send(PROPOSAL, LoggedRequest.encode(0, 0, request));
	}

	private long send(byte kind, byte[] content) {
		this.call.sendMessage(ByteBuffer.allocate(1 + Long.BYTES + content.length)
			.put(kind)
			.putLong(++this.lastId)
			.put(content)
			.array());
		return this.lastId;
	}

	private static final class RawBytes implements MethodDescriptor.Marshaller<byte[]> {

		@Override
		public InputStream stream(byte[] value) {
			return new ByteArrayInputStream(value);
		}

		@Override
		public byte[] parse(InputStream stream) {
			try {
				return stream.readAllBytes();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

}
