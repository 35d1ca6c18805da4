package dev.kvserver.conformance.cluster;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;

import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.ServerUnderTest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.Compare.CompareTarget;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

import static dev.kvserver.testing.Waiting.await;

/** Processes that serve the same data, and a connection to each of them. */
public abstract class ServerGroup implements AutoCloseable {

	private static final long CALL_SECONDS = 3;

	private static final ByteString KEY = ByteString.copyFromUtf8("key0");

	private final AtomicReferenceArray<Connection> connections;

	private final RevisionMonitor revisions = new RevisionMonitor();

	ServerGroup(int size) {
		this.connections = new AtomicReferenceArray<>(size);
	}

	RevisionMonitor revisions() {
		return this.revisions;
	}

	abstract ServerUnderTest member(int member);

	/** Starts a member, blocks until it listens, and returns a new connection. */
	abstract Connection launch(int member);

	/** Starts members and blocks until all of them listen. */
	public void start(List<Integer> started) {
		List<CompletableFuture<Void>> starts = started.stream()
			.map((member) -> inBackground(() -> start(member)))
			.toList();
		starts.forEach(CompletableFuture::join);
	}

	void start(int member) {
		Connection old = this.connections.getAndSet(member, launch(member));
		if (old != null) {
			old.close();
		}
	}

	public List<Integer> all() {
		return IntStream.range(0, this.connections.length()).boxed().toList();
	}

	List<Integer> others(int member) {
		return all().stream().filter((other) -> other != member).toList();
	}

	/** Returns the size of the smallest majority. */
	int majority() {
		return this.connections.length() / 2 + 1;
	}

	/** Returns the connection to the process that was started last. Any thread. */
	public Connection connection(int member) {
		return this.connections.get(member);
	}

	/** Blocks until a linearizable read succeeds on each member. */
	public void awaitReads() {
		for (int member : all()) {
			await("reads from member " + member).until(() -> succeeds(member, ServerGroup::read));
		}
	}

	/**
	 * Blocks until a write and a linearizable read have succeeded on a majority. Fails
	 * after two minutes.
	 */
	void awaitService() {
		Set<Integer> serving = ConcurrentHashMap.newKeySet();
		Set<Integer> asked = ConcurrentHashMap.newKeySet();
		await("service by a majority").until(() -> {
			// Each on a thread of its own, since a member that does not serve takes long.
			all().stream().filter(asked::add).forEach((member) -> new Thread(() -> {
				if (write(member, 0) && succeeds(member, ServerGroup::read)) {
					serving.add(member);
				}
				else {
					asked.remove(member);
				}
			}).start());
			return serving.size() >= majority();
		});
	}

	/** Runs a task that blocks on a thread of its own. */
	static CompletableFuture<Void> inBackground(Runnable task) {
		return CompletableFuture.runAsync(task, (started) -> new Thread(started).start());
	}

	/**
	 * Sends a write that is logged, but changes nothing, since its condition is false.
	 * @param member the member that receives it
	 * @param bytes the size of its value
	 * @return whether it has succeeded
	 */
	boolean write(int member, int bytes) {
		TxnRequest request = TxnRequest.newBuilder()
			.addCompare(Compare.newBuilder().setKey(KEY).setTarget(CompareTarget.VERSION).setVersion(-1))
			.addSuccess(RequestOp.newBuilder()
				.setRequestPut(PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[bytes]))))
			.build();
		return succeeds(member, (channel) -> kv(channel).txn(request));
	}

	private static void read(Channel channel) {
		kv(channel).range(RangeRequest.newBuilder().setKey(KEY).build());
	}

	static KVGrpc.KVBlockingStub kv(Channel channel) {
		return KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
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

	/** Returns a random member, which is most likely the leader. */
	int mostlyLeader(Dice dice) {
		int leader = leader();
		return dice.chance(60) ? leader : dice.pick(others(leader));
	}

	static StatusResponse status(Channel channel) {
		return maintenance(channel).status(StatusRequest.getDefaultInstance());
	}

	static MaintenanceGrpc.MaintenanceBlockingStub maintenance(Channel channel) {
		return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
	}

	boolean succeeds(int member, Consumer<Channel> call) {
		try {
			call.accept(connection(member).channel());
			return true;
		}
		catch (StatusRuntimeException ex) {
			return false;
		}
	}

	/** Returns the newest output of all members, to explain a failure. */
	public String output() {
		StringBuilder output = new StringBuilder();
		for (ServerUnderTest member : all().stream().map(this::member).toList()) {
			output.append("\nOutput of ").append(member.name()).append(":\n");
			member.output().forEach((line) -> output.append(line).append('\n'));
		}
		return output.toString();
	}

	@Override
	public void close() {
		for (int member : all()) {
			Connection connection = connection(member);
			if (connection != null) {
				connection.close();
			}
			member(member).close();
		}
	}

}
