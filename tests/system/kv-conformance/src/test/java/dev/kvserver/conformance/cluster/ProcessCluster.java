package dev.kvserver.conformance.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.MemberProcess;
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
import dev.kvserver.testing.Ports;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;

import static dev.kvserver.testing.Waiting.await;

/**
 * Processes that serve the same data, numbered from 0, and a connection to each of them.
 * {@code start} and {@code kill} return when the running members have seen their effect.
 * Faults that overlap cannot wait for that, so they use {@link #launch} and the process
 * of a {@link #member}.
 *
 * @param <P> the type of the processes
 */
public final class ProcessCluster<P extends ServerUnderTest> implements AutoCloseable {

	private static final long CALL_SECONDS = 3;

	private static final ByteString KEY = ByteString.copyFromUtf8("key0");

	private final AtomicReferenceArray<Connection> connections;

	private final RevisionMonitor revisions = new RevisionMonitor();

	private final List<P> members;

	private final Set<Integer> running = new ConcurrentSkipListSet<>();

	/** Creates the members by their number, without starting them. */
	public ProcessCluster(int size, IntFunction<P> factory) {
		this.members = IntStream.range(0, size).mapToObj(factory).toList();
		this.connections = new AtomicReferenceArray<>(size);
	}

	/** Members of this server that start quickly, and have short timeouts. */
	static ProcessCluster<MemberProcess> ofMembers(int size) {
		return onNewNetwork(size, (host, peers) -> new MemberProcess(host, host, peers, "127.0.0.1 localhost\n"));
	}

	static ProcessCluster<EtcdProcess> ofEtcd(int size) {
		return onNewNetwork(size, (host, peers) -> EtcdProcess.member(host, host, peers, false));
	}

	/** Members that run the command of the distribution, with further flags. */
	public static ProcessCluster<CommandProcess> ofCommand(int size, List<String> flags) {
		return onNewNetwork(size,
				(host, peers) -> new CommandProcess(host,
						Stream
							.concat(flags.stream(),
									Stream.of("--initial-cluster=" + peers,
											"--initial-advertise-peer-urls=" + peerUrl(host)))
							.toList()));
	}

	private static <P extends ServerUnderTest> ProcessCluster<P> onNewNetwork(int size,
			BiFunction<String, String, P> factory) {
		String network = Ports.reserveNetwork();
		List<String> hosts = IntStream.rangeClosed(1, size).mapToObj((number) -> network + number).toList();
		String peers = hosts.stream().map((host) -> host + "=" + peerUrl(host)).collect(Collectors.joining(","));
		return new ProcessCluster<>(size, (member) -> factory.apply(hosts.get(member), peers));
	}

	private static String peerUrl(String host) {
		return "http://" + host + ":2380";
	}

	RevisionMonitor revisions() {
		return this.revisions;
	}

	public P member(int member) {
		return this.members.get(member);
	}

	/** Returns the host and the client port of each member. */
	public List<String> endpoints() {
		return this.members.stream().map((member) -> member.host() + ":" + member.port()).toList();
	}

	public void startAll() {
		start(all());
	}

	/** Starts members, and waits until all that run serve reads with the same leader. */
	public void start(List<Integer> started) {
		launch(started);
		awaitReads();
		leader();
	}

	/** Starts members, and only waits until they listen. */
	public void launch(List<Integer> started) {
		started.stream().map((member) -> inBackground(() -> launch(member))).toList().forEach(CompletableFuture::join);
	}

	void launch(int member) {
		P process = member(member);
		process.start();
		process.awaitListening();
		this.running.add(member);
		Connection old = this.connections.getAndSet(member, new Connection(process.host(), process.port()));
		if (old != null) {
			old.close();
		}
	}

	/** Kills a member, and waits until the others agree on a leader among them. */
	public void kill(int member) {
		end(member);
		leader();
	}

	/** Kills the other members of a Raft cluster, and waits until one has no leader. */
	public void killAllBut(int survivor) {
		others(survivor).forEach(this::end);
		await("the loss of the leader").ignoreException(StatusRuntimeException.class)
			.until(() -> status(survivor).getLeader() == 0);
	}

	private void end(int member) {
		this.running.remove(member);
		member(member).kill();
	}

	/** Returns a number of members: the given one, followed by random others. */
	List<Integer> group(int first, int size, Dice dice) {
		List<Integer> group = new ArrayList<>(List.of(first));
		List<Integer> rest = new ArrayList<>(others(first));
		while (group.size() < size) {
			group.add(rest.remove(dice.below(rest.size())));
		}
		return group;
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

	/** Blocks until a linearizable read succeeds on each running member. */
	public void awaitReads() {
		for (int member : this.running) {
			await("reads from member " + member).until(() -> succeeds(member, ProcessCluster::read));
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
				if (write(member, 0) && succeeds(member, ProcessCluster::read)) {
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

	/** Waits until the running members agree on a leader, and returns its number. */
	public int leader() {
		return await("a leader that all members know").ignoreException(StatusRuntimeException.class)
			.until(this::agreedLeader, Optional::isPresent)
			.orElseThrow();
	}

	private Optional<Integer> agreedLeader() {
		Set<Long> named = this.running.stream().map((member) -> status(member).getLeader()).collect(Collectors.toSet());
		return this.running.stream().filter((member) -> named.equals(Set.of(id(member)))).findAny();
	}

	/** Waits for a member that considers itself the leader, also during a fault. */
	int anyLeader() {
		int[] leader = { -1 };
		await("a leader").until(() -> {
			for (int member : all()) {
				succeeds(member, (channel) -> {
					StatusResponse status = status(member);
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
		int leader = anyLeader();
		return dice.chance(60) ? leader : dice.pick(others(leader));
	}

	public StatusResponse status(int member) {
		return maintenance(connection(member).channel()).status(StatusRequest.getDefaultInstance());
	}

	public long id(int member) {
		return status(member).getHeader().getMemberId();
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
		for (ServerUnderTest member : this.members) {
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
