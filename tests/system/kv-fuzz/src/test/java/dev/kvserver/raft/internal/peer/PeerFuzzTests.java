package dev.kvserver.raft.internal.peer;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Int64Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.fuzz.FuzzTarget;
import dev.kvserver.fuzz.Parts;
import dev.kvserver.fuzz.Samples;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.replicapb.LeaderRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.report.KvServerStatus;
import io.grpc.Metadata;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends the parts of an input as messages of another member to a leader, which must still
 * write afterwards.
 */
class PeerFuzzTests extends FuzzTarget {

	/** The incarnation and the id that precede the request of a proposal. */
	private static final byte[] ENTRY_HEAD = new byte[2 * Long.BYTES];

	private static final Set<MessageKind> RIVAL_MESSAGES = EnumSet.of(MessageKind.APPEND, MessageKind.COMMITTED,
			MessageKind.VOTE, MessageKind.TIMEOUT_NOW, MessageKind.INSTALL_SNAPSHOT);

	private final ServerCluster cluster = new ServerCluster(this.directory, 1).startAll();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	@Override
	protected void read(byte[] input) {
		Status end = send(Parts.split(input).stream().filter((message) -> !mayEndLeadership(message)).toList());
		assertThat(end.getCode()).as("%s", end).isIn(Status.Code.OK, Status.Code.INVALID_ARGUMENT);
		KvServer leader = this.cluster.get(0);
		try {
			leader.admin().disarm();
			KvStore.await(leader.store().deleteRange(Requests.deletePrefix(ByteString.EMPTY)), Samples.TIMEOUT);
		}
		catch (EtcdException ex) {
			// The input may have raised its alarm just now.
			assertThat(ex.error()).isEqualTo(EtcdError.CORRUPT);
		}
	}

	@Override
	protected List<byte[]> seeds() throws IOException {
		List<byte[]> seeds = new ArrayList<>();
		for (FieldDescriptor kind : InternalRaftRequest.getDescriptor().getFields()) {
			if (kind.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
				for (Message request : Samples.of(kind.getMessageType())) {
					seeds.add(Parts
						.join(List.of(put(), proposal(InternalRaftRequest.newBuilder().setField(kind, request)))));
				}
			}
		}
		for (LeaderCall call : LeaderCall.values()) {
			for (Message request : Samples.of(call.request(new byte[0]).getDescriptorForType())) {
				seeds.add(PeerMessage.encode(MessageKind.ASK, 1,
						LeaderRequest.newBuilder().setCall(call.name()).setContent(request.toByteString()).build()));
			}
		}
		for (MessageKind kind : MessageKind.values()) {
			seeds.add(PeerMessage.encode(kind, 1, Int64Value.of(1)));
		}
		return seeds;
	}

	@Test
	void seedsReachTheStore() {
		long revision = this.cluster.get(0).status().revision();
		await("a put").until(() -> {
			read(put());
			return this.cluster.get(0).status().revision() > revision;
		});
	}

	/**
	 * Raft believes its members, so these rightly depose a leader or end its majority.
	 */
	private static boolean mayEndLeadership(byte[] message) {
		int at = PeerMessage.HEAD_BYTES + ENTRY_HEAD.length;
		if (PeerMessage.kind(message) != MessageKind.PROPOSAL || message.length < at) {
			return RIVAL_MESSAGES.contains(PeerMessage.kind(message));
		}
		try {
			InternalRaftRequest request = InternalRaftRequest.parser().parseFrom(message, at, message.length - at);
			return request.hasMemberAdd() || request.hasMemberRemove();
		}
		catch (InvalidProtocolBufferException ex) {
			return false;
		}
	}

	private static byte[] put() {
		return proposal(InternalRaftRequest.newBuilder().setPut(Requests.put(Samples.KEY, Samples.KEY, 0)));
	}

	private static byte[] proposal(InternalRaftRequest.Builder request) {
		return PeerMessage.encode(MessageKind.PROPOSAL, 1, Bytes.concat(ENTRY_HEAD, request.build().toByteArray()));
	}

	private Status send(List<byte[]> messages) {
		KvServerStatus leader = this.cluster.get(0).status();
		Metadata headers = PeerMethods.headers(new MemberIdentity(leader.clusterId(), 1), leader.version(),
				Build.CURRENT, 1, leader.memberId());
		PeerSocket.Target target = new PeerSocket.Target(URI.create(this.cluster.url(0)), headers,
				new PeerCredentials(null), Samples.TIMEOUT.toNanos());
		End end = new End();
		PeerSocket socket = new PeerSocket(target, PeerMethods.MESSAGES, this.threads, end);
		messages.forEach((message) -> socket.send(message, false));
		socket.endRequests();
		socket.run();
		return end.status;
	}

	@Override
	protected void stop() {
		this.cluster.close();
		this.threads.shutdown();
	}

	/** Keeps the status of a call. */
	private static final class End implements PeerCall.Listener {

		private Status status = Status.UNKNOWN;

		@Override
		public void accepted(Metadata headers) {
		}

		@Override
		public void received(byte[] message) {
			assertThat(PeerMessage.kind(message)).isNotNull();
		}

		@Override
		public void ended(Status value) {
			this.status = value;
		}

	}

}
