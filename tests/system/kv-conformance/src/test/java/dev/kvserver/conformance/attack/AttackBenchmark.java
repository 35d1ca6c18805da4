package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.attack.PacedClient.Latencies;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.process.CommandProcess;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the latency of another client during each attack of {@link AttackTests}, for
 * the command and for etcd in turn, and logs a Markdown table. Needs Linux. Not part of
 * the build; see docs/reference/performance.md.
 */
class AttackBenchmark {

	private static final Logger LOGGER = LoggerFactory.getLogger(AttackBenchmark.class);

	/** The number of gets, and of puts, for each row. */
	private static final int CALLS = Integer.getInteger("kv.attack.calls", 1_000);

	private static final Duration INTERVAL = Duration.ofMillis(2);

	/** By then, an attack has taken the memory that a large response needs. */
	private static final Duration LARGE_GET_DELAY = Duration.ofMillis(500);

	private static final int WARM_UP_CALLS = 20_000;

	/** A server that takes more memory is killed, to protect the machine. */
	private static final long MAX_GIGABYTES = 4;

	private static final Call GET = get(Bystander.KEY);

	private static final Call LARGE_GET = get(ByteString.copyFromUtf8(AttackTests.LARGE));

	private static final Call PUT = Call.of(KVGrpc.getPutMethod(),
			PutRequest.newBuilder().setKey(Bystander.KEY).setValue(ByteString.copyFrom(new byte[256])).build());

	private static Call get(ByteString key) {
		return Call.of(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build());
	}

	@Test
	void compareWithEtcd() throws Exception {
		StringBuilder table = new StringBuilder("""
				| Attack | KV Server: get | put | 1 MB | etcd: get | put | 1 MB |
				|---|---:|---:|---:|---:|---:|---:|
				""");
		try (EtcdProcess ours = new EtcdProcess(new EtcdBinary(CommandProcess.EXECUTABLE, "of KV Server"))) {
			start(ours);
			warmUp(ours);
			table.append(row("none", Target::awaitOff, ours));
			for (String name : AttackTests.attacks()) {
				table.append(row(name, AttackTests.attack(name), ours));
			}
		}
		LOGGER.info("Latencies in milliseconds:\n{}", table);
	}

	private static void start(EtcdProcess server) {
		server.start();
		try (Bystander client = new Bystander(server.port())) {
			client.putLarge(AttackTests.LARGE, AttackTests.LARGE_BYTES);
		}
	}

	/** Also runs each attack for a moment, so that its classes are loaded. */
	private static void warmUp(EtcdProcess server) throws Exception {
		try (PacedClient client = new PacedClient(server.port(), PUT)) {
			Duration interval = INTERVAL.dividedBy(4);
			CompletableFuture
				.allOf(client.send(GET, WARM_UP_CALLS, interval), client.send(PUT, WARM_UP_CALLS, interval))
				.join();
		}
		for (String name : AttackTests.attacks()) {
			measure(AttackTests.attack(name), server, 1);
		}
		measure(Target::awaitOff, server, CALLS);
	}

	/** Each row has a new etcd, which needs no warm-up and would keep its memory. */
	private static String row(String name, Attack attack, EtcdProcess ours) throws Exception {
		String ourCells = measure(attack, ours, CALLS);
		try (EtcdProcess etcd = new EtcdProcess(EtcdBinary.reference())) {
			start(etcd);
			String row = "| " + name.replaceFirst(", CVE.*", "") + " | " + ourCells + " | "
					+ measure(attack, etcd, CALLS) + " |";
			LOGGER.info("{}", row);
			return row + "\n";
		}
	}

	/** The attack lasts until all calls have ended. */
	private static String measure(Attack attack, EtcdProcess server, int calls) throws Exception {
		try (PacedClient client = new PacedClient(server.port(), PUT);
				PacedClient other = new PacedClient(server.port(), GET)) {
			List<CompletableFuture<Latencies>> cells = List.of(client.send(GET, calls, INTERVAL),
					client.send(PUT, calls, INTERVAL), other.send(LARGE_GET, 1, LARGE_GET_DELAY));
			Target target = new Target(server.port());
			Attacker attacker = new Attacker(attack, target);
			try {
				return await(cells, server, target);
			}
			finally {
				attacker.stop();
			}
		}
	}

	private static String await(List<CompletableFuture<Latencies>> cells, EtcdProcess server, Target target)
			throws IOException, InterruptedException {
		while (!cells.stream().allMatch(CompletableFuture::isDone) && target.pause()) {
			if (server.residentBytes() > (MAX_GIGABYTES << 30)) {
				server.kill();
				return "killed at " + MAX_GIGABYTES + " GB | |";
			}
		}
		return cells.stream().map((cell) -> cell.join().p99()).collect(Collectors.joining(" | "));
	}

}
