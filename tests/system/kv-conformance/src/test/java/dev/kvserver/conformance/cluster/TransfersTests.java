package dev.kvserver.conformance.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvStm;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * Transfers between accounts by this client and by the STM of etcd's Go client, on the
 * same keys. Each transfer also counts itself, which shows one that is lost or applied
 * twice. {@code -Dkv.transfers.kills} sets the number of leaders that are killed.
 */
@Tag("more-clients")
@Timeout(1800)
class TransfersTests {

	private static final Path GO = Path.of(System.getProperty("basedir", "."), "etcd", "bin", "transfers")
		.toAbsolutePath();

	private static final KvCodec<Integer> NUMBERS = KvCodec.of((number) -> ByteString.copyFromUtf8(number.toString()),
			(bytes) -> Integer.valueOf(bytes.toStringUtf8()));

	private static final int ACCOUNTS = 8;

	private static final int PROGRESS = 20;

	private final AtomicInteger acknowledged = new AtomicInteger();

	private final AtomicInteger unknown = new AtomicInteger();

	@BeforeEach
	void look() {
		assumeThat(Files.isExecutable(GO)).as("the program is built").isTrue();
	}

	@Test
	void sumStaysWhileLeadersAreKilled() {
		try (ProcessCluster<MemberProcess> cluster = ProcessCluster.ofMembers(3)) {
			cluster.startAll();
			for (int i = 0; i < Integer.getInteger("kv.transfers.kills", 2); i++) {
				int leader = cluster.leader();
				transfer(cluster.endpoints(), cluster.member(leader)::kill);
				cluster.start(List.of(leader));
			}
		}
	}

	@Test
	void sumStaysOnEtcdAndValuesExpire() {
		try (EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.reference());
				KvClient client = client(List.of("127.0.0.1:" + etcd.port()))) {
			KvValues<Integer> offers = KvValues.of(client, "offers/", NUMBERS);
			offers.put("short", 1, Duration.ofSeconds(1));
			offers.put("long", 1, Duration.ofHours(1));
			offers.update("long", (one) -> 2);
			transfer(List.of("127.0.0.1:" + etcd.port()), () -> {
			});
			await("the deletion").until(() -> client.get("offers/short") == null);
			assertThat(offers.list()).singleElement().matches((each) -> each.value() == 2 && each.expiresAt() != null);
		}
	}

	private static KvClient client(List<String> endpoints) {
		GrpcKvStore store = GrpcKvStore.builder(endpoints).build();
		return KvClient.builder(store).onClose(store::close).build();
	}

	/** Both clients make progress before and after the fault. */
	@SuppressWarnings("try") // the program only has to run
	private void transfer(List<String> endpoints, Runnable fault) {
		try (KvClient client = client(endpoints)) {
			KvValues<Integer> bank = KvValues.of(client, "bank/", NUMBERS);
			await("the accounts").ignoreExceptionsInstanceOf(KvException.class).untilAsserted(() -> open(bank));
			AtomicBoolean running = new AtomicBoolean(true);
			List<CompletableFuture<Void>> workers = IntStream.range(0, 3)
				.mapToObj((i) -> ProcessCluster.inBackground(() -> work(client, bank, running)))
				.toList();
			try (ChildProcess go = CommandLine
				.start(List.of(GO.toString(), String.join(",", endpoints), Integer.toString(ACCOUNTS)))) {
				awaitProgress(bank);
				fault.run();
				awaitProgress(bank);
			}
			finally {
				running.set(false);
				workers.forEach(CompletableFuture::join);
			}
			assertThat(read(bank, "java")).isBetween(this.acknowledged.get(),
					this.acknowledged.get() + this.unknown.get());
		}
	}

	private static void open(KvValues<Integer> bank) {
		IntStream.range(0, ACCOUNTS).forEach((i) -> bank.putIfAbsent(Integer.toString(i), 0));
		bank.putIfAbsent("go", 0);
		bank.putIfAbsent("java", 0);
	}

	private void work(KvClient client, KvValues<Integer> bank, AtomicBoolean running) {
		while (running.get()) {
			int amount = ThreadLocalRandom.current().nextInt(100);
			AtomicBoolean committing = new AtomicBoolean();
			try {
				KvStm.atomically(client, (stm) -> {
					committing.set(false);
					add(stm, bank, anyAccount(), -amount);
					add(stm, bank, anyAccount(), amount);
					add(stm, bank, "java", 1);
					committing.set(true);
					return null;
				});
				this.acknowledged.incrementAndGet();
				int sum = KvStm.atomically(client,
						(stm) -> IntStream.range(0, ACCOUNTS)
							.map((i) -> requireNonNull(stm.get(bank, Integer.toString(i))))
							.sum());
				assertThat(sum).isZero();
			}
			catch (KvException ex) {
				this.unknown.addAndGet((committing.get() && ex.isOutcomeUnknown()) ? 1 : 0);
			}
		}
	}

	private static String anyAccount() {
		return Integer.toString(ThreadLocalRandom.current().nextInt(ACCOUNTS));
	}

	private static void add(KvStm stm, KvValues<Integer> bank, String key, int amount) {
		stm.update(bank, key, (before) -> requireNonNull(before) + amount);
	}

	private static void awaitProgress(KvValues<Integer> bank) {
		for (String counter : List.of("java", "go")) {
			int before = read(bank, counter);
			await("transfers of " + counter).until(() -> read(bank, counter) >= before + PROGRESS);
		}
	}

	private static int read(KvValues<Integer> bank, String key) {
		return await("a read").ignoreExceptionsInstanceOf(KvException.class)
			.until(() -> requireNonNull(bank.get(key)), (any) -> true);
	}

}
