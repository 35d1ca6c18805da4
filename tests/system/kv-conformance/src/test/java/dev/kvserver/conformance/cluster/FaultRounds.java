package dev.kvserver.conformance.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.conformance.watch.Follower;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.testing.Waiting;
import io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import static dev.kvserver.testing.Waiting.await;

/**
 * Applies faults to a new cluster while clients use it, and checks that a majority serves
 * during each fault, that no member's revision goes back, and that all members have the
 * same data afterwards. It also checks the {@link PrimitiveHistory}.
 */
final class FaultRounds {

	private static final Logger LOGGER = LoggerFactory.getLogger(FaultRounds.class);

	private static final int CLIENTS = 4;

	private static final int LEASE_HOLDERS = 2;

	private static final long MAX_FAULT_MILLIS = 1_500;

	private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

	private final ProcessCluster<?> cluster;

	private final Dice dice;

	private final List<Object> begun = new ArrayList<>();

	private final List<Operation> operations = Collections.synchronizedList(new ArrayList<>());

	private final AtomicInteger clients = new AtomicInteger();

	private final List<Follower> followers = new ArrayList<>();

	private final PrimitiveLoad primitives;

	private volatile boolean over;

	/**
	 * Creates the rounds.
	 * @param cluster the cluster, which is not started
	 * @param dice the random choices
	 */
	FaultRounds(ProcessCluster<?> cluster, Dice dice) {
		this.cluster = cluster;
		this.dice = dice;
		this.primitives = new PrimitiveLoad(this.cluster, new Dice(dice.below(1 << 30)), () -> this.over);
	}

	/**
	 * Runs a round for each fault, and verifies the history.
	 * @param <F> the type of the faults
	 * @param faults the faults, in their order
	 * @param injection runs one of them from the beginning to the end
	 * @param directory an empty directory for the report to etcd's checker
	 */
	<F> void verify(List<F> faults, Consumer<F> injection, Path directory) {
		try {
			RecordedHistory history = run(faults, injection);
			history.verify();
			EtcdChecker.verifyIfBuilt(directory, history);
			LOGGER.info("{} operations are linearizable{}", history.operations().size(),
					EtcdChecker.isBuilt() ? ", as etcd's checker confirms" : "");
		}
		catch (AssertionError | RuntimeException ex) {
			throw new AssertionError(
					"After the start of %s: %s%s".formatted(this.begun, ex.getMessage(), this.cluster.output()), ex);
		}
	}

	/** Verifies everything but the linearizability of the keys. */
	private <F> RecordedHistory run(List<F> faults, Consumer<F> injection) {
		this.cluster.startAll();
		LoadClient first = client();
		first.read(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key0")).build());
		for (int member : this.cluster.all()) {
			this.followers.add(new Follower(1));
			this.followers.get(member).resume(this.cluster.connection(member));
		}
		ExecutorService threads = Executors.newCachedThreadPool();
		try {
			List<CompletableFuture<Void>> load = load(threads);
			for (F fault : faults) {
				disturb(fault, injection);
				load.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
			}
			this.over = true;
			load.forEach(CompletableFuture::join);
		}
		catch (CompletionException ex) {
			throw new AssertionError(ex.getCause());
		}
		finally {
			this.over = true;
			threads.shutdown();
			this.primitives.close();
		}
		List<Event> events = verifyMembers(first);
		PrimitiveHistory shared = this.primitives.history();
		shared.verify(events);
		LOGGER.info("{} operations of the counter and {} permits are valid", shared.counts().size(),
				shared.permits().size());
		return new RecordedHistory(List.copyOf(this.operations), events);
	}

	private LoadClient client() {
		return new LoadClient(this.cluster, this.operations, this.clients, new Dice(this.dice.below(1 << 30)),
				() -> this.over);
	}

	private List<CompletableFuture<Void>> load(ExecutorService threads) {
		List<CompletableFuture<Void>> load = new ArrayList<>();
		for (int i = 0; i < CLIENTS; i++) {
			load.add(CompletableFuture.runAsync(client(), threads));
		}
		for (int i = 0; i < LEASE_HOLDERS; i++) {
			Dice choices = new Dice(this.dice.below(1 << 30));
			load.add(CompletableFuture.runAsync(new LeaseHolder(this.cluster, client(), choices, () -> this.over),
					threads));
		}
		for (int member : this.cluster.all()) {
			load.add(CompletableFuture.runAsync(() -> pollRevision(member), threads));
		}
		this.primitives.threads().forEach((work) -> load.add(CompletableFuture.runAsync(work, threads)));
		return load;
	}

	/**
	 * Serializable reads need no leader, so they reach a member right after its start.
	 */
	private void pollRevision(int member) {
		RangeRequest read = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("key0"))
			.setSerializable(true)
			.build();
		while (!this.over) {
			try {
				this.cluster.revisions()
					.check(() -> ProcessCluster.kv(this.cluster.connection(member).channel()).range(read),
							RangeResponse::getHeader);
			}
			catch (StatusRuntimeException ex) {
				LoadClient.requireExpected(ex);
			}
			Waiting.pause(POLL_INTERVAL);
		}
	}

	private <F> void disturb(F fault, Consumer<F> injection) {
		this.begun.add(fault);
		long start = System.nanoTime();
		injection.accept(fault);
		long end = System.nanoTime();
		this.cluster.awaitReads();
		LOGGER.info("{} for {}, recovered after {}", fault, Duration.ofNanos(end - start),
				Duration.ofNanos(System.nanoTime() - end));
		// Watches continue on any member, which may be behind.
		for (Follower follower : this.followers) {
			follower.resume(this.cluster.connection(this.dice.pick(this.cluster.all())));
		}
	}

	/** Lets a fault last for a while, and then requires a majority to serve. */
	void meanwhile() {
		pause(this.dice);
		this.cluster.awaitService();
	}

	static void pause(Dice choices) {
		Waiting.pause(Duration.ofMillis(choices.between(MAX_FAULT_MILLIS / 10, MAX_FAULT_MILLIS)));
	}

	/** Compares the data of the members and returns the events. */
	private List<Event> verifyMembers(LoadClient client) {
		RangeRequest leases = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(LeaseHolder.PREFIX))
			.setRangeEnd(ByteString.copyFromUtf8("leasf"))
			.setCountOnly(true)
			.build();
		await("the end of all leases").until(() -> range(leases).getCount() == 0);
		await("a last write").until(() -> client.write(ByteString.copyFromUtf8("key0"), 0));
		long revision = range(leases).getHeader().getRevision();
		List<Event> events = List.of();
		long hash = 0;
		for (int member : this.cluster.all()) {
			Connection connection = this.cluster.connection(member);
			List<Event> found = eventsOf(connection, revision);
			List<Event> followed = eventsOf(this.followers.get(member), revision);
			HashKVResponse response = (HashKVResponse) connection
				.run(Call.of(MaintenanceGrpc.getHashKVMethod(),
						HashKVRequest.newBuilder().setRevision(revision).build()))
				.message();
			if (member > 0 && (!found.equals(events) || response.getHash() != hash)) {
				throw new AssertionError("Members have different histories");
			}
			if (!followed.equals(found)) {
				throw new AssertionError("A watch has received other events than there are");
			}
			events = found;
			hash = response.getHash();
		}
		return events;
	}

	/** Repeats a failed read, for example if the leader has just changed. */
	private RangeResponse range(RangeRequest request) {
		List<Message> found = new ArrayList<>();
		await("a read").until(() -> {
			found.addAll(this.cluster.connection(0).run(Call.of(KVGrpc.getRangeMethod(), request)).messages());
			return !found.isEmpty();
		});
		return (RangeResponse) found.get(0);
	}

	private static List<Event> eventsOf(Connection connection, long revision) {
		try (Follower fresh = new Follower(1)) {
			fresh.resume(connection);
			return eventsOf(fresh, revision);
		}
	}

	/**
	 * Returns the events up to a revision. A write with an unknown outcome may still
	 * follow.
	 */
	private static List<Event> eventsOf(Follower follower, long revision) {
		follower.awaitRevision(revision);
		return follower.takeEvents().stream().filter((event) -> event.getKv().getModRevision() <= revision).toList();
	}

}
