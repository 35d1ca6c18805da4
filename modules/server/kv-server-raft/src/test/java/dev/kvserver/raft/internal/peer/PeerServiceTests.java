package dev.kvserver.raft.internal.peer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.options.PeerOptions;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Which connections a member accepts, and which of them it asks to call back. */
class PeerServiceTests {

	private static final MemberIdentity SELF = new MemberIdentity(7, 1);

	private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

	private final Peers peers = new Peers(
			new ClusterMember(SELF, "3.7.0", new FormatLevel(new MemoryStorage(), Build.CURRENT),
					PeerOptions.builder(Map.of("a", List.of("http://a:2380"))).build(), null, Path.of("log"),
					Path.of("snapshots"), new ProgressFiles(List.of(), SELF, List.of(), () -> {
					}), new FileDisk(), LogLimits.DEFAULTS, 256 << 20, System::nanoTime),
			1, Runnable::run, (id) -> List.of(), (id) -> {
			}, (id, reason) -> {
			}, new ClusterMetrics(1));

	private final Set<Long> removed = ConcurrentHashMap.newKeySet();

	private final PeerReceiver receiver = new PeerReceiver(this.removed::contains,
			new PeerRequests(() -> null, () -> 0, new NotLeading(), Runnable::run), (sink) -> sink.end(null),
			this.peers);

	private final InboundConnections inbound = this.peers.link(2).inbound();

	/** Transfers of snapshots that have not run yet. */
	private final List<Runnable> transfers = new ArrayList<>();

	private final PeerService service = new PeerService(() -> this.receiver, this.transfers::add);

	PeerServiceTests() {
		this.peers.serve(this.receiver);
	}

	@AfterEach
	void close() {
		this.peers.close();
	}

	@Test
	void fewerLargeMessagesAreSentAtOnce() {
		PeerRaftOptions options = new PeerRaftOptions(this.peers);
		options.setMaxReplicatorInflightMsgs(16);
		this.peers.sendingEntries(12 << 20);
		assertThat(options.getMaxReplicatorInflightMsgs() + 1).as("in 96 MB").isEqualTo(8);
		for (int i = 0; i < 20; i++) {
			this.peers.sendingEntries(100);
		}
		assertThat(options.getMaxReplicatorInflightMsgs()).isEqualTo(16);
	}

	@Test
	void memberThatHasNotProbedIsNotAskedToCallBack() {
		open(new IncomingCall(), new MemberIdentity(7, 2), 10, 1);

		assertThat(this.inbound.current(System.nanoTime())).isNull();
	}

	/** Otherwise the copies could vote for different members. */
	@Test
	void copiesOfAMemberAreNotAskedToCallBackUntilOneIsGone() {
		long now = System.nanoTime();
		PeerInbox first = probe(10, now);
		assertThat(this.inbound.current(now)).isSameAs(first);

		PeerInbox second = probe(11, now);
		assertThat(this.inbound.current(now)).isNull();
		assertThat(this.inbound.isNewestOfSingleProcess(first, now)).isFalse();

		this.inbound.probed(second, now + 5 * SECOND);
		assertThat(this.inbound.current(now + 5 * SECOND)).isSameAs(second);
	}

	/** Otherwise a caller could leave any number of them behind. */
	@Test
	void streamThatHasEndedIsForgotten() {
		long before = System.nanoTime();
		PeerInbox inbox = (PeerInbox) open(new IncomingCall(), new MemberIdentity(7, 2), 10, 1);
		inbox.onMessage(PeerMessage.encode(MessageKind.PROBE, 1, Empty.getDefaultInstance()));
		assertThat(this.inbound.hasProbed(inbox, before)).isTrue();

		inbox.onCancel();

		assertThat(this.inbound.hasProbed(inbox, before)).isFalse();
	}

	@Test
	void removedMemberIsNotAskedToCallBack() {
		probe(10, System.nanoTime());

		this.removed.add(2L);

		assertThat(this.inbound.current(System.nanoTime())).isNull();
	}

	/** It may have missed the entry with its removal. */
	@Test
	@Tag("integration")
	void removedMemberIsDisconnectedAndThenRejected() {
		IncomingCall call = new IncomingCall();
		ServerCall.Listener<byte[]> inbox = open(call, new MemberIdentity(7, 2), 10, 1);
		this.removed.add(2L);
		await("the end of the call").until(() -> {
			inbox.onMessage(PeerMessage.encode(MessageKind.PROBE, 1, Empty.getDefaultInstance()));
			return !call.status.isOk();
		});
		open(call, new MemberIdentity(7, 2), 10, 1);
		assertThat(call.status.getDescription()).isEqualTo(PeerService.REMOVED);
	}

	/** It tries that until it has applied the removal. Only a rejection is logged. */
	@Test
	void replacementThatConnectsToItsPredecessorDoesNotRejectItself() {
		IncomingCall call = new IncomingCall();

		open(call, SELF, 1, 2);

		assertThat(call.status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
	}

	@Test
	void unknownSendersAreLimited() {
		for (int i = 0; i < PeerService.MAX_UNKNOWN_SENDERS; i++) {
			assertThat(call(PeerMethods.MESSAGES, 100 + i)).isEqualTo(Status.Code.OK);
		}
		assertThat(call(PeerMethods.MESSAGES, 2)).isEqualTo(Status.Code.UNAVAILABLE);
		assertThat(call(PeerMethods.MESSAGES, 100)).isEqualTo(Status.Code.OK);
		this.peers.announce(3, List.of("http://127.0.0.1:1"));
		assertThat(call(PeerMethods.MESSAGES, 3)).isEqualTo(Status.Code.OK);
		this.removed.add(100L);
		assertThat(call(PeerMethods.MESSAGES, 2)).isEqualTo(Status.Code.OK);
	}

	@Test
	void snapshotsThatAreSentAtOnceAreLimited() {
		for (int i = 0; i < PeerService.MAX_SNAPSHOTS; i++) {
			assertThat(call(PeerMethods.SNAPSHOT, 2)).isEqualTo(Status.Code.OK);
		}
		assertThat(call(PeerMethods.SNAPSHOT, 2)).isEqualTo(Status.Code.UNAVAILABLE);
		this.transfers.get(0).run();
		assertThat(call(PeerMethods.SNAPSHOT, 2)).isEqualTo(Status.Code.OK);
	}

	@Test
	void memberBelowTheActiveLevelIsRefusedWithBothVersions() {
		IncomingCall call = new IncomingCall();
		start(PeerMethods.MESSAGES, call,
				PeerMethods.headers(new MemberIdentity(7, 2), "3.7.0", new Build("0.0.1", 0, 0, 0), 10, 1));
		assertThat(call.status.getDescription()).contains("The cluster has format level ", "0.0.1",
				Build.CURRENT.version());
		assertThat(PeerRefusal.read(call.trailers, null).kind()).isEqualTo(PeerRefusal.Kind.OTHER_LEVEL);
	}

	private Status.Code call(MethodDescriptor<byte[], byte[]> method, long sender) {
		IncomingCall call = new IncomingCall();
		start(method, call, PeerMethods.headers(new MemberIdentity(7, sender), "3.7.0", Build.CURRENT, 10, 1));
		return call.status.getCode();
	}

	private PeerInbox probe(long process, long nowNanos) {
		PeerInbox inbox = (PeerInbox) open(new IncomingCall(), new MemberIdentity(7, 2), process, 1);
		this.inbound.probed(inbox, nowNanos);
		return inbox;
	}

	private ServerCall.Listener<byte[]> open(IncomingCall call, MemberIdentity from, long process, long to) {
		return start(PeerMethods.MESSAGES, call, PeerMethods.headers(from, "3.7.0", Build.CURRENT, process, to));
	}

	@SuppressWarnings("unchecked") // all methods have byte arrays
	private ServerCall.Listener<byte[]> start(MethodDescriptor<byte[], byte[]> called, IncomingCall call,
			Metadata headers) {
		ServerMethodDefinition<?, ?> method = this.service.definition().getMethod(called.getFullMethodName());
		return ((ServerMethodDefinition<byte[], byte[]>) method).getServerCallHandler().startCall(call, headers);
	}

	private static final class NotLeading implements Following {

		@Override
		public void log(ByteBuffer entry, long term, Runnable notTaken) {
			notTaken.run();
		}

		@Override
		public void handle(LeaderCall call, Message request, Completion response) {
			response.failed(EtcdError.NO_LEADER.exception());
		}

	}

	private static final class IncomingCall extends ServerCall<byte[], byte[]> {

		private volatile Status status = Status.OK;

		private Metadata trailers = new Metadata();

		@Override
		public void request(int messages) {
			// All requests come from the test.
		}

		@Override
		public void sendHeaders(Metadata headers) {
			// Not checked.
		}

		@Override
		public void sendMessage(byte[] message) {
			// Not checked.
		}

		@Override
		public void close(Status end, Metadata trailers) {
			this.status = end;
			this.trailers = trailers;
		}

		@Override
		public boolean isCancelled() {
			return false;
		}

		@Override
		public MethodDescriptor<byte[], byte[]> getMethodDescriptor() {
			return PeerMethods.MESSAGES;
		}

	}

}
