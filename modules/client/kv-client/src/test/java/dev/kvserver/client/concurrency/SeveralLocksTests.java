package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.stream.IntStream;

import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.internal.lease.OwnKeyWatch;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.access.ServerInternals;
import io.grpc.MethodDescriptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The locks of one call. The client's time stands still, and the leases outlast the test,
 * so no expiry removes a key that was left behind.
 */
@Timeout(120)
class SeveralLocksTests {

	private static final Duration LONG = Duration.ofHours(1);

	private static final List<String> ABC = List.of("a", "b", "c");

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer();

	private final Gate gate = new Gate(this.server.server().store());

	private final UnreliableStore line = new UnreliableStore(this.gate);

	private final KvClient client = ClientInternals.withTimer(KvClient.builder(this.line), this.timer)
		.requestTimeout(LONG)
		.build();

	private final KvClient other = KvClient.builder(this.server.server().store()).requestTimeout(LONG).build();

	private final KvLocks locks = new KvLocks(this.client, "locks/", LONG);

	private final KvLocks others = new KvLocks(this.other, "locks/", LONG);

	private final LockEntries call = entries(this.locks);

	private final ExecutorService thread = Executors.newSingleThreadExecutor();

	@AfterEach
	void stop() {
		this.thread.shutdownNow();
		this.gate.opened.complete(null);
		this.line.restore();
		this.client.close();
		this.other.close();
		this.server.close();
	}

	static LockEntries entries(KvLocks locks) {
		return (LockEntries) Accessor.LOCK_ENTRIES.of(locks);
	}

	private static List<String> names(int count) {
		return IntStream.range(0, count).mapToObj((i) -> "item-" + i).sorted().toList();
	}

	private List<KvEntry> keys() {
		return this.other.getAll("locks/");
	}

	@Test
	void freeLocksAreTakenAndReleasedTogether() throws Exception {
		OwnedKey earlier = (OwnedKey) this.others.acquire("item-7");
		long before = earlier.token();
		earlier.release().get();
		assertThat(this.call.acquire(names(200), LONG)).isNull();
		assertThat(this.locks.held()).extracting(KvOwnership::name).containsExactlyInAnyOrderElementsOf(names(200));
		assertThat(keys().stream().map(KvEntry::lease).distinct()).hasSize(2);
		assertThat(this.call.ownerships()).allMatch((lock) -> lock.token() > before);
		assertThat(this.others.tryAcquire("item-7")).isNull();
		long last = this.call.ownerships().getLast().token();
		assertThat(this.call.leave()).isNull();
		assertThat(keys()).isEmpty();
		// Two revisions have released the locks.
		assertThat(this.others.acquire("item-7").token()).isEqualTo(last + 3);
	}

	@Test
	void batchesShrinkToTheLimitsOfTheServer() throws Exception {
		try (TestServer strict = new TestServer((options) -> options.maxTxnOps(8))) {
			assertTakenAndReleased(strict, names(50));
		}
		assertTakenAndReleased(this.server, names(20).stream().map((name) -> name + "-".repeat(30_000)).toList());
	}

	@Test
	void batchesShrinkToWhatAFullStoreAccepts() throws Exception {
		ServerInternals.of(this.server.server()).controls().alarm(AlarmType.NOSPACE, true, LONG);
		assertTakenAndReleased(this.server, names(200));
	}

	private static void assertTakenAndReleased(TestServer server, List<String> names) throws InterruptedException {
		try (KvClient remote = server.client()) {
			LockEntries entries = entries(new KvLocks(remote, "locks/", LONG));
			assertThat(entries.acquire(names, LONG)).isNull();
			assertThat(remote.getAll("locks/")).hasSameSizeAs(names);
			assertThat(entries.leave()).isNull();
			assertThat(remote.getAll("locks/")).isEmpty();
		}
	}

	@Test
	void callWaitsForItsTurnWithoutAnyLaterLock() throws Exception {
		KvOwnership holder = this.others.acquire("b");
		Future<?> waiting = this.thread.submit(() -> this.call.acquire(ABC, LONG));
		EventLog.awaitKey(this.other, "locks/b/", 2);
		assertThat(this.others.queue("a")).hasSize(1);
		assertThat(this.others.queue("c")).isEmpty();
		CompletableFuture<KvOwnership> later = new KvLocks(this.other, "locks/", LONG).acquireAsync("b");
		EventLog.awaitKey(this.other, "locks/b/", 3);
		holder.close();
		assertThat(waiting.get()).isNull();
		assertThat(later).isNotDone();
		assertThat(this.thread.submit(this.call::leave).get()).isNull();
		assertThat(later.get().isHeld()).isTrue();
	}

	@Test
	void callDoesNotOvertakeARequestThatWaitsInItsClient() throws Exception {
		KvOwnership holder = this.locks.acquire("b");
		CompletableFuture<KvOwnership> earlier = this.locks.acquireAsync("b");
		this.gate.held = DeleteRangeRequest.class;
		holder.close();
		this.gate.applied.get();
		Future<?> waiting = this.thread.submit(() -> this.call.acquire(ABC, LONG));
		EventLog.awaitKey(this.other, "locks/a/", 1);
		assertThat(this.others.queue("b")).isEmpty();
		this.gate.opened.complete(null);
		earlier.get().close();
		assertThat(waiting.get()).isNull();
	}

	@Test
	void longerNamesDoNotDelayACall() throws Exception {
		this.others.acquire("b/x");
		assertThat(this.call.acquire(List.of("a", "a/x", "b", "c"), Duration.ZERO)).isNull();
		assertThat(keys()).hasSize(5);
	}

	@Test
	void callThatDoesNotWaitNamesTheLockAndLeavesNothingBehind() throws Exception {
		this.others.acquire("item-99");
		assertThat(this.call.acquire(names(200), Duration.ZERO)).isEqualTo("item-99");
		assertThat(this.call.leave()).isNull();
		assertThat(keys()).hasSize(1);
	}

	@Test
	void keysOfAResponseThatComesAfterTheWaitAreDeleted() throws Exception {
		this.gate.held = TxnRequest.class;
		Future<?> waiting = this.thread.submit(() -> this.call.acquire(ABC, Duration.ofSeconds(1)));
		this.gate.applied.get();
		assertThat(keys()).hasSize(3);
		await("the end of the wait").until(() -> {
			this.timer.advance(Duration.ofSeconds(1));
			return waiting.isDone();
		});
		assertThat(waiting.get()).isEqualTo("a");
		this.gate.opened.complete(null);
		await("no keys").until(() -> keys().isEmpty());
	}

	@Test
	void lostResponsesLeaveNothingBehind() throws Exception {
		this.line.loseNextResponse();
		assertThat(this.call.acquire(ABC, LONG)).isNull();
		assertThat(keys()).hasSize(3);
		this.gate.refused = TxnRequest.class;
		assertThat(this.call.leave()).isNull();
		await("no keys").until(() -> keys().isEmpty());
	}

	@Test
	void lockThatOutlastsItsCallSurvivesAFailedReleaseOfTheOthers() throws Exception {
		assertThat(this.call.acquire(ABC, LONG)).isNull();
		Lock kept = this.locks.lock("b");
		assertThat(kept.tryLock()).isTrue();
		this.line.cut();
		assertThat(this.call.leave()).isNull();
		assertThat(keys()).hasSize(3);
		this.line.restore();
		await("the deletion of the others").until(() -> {
			this.timer.advance(Duration.ofSeconds(1));
			return keys().size() == 1;
		});
		assertThat(this.others.tryAcquire("b")).isNull();
		kept.unlock();
		assertThat(keys()).isEmpty();
	}

	@Test
	void deletedKeyOnlyEndsItsOwnLock() throws Exception {
		assertThat(this.call.acquire(ABC, LONG)).isNull();
		this.other.deleteAll("locks/b/");
		this.timer.advance(OwnKeyWatch.DELAY);
		// A request of the same client starts when the loss has been handled.
		this.locks.acquireAsync("b").get();
		assertThat(this.call.ownerships()).extracting(OwnedKey::isHeld).containsExactly(true, false, true);
		assertThat(this.others.tryAcquire("c")).isNull();
		assertThat(this.call.leave()).isEqualTo("b");
		assertThat(keys()).hasSize(1);
	}

	@Test
	void releaseFindsAKeyThatWasDeletedUnnoticed() throws Exception {
		assertThat(this.call.acquire(ABC, LONG)).isNull();
		this.other.deleteAll("locks/c/");
		assertThat(this.call.leave()).isEqualTo("c");
	}

	@Test
	void allLocksAreLostWithTheirLease() throws Exception {
		assertThat(this.call.acquire(ABC, LONG)).isNull();
		this.line.cut();
		this.timer.advance(LONG);
		await("three losses").until(() -> this.call.ownerships().stream().allMatch(OwnedKey::isLost));
		assertThat(this.call.leave()).isNotNull();
		this.gate.leaseRevoke(Requests.leaseRevoke(keys().getFirst().lease())).get();
		this.line.restore();
		assertThat(entries(this.locks).acquire(ABC, LONG)).isNull();
	}

	/** Holds back the responses to one type of request, and refuses another. */
	private static final class Gate extends ForwardingStore {

		private final CompletableFuture<Void> applied = new CompletableFuture<>();

		private final CompletableFuture<Void> opened = new CompletableFuture<>();

		private volatile Class<?> held = Void.class;

		private volatile Class<?> refused = Void.class;

		Gate(KvStore store) {
			super(store);
		}

		@Override
		protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
				Function<KvStore, CompletableFuture<T>> send) {
			if (this.refused.isInstance(request)) {
				return CompletableFuture.failedFuture(new KvUnavailableException("refused", null));
			}
			boolean waits = this.held.isInstance(request);
			CompletableFuture<T> sent = super.call(method, request, send);
			return !waits ? sent : sent.thenCompose((response) -> {
				this.applied.complete(null);
				return this.opened.thenApply((nothing) -> response);
			});
		}

	}

}
