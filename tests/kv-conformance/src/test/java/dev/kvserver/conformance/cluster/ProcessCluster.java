package dev.kvserver.conformance.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;

import static dev.kvserver.testing.Waiting.await;

/** Three members as processes, and a connection to each of them. */
final class ProcessCluster implements AutoCloseable {

	static final int MEMBERS = 3;

	private static final long CALL_SECONDS = 3;

	private final PeerNetwork network = PeerNetwork.open(MEMBERS);

	private final List<MemberProcess> members = new ArrayList<>();

	private final AtomicReferenceArray<Connection> connections = new AtomicReferenceArray<>(MEMBERS);

	ProcessCluster() {
		for (int i = 0; i < MEMBERS; i++) {
			this.members.add(new MemberProcess(PeerNetwork.name(i), this.network.host(i), this.network.initialCluster(),
					this.network.hosts(i)));
		}
	}

	PeerNetwork network() {
		return this.network;
	}

	MemberProcess member(int member) {
		return this.members.get(member);
	}

	/** Starts members and blocks until all of them listen. */
	void start(List<Integer> started) {
		List<CompletableFuture<Void>> starts = started.stream()
			.map((member) -> CompletableFuture.runAsync(() -> start(member)))
			.toList();
		starts.forEach(CompletableFuture::join);
	}

	private void start(int member) {
		this.members.get(member).start();
		Connection old = this.connections.getAndSet(member, new Connection(this.members.get(member).port()));
		if (old != null) {
			old.close();
		}
	}

	static List<Integer> all() {
		return IntStream.range(0, MEMBERS).boxed().toList();
	}

	/** Returns the connection to the process that was started last. Any thread. */
	Connection connection(int member) {
		return this.connections.get(member);
	}

	/** Blocks until a linearizable read succeeds on each member. */
	void awaitReads() {
		RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key0")).build();
		for (int member : all()) {
			await("reads from member " + member).until(() -> succeeds(member,
					(channel) -> KVGrpc.newBlockingStub(channel)
						.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
						.range(read)));
		}
	}

	/** Returns a member that considers itself the leader. Blocks until there is one. */
	int leader() {
		int[] leader = { -1 };
		await("a leader").until(() -> {
			for (int member : all()) {
				succeeds(member, (channel) -> {
					StatusResponse status = status(channel);
					if (status.getLeader() == status.getHeader().getMemberId()) {
						leader[0] = member;
					}
				});
			}
			return leader[0] >= 0;
		});
		return leader[0];
	}

	/**
	 * Asks one member to transfer the leadership to another one, and ignores a failure.
	 */
	void moveLeader(int from, int to) {
		succeeds(from, (channel) -> {
			long target = status(connection(to).channel()).getHeader().getMemberId();
			maintenance(channel).moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
		});
	}

	private static StatusResponse status(Channel channel) {
		return maintenance(channel).status(StatusRequest.getDefaultInstance());
	}

	private static MaintenanceGrpc.MaintenanceBlockingStub maintenance(Channel channel) {
		return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
	}

	private boolean succeeds(int member, Consumer<Channel> call) {
		try {
			call.accept(connection(member).channel());
			return true;
		}
		catch (StatusRuntimeException ex) {
			return false;
		}
	}

	/** Returns the newest output of all members, to explain a failure. */
	String output() {
		StringBuilder output = new StringBuilder();
		for (MemberProcess member : this.members) {
			output.append("\nOutput of ").append(member.name()).append(":\n");
			member.output().forEach((line) -> output.append(line).append('\n'));
		}
		return output.toString();
	}

	@Override
	public void close() {
		for (int i = 0; i < MEMBERS; i++) {
			Connection connection = this.connections.get(i);
			if (connection != null) {
				connection.close();
			}
			this.members.get(i).close();
		}
		this.network.close();
	}

}
