package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Clients ask for a lock, cancel, and lose responses and leases. The lock never has two
 * holders, and each request gets its turn. A seed chooses the steps, but not the timing
 * of the clients' threads.
 */
class LockHistoryTests {

	private static final RangeRequest QUEUE = LockKeys.oldest(ByteString.copyFromUtf8("a/"))
		.toBuilder()
		.clearLimit()
		.build();

	private final TestServer server = new TestServer();

	private final KvStore store = this.server.server().store();

	private final UnreliableStore line = new UnreliableStore(this.store);

	private final List<KvClient> clients = List.of(client(), client(), client());

	private final List<CompletableFuture<KvOwnership>> requests = new ArrayList<>();

	/** The tokens of holders whose leases were revoked, which they learn later. */
	private final Set<Long> revoked = new HashSet<>();

	@AfterEach
	void stop() {
		this.clients.forEach(KvClient::close);
		this.server.close();
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 2, 3, 4, 5 })
	void lockHasOneHolderAndEachRequestGetsItsTurn(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		// The leases outlast the test, so a key that is left behind blocks the lock.
		List<KvLocks> locks = this.clients.stream()
			.map((client) -> new KvLocks(client, "", Duration.ofHours(1)))
			.toList();
		for (int i = 0; i < 200; i++) {
			int choice = random.nextInt(1_000);
			switch (random.nextInt(7)) {
				case 0 -> this.line.loseNextResponse();
				case 1 -> revoke(choice);
				case 2 -> cancel(choice);
				case 3 -> releaseNext();
				default -> this.requests.add(locks.get(choice % locks.size()).acquireAsync("a"));
			}
			assertOneHolderAtMost();
		}
		while (!this.requests.isEmpty()) {
			releaseNext();
		}
		await("an empty queue").until(() -> queue(0).isEmpty());
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 2 })
	@Timeout(120)
	void callsWithOverlappingNamesExcludeEachOtherAndAllEnd(long seed) throws Exception {
		SplittableRandom seeds = new SplittableRandom(seed);
		Set<String> held = ConcurrentHashMap.newKeySet();
		Map<String, Long> tokens = new ConcurrentHashMap<>();
		List<Callable<Boolean>> callers = new ArrayList<>();
		for (KvClient client : this.clients) {
			KvLocks locks = new KvLocks(client, "", Duration.ofHours(1));
			for (SplittableRandom random : List.of(seeds.split(), seeds.split())) {
				callers.add(() -> {
					for (int i = 0; i < 15; i++) {
						lockSome(locks, random, held, tokens);
					}
					return true;
				});
			}
		}
		try (ExecutorService threads = Executors.newCachedThreadPool()) {
			for (Future<Boolean> caller : threads.invokeAll(callers)) {
				assertThat(caller.get()).isTrue();
			}
		}
		await("an empty queue").until(() -> queue(0).isEmpty());
	}

	private void lockSome(KvLocks locks, SplittableRandom random, Set<String> held, Map<String, Long> tokens)
			throws InterruptedException {
		List<String> names = IntStream.range(0, 10)
			.filter((i) -> random.nextInt(3) == 0)
			.mapToObj("a/%d"::formatted)
			.toList();
		// Some calls take one lock after the other, as any client of etcd can.
		List<List<String>> steps = (random.nextInt(4) == 0) ? names.stream().map(List::of).toList() : List.of(names);
		if (random.nextInt(4) == 0) {
			this.line.loseNextResponse();
		}
		LockEntries call = SeveralLocksTests.entries(locks);
		try {
			for (List<String> step : steps) {
				assertThat(call.acquire(step, Duration.ofHours(1))).isNull();
			}
			for (KvOwnership lock : call.ownerships()) {
				assertThat(held.add(lock.name())).isTrue();
				assertThat(lock.token()).isGreaterThan(tokens.getOrDefault(lock.name(), 0L));
				tokens.put(lock.name(), lock.token());
			}
			// Other calls get the chance to overlap during this read.
			assertThat(queue(0)).hasSizeGreaterThanOrEqualTo(names.size());
			names.forEach(held::remove);
		}
		finally {
			call.leave();
		}
	}

	private void revoke(int choice) {
		List<KeyValue> queue = queue(0);
		if (queue.isEmpty()) {
			return;
		}
		long lease = queue.get(choice % queue.size()).getLease();
		CompletableFuture<List<KeyValue>> before = this.store.leaseRevoke(Requests.leaseRevoke(lease))
			.thenApply((response) -> queue(response.getHeader().getRevision() - 1));
		Futures.recover(before, EtcdError.LEASE_NOT_FOUND, () -> CompletableFuture.completedFuture(List.of()))
			.join()
			.stream()
			.limit(1)
			.filter((first) -> first.getLease() == lease)
			.forEach((first) -> this.revoked.add(first.getCreateRevision()));
	}

	private void cancel(int choice) {
		if (!this.requests.isEmpty()) {
			this.requests.get(choice % this.requests.size()).cancel(true);
			this.requests.removeIf(CompletableFuture::isCancelled);
		}
	}

	@SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
	private void releaseNext() {
		if (!this.requests.isEmpty()) {
			CompletableFuture<KvOwnership> next = await("a holder").until(this::granted, (all) -> !all.isEmpty())
				.get(0);
			assertOneHolderAtMost();
			this.requests.remove(next);
			next.join().close();
		}
	}

	private void assertOneHolderAtMost() {
		assertThat(granted()).map((request) -> request.join().token())
			.filteredOn((token) -> !this.revoked.contains(token))
			.hasSizeLessThan(2);
	}

	private List<CompletableFuture<KvOwnership>> granted() {
		return this.requests.stream().filter(CompletableFuture::isDone).toList();
	}

	private List<KeyValue> queue(long revision) {
		return this.store.range(QUEUE.toBuilder().setRevision(revision).build()).join().getKvsList();
	}

	private KvClient client() {
		return KvClient.builder(this.line).backoff(Duration.ofMillis(1), Duration.ofMillis(10)).build();
	}

}
