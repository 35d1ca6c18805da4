package dev.kvserver.raft.internal.peer;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The responses to requests that cannot be processed. */
class PeerRequestsTests {

	private final List<byte[]> sent = new ArrayList<>();

	private final PeerReplies replies = new PeerReplies() {

		@Override
		public void send(MessageKind kind, long id, MessageLite content) {
			PeerRequestsTests.this.sent.add(PeerMessage.encode(kind, id, content));
		}

		@Override
		public AtomicLong proposalTerm() {
			return new AtomicLong();
		}

	};

	@Test
	void failureOfBlockingWorkIsSentToTheCaller() {
		RaftServerService stopping = (RaftServerService) Proxy.newProxyInstance(getClass().getClassLoader(),
				new Class<?>[] { RaftServerService.class }, (proxy, method, arguments) -> {
					throw new IllegalStateException("stopping");
				});
		PeerRequests requests = new PeerRequests(() -> stopping, () -> 0, new Removed(),
				// As in a pool of threads, exceptions do not reach the caller.
				(task) -> CompletableFuture.runAsync(task).handle((done, failure) -> true).join());
		TimeoutNowRequest request = TimeoutNowRequest.newBuilder()
			.setGroupId("group")
			.setServerId("1:1")
			.setPeerId("2:1")
			.setTerm(1)
			.build();
		requests.handle(PeerMessage.encode(MessageKind.TIMEOUT_NOW, 7, request), this.replies);
		assertThat(this.sent).hasSize(1);
		assertThat(PeerMessage.kind(this.sent.get(0))).isEqualTo(MessageKind.ERROR);
		assertThat(PeerMessage.id(this.sent.get(0))).isEqualTo(7);
	}

	/**
	 * The leader sends a heartbeat for each read, and they wait until the new term is
	 * stored.
	 */
	@Test
	void requestsThatWaitForAHungDiskDoNotTakeEverMoreThreads() {
		List<Runnable> blocked = new ArrayList<>();
		PeerRequests requests = new PeerRequests(PeerRequestsTests::accepting, () -> 1, new Removed(), blocked::add);
		byte[] heartbeat = PeerMessage.encode(MessageKind.APPEND, 7,
				AppendEntriesRequest.newBuilder()
					.setGroupId("group")
					.setServerId("1:1")
					.setPeerId("2:1")
					.setTerm(2)
					.setPrevLogIndex(0)
					.setPrevLogTerm(0)
					.setCommittedIndex(0)
					.build());
		for (int i = 0; i < PeerRequests.MAX_BLOCKED + 1; i++) {
			requests.handle(heartbeat, this.replies);
		}
		assertThat(blocked).hasSize(PeerRequests.MAX_BLOCKED);
		assertThat(this.sent).hasSize(1);
		blocked.remove(0).run();
		requests.handle(heartbeat, this.replies);
		assertThat(blocked).hasSize(PeerRequests.MAX_BLOCKED);
	}

	/** SOFAJRaft would count such a leader for the majority. */
	@Test
	void leaderThatDoesNotVoteRefusesTheReadsOfOtherMembers() throws InvalidProtocolBufferException {
		ReadIndexRequest request = ReadIndexRequest.newBuilder().setGroupId("group").setServerId("1:1").build();
		new PeerRequests(PeerRequestsTests::accepting, () -> 1, new Removed(), Runnable::run)
			.handle(PeerMessage.encode(MessageKind.READ_INDEX, 7, request), this.replies);
		assertThat(this.sent).hasSize(1);
		assertThat(PeerMessage.content(this.sent.get(0), ErrorResponse.parser()).getErrorMsg())
			.isEqualTo("this member does not vote");
	}

	private static RaftServerService accepting() {
		return (RaftServerService) Proxy.newProxyInstance(PeerRequestsTests.class.getClassLoader(),
				new Class<?>[] { RaftServerService.class }, (proxy, method, arguments) -> null);
	}

	/** A leader that removes itself. */
	private static final class Removed implements Following {

		@Override
		public boolean mayConfirmReads() {
			return false;
		}

		@Override
		public void log(ByteBuffer entry, long term, Runnable notTaken) {
			throw new UnsupportedOperationException();
		}

		@Override
		public void handle(LeaderCall call, Message request, Completion response) {
			throw new UnsupportedOperationException();
		}

	}

}
