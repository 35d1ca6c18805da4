package dev.kvserver.client.concurrency;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;

import io.grpc.Context;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Locks that an embedded and an external client share.
 */
class KvLocksTests {

	private final TestServer server = new TestServer();

	private final UnreliableStore line = new UnreliableStore(this.server.server().store());

	private final KvClient near = KvClient.builder(this.line)
		.backoff(Duration.ofMillis(1), Duration.ofMillis(10))
		.build();

	private final KvClient far = this.server.client();

	private final KvLocks locks = new KvLocks(this.near, "", Duration.ofSeconds(10));

	private final KvLocks others = new KvLocks(this.far, "", Duration.ofSeconds(10));

	@AfterEach
	void stop() {
		this.near.close();
		this.far.close();
		this.server.close();
	}

	private static KvOwnership get(CompletableFuture<KvOwnership> hold) throws Exception {
		return hold.get(30, TimeUnit.SECONDS);
	}

	@Test
	void lockHasOneHolderAtATime() throws Exception {
		KvOwnership first = this.locks.acquire("a");
		CompletableFuture<KvOwnership> waiting = this.others.acquireAsync("a");
		assertThat(this.others.tryAcquire("a")).isNull();
		assertThat(this.locks.tryAcquire("a")).isNull();
		assertThat(waiting).isNotDone();
		assertThat(first.isHeld()).isTrue();
		first.close();
		KvOwnership second = get(waiting);
		assertThat(first.isHeld()).isFalse();
		assertThat(second.name()).isEqualTo("a");
		assertThat(second.token()).isGreaterThan(first.token());
		assertThat(this.others.held()).containsExactly(second);
		assertThat(this.locks.held()).isEmpty();
	}

	@Test
	void queueListsTheHolderAndThenTheWaiters() throws Exception {
		assertThat(this.locks.queue("a")).isEmpty();
		KvOwnership first = named(this.near, "first holder=x").acquire("a");
		CompletableFuture<KvOwnership> waiting = named(this.far, "second").acquireAsync("a");
		EventLog.awaitKey(this.far, "a/", 2);
		long foreign = this.far.put("a/0", "");
		long unknown = this.far.put("a/1", "another value");
		this.locks.acquire("ab");
		List<KvClaim> queue = this.others.queue("a");
		first.close();
		assertThat(queue).containsExactly(new KvClaim("first holder=x", first.token()),
				new KvClaim("second", get(waiting).token()), new KvClaim("", foreign), new KvClaim("", unknown));
	}

	@Test
	void queueListsEverythingThatALockWouldWaitFor() throws Exception {
		KvLocks mine = named(this.near, "me");
		KvClaim permit = new KvClaim("me", mine.semaphore("a/permits", 2).acquire().token());
		KvClaim reader = new KvClaim("me", mine.readWriteLock("a/shared").acquireRead().token());
		assertThat(this.others.queue("a/permits")).containsExactly(permit);
		assertThat(this.others.queue("a/shared")).containsExactly(reader);
		assertThat(this.others.queue("a")).isEmpty();
		assertThat(this.others.tryAcquire("a/shared")).isNull();
	}

	@Test
	void ageOfTheOldestHoldExcludesItsWait() throws Exception {
		VirtualTimer timer = new VirtualTimer();
		try (KvClient client = ClientInternals.withTimer(KvClient.builder(this.line), timer).build()) {
			KvLocks timed = new KvLocks(client, "", Duration.ofHours(1));
			KvOwnership first = timed.acquire("a");
			CompletableFuture<KvOwnership> waiting = timed.acquireAsync("a");
			timer.advance(Duration.ofSeconds(3));
			KvOwnership permit = timed.semaphore("b", 2).acquire();
			timer.advance(Duration.ofSeconds(2));
			assertThat(timed.oldestHoldAge()).hasSeconds(5);
			first.close();
			KvOwnership second = get(waiting);
			assertThat(timed.oldestHoldAge()).hasSeconds(2);
			permit.close();
			timer.advance(Duration.ofSeconds(1));
			assertThat(timed.oldestHoldAge()).hasSeconds(1);
			second.close();
			assertThat(timed.oldestHoldAge()).isZero();
		}
	}

	private static KvLocks named(KvClient client, String identity) {
		return new KvLocks(client, "", Duration.ofSeconds(10), new KvLockListener() {
		}, identity);
	}

	@Test
	void releasedLockIsImmediatelyFreeForTheSameClient() {
		for (int i = 0; i < 50; i++) {
			KvOwnership hold = this.others.tryAcquire("a");
			assertThat(hold).isNotNull();
			requireNonNull(hold).close();
		}
		assertThat(this.far.getAll("a/")).hasSizeLessThan(2);
	}

	@Test
	void requestThatTimedOutDoesNotBlockTheSameClient() throws Exception {
		for (int i = 0; i < 50; i++) {
			KvOwnership first = this.locks.acquire("a");
			assertThat(this.others.tryAcquire("a", Duration.ofNanos(1))).isNull();
			((OwnedKey) first).release().join();
			KvOwnership second = this.others.tryAcquire("a");
			assertThat(second).isNotNull();
			requireNonNull(second).close();
		}
	}

	@Test
	void conditionIsTrueAsLongAsTheLockIsHeld() throws Exception {
		KvOwnership first = this.locks.acquire("a");
		TxnRequest guarded = TxnRequest.newBuilder().addCompare(first.condition()).build();
		assertThat(this.far.txn(guarded).getSucceeded()).isTrue();
		first.close();
		this.others.acquire("a");
		assertThat(this.far.txn(guarded).getSucceeded()).isFalse();
	}

	/** A remaining key would block later requests. */
	@Test
	void abandonedRequestLeavesNoKey() throws Exception {
		KvOwnership first = this.locks.acquire("a");
		assertThat(this.others.tryAcquire("a", Duration.ofMillis(20))).isNull();
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> this.others.acquire("a"));
		assertThat(this.others.acquireAsync("a").cancel(true)).isTrue();
		CompletableFuture<KvOwnership> local = this.locks.acquireAsync("a");
		assertThat(local.cancel(true)).isTrue();
		KvClient last = this.server.client();
		try (last) {
			CompletableFuture<KvOwnership> waiting = new KvLocks(last, "", Duration.ofSeconds(10)).acquireAsync("a");
			first.close();
			get(waiting);
			// The interrupted request can arrive late, and is undone then.
			await().until(() -> last.getAll("a/").size() == 1);
		}
	}

	@Test
	void manyThreadsHoldALockOneAtATime() throws Exception {
		int threads = 100;
		AtomicInteger inside = new AtomicInteger();
		List<Long> tokens = new ArrayList<>();
		ExecutorService executor = Executors.newFixedThreadPool(threads);
		try {
			List<Future<?>> turns = new ArrayList<>();
			for (int i = 0; i < threads; i++) {
				KvLocks mine = (i % 2 == 0) ? this.locks : this.others;
				turns.add(executor.submit(() -> {
					try (KvOwnership hold = mine.acquire("a")) {
						assertThat(inside.incrementAndGet()).isOne();
						tokens.add(hold.token());
						inside.decrementAndGet();
					}
					return null;
				}));
			}
			for (Future<?> turn : turns) {
				turn.get(60, TimeUnit.SECONDS);
			}
		}
		finally {
			executor.shutdownNow();
		}
		assertThat(tokens).hasSize(threads).isSorted().doesNotHaveDuplicates();
	}

	@Test
	void requestIsRepeatedIfItsKeyWasDeleted() throws Exception {
		KvOwnership first = this.locks.acquire("a");
		CompletableFuture<KvOwnership> waiting = this.others.acquireAsync("a");
		KvEntry key = EventLog.awaitKey(this.near, "a/", 2);
		this.near.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(key.lease()).build()).join();
		first.close();
		KvOwnership second = get(waiting);
		assertThat(second.token()).isGreaterThan(key.createRevision());
		assertThat(this.near.txn(TxnRequest.newBuilder().addCompare(second.condition()).build()).getSucceeded())
			.isTrue();
	}

	@Test
	void unusedLeaseThatHasExpiredIsReplaced() throws Exception {
		KvOwnership first = this.locks.acquire("a");
		long lease = EventLog.awaitKey(this.near, "a/", 1).lease();
		((OwnedKey) first).release().join();
		this.near.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()).join();
		assertThat(this.locks.tryAcquire("a")).isNotNull();
	}

	@Test
	void lostResponseLeavesNoKey() throws Exception {
		this.line.loseNextResponse();
		KvOwnership hold = get(this.locks.acquireAsync("a"));
		assertThat(this.far.getAll("a/")).extracting(KvEntry::createRevision).containsExactly(hold.token());
	}

	@Test
	void requestWithoutAServerFailsUnlessItWaits() throws Exception {
		this.line.cut();
		assertThatThrownBy(() -> this.locks.tryAcquire("a")).isInstanceOf(KvUnavailableException.class);
		assertThatThrownBy(() -> this.locks.tryAcquire("a", Duration.ofMillis(20)))
			.isInstanceOf(KvUnavailableException.class);
		CompletableFuture<KvOwnership> patient = this.locks.acquireAsync("a");
		assertThat(patient).isNotDone();
		this.line.restore();
		assertThat(get(patient).isHeld()).isTrue();
	}

	@Test
	void closingTheClientReleasesAllLocks() throws Exception {
		KvOwnership held = this.locks.acquire("a");
		CompletableFuture<KvOwnership> waiting = this.locks.acquireAsync("a");
		CompletableFuture<Void> lost = new CompletableFuture<>();
		held.onLost(() -> lost.complete(null));
		CompletableFuture<KvOwnership> next = this.others.acquireAsync("a");
		this.near.close();
		assertThat(lost).isDone();
		assertThat(held.isHeld()).isFalse();
		assertThat(waiting).isCompletedExceptionally();
		assertThat(get(next).isHeld()).isTrue();
		assertThatThrownBy(() -> this.locks.acquire("b")).isInstanceOf(IllegalStateException.class);
	}

	@Test
	void closedLocksAreReleasedAndForgottenByTheClient() throws Exception {
		int before = ClientInternals.of(this.near).lifecycle().closeActions().size();
		KvLocks closed = new KvLocks(this.near, "", Duration.ofSeconds(10));
		KvOwnership held = closed.acquire("a");
		closed.close();
		assertThat(held.isHeld()).isFalse();
		assertThat(get(this.others.acquireAsync("a")).isHeld()).isTrue();
		assertThat(ClientInternals.of(this.near).lifecycle().closeActions()).hasSize(before);
	}

	@Test
	@Tag("integration")
	void actionThatBlocksDoesNotBlockTheRelease() throws Exception {
		CompletableFuture<Void> mayEnd = new CompletableFuture<Void>().orTimeout(30, TimeUnit.SECONDS);
		try (KvClient client = this.server.client((builder) -> builder.requestTimeout(Duration.ofSeconds(3)))) {
			KvLocks blocked = new KvLocks(client, "", Duration.ofSeconds(10));
			blocked.acquire("a").onLost(mayEnd::join);
			blocked.releaseAll();
			assertThat(blocked.tryAcquire("a")).isNull();
			mayEnd.complete(null);
		}
	}

	@Test
	void waitHasNoLimitAndTimeToLiveMustBePositive() throws Exception {
		assertThat(this.locks.tryAcquire("a", Duration.ofSeconds(Long.MAX_VALUE))).isNotNull();
		assertThatExceptionOfType(IllegalArgumentException.class)
			.isThrownBy(() -> new KvLocks(this.near, "", Duration.ZERO))
			.withMessageContaining("timeToLive");
	}

	/** Otherwise, other clients would have to wait until its leases expire. */
	@Test
	void allKeysAreDeletedWhenTheClientIsClosed() throws Exception {
		for (int i = 0; i < 20; i++) {
			try (KvClient client = this.server.client()) {
				new KvLocks(client, "", Duration.ofSeconds(10)).acquire("a");
			}
			assertThat(this.near.getAll("a/")).isEmpty();
		}
	}

	@Test
	void tokensGrowOverARestartOfAServerWithADataDirectory(@TempDir Path data) throws Exception {
		long token = 0;
		for (int i = 0; i < 2; i++) {
			try (TestServer durable = new TestServer((options) -> options.dataDirectory(data));
					KvClient client = durable.client()) {
				KvOwnership hold = new KvLocks(client, "", Duration.ofSeconds(10)).acquire("a");
				assertThat(hold.token()).isGreaterThan(token);
				token = hold.token();
			}
		}
	}

	@Test
	@SuppressWarnings("LockNotBeforeTry") // the test is about single calls
	void lockOfAThreadIsReentrant() throws Exception {
		Lock lock = this.locks.lock("a");
		lock.lock();
		assertThat(this.locks.lock("a").tryLock()).isTrue();
		lock.unlock();
		assertThat(this.others.lock("a").tryLock(1, TimeUnit.MILLISECONDS)).isFalse();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.others.lock("a")::unlock);
		lock.unlock();
		assertThat(this.others.lock("a").tryLock()).isTrue();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
	}

	@Test
	@Tag("integration")
	void lockOfAThreadThatHasEndedIsReleased() throws Exception {
		Lock living = this.locks.lock("b");
		assertThat(living.tryLock()).isTrue();
		Thread thread = new Thread(this.locks.lock("a")::lock);
		thread.start();
		thread.join();
		assertThat(get(this.others.acquireAsync("a")).isHeld()).isTrue();
		assertThat(this.others.tryAcquire("b")).isNull();
		living.unlock();
	}

	@Test
	void interruptedThreadReleasesItsLocksAndClosesItsClient() throws Exception {
		Lock lock = this.others.lock("a");
		assertThat(lock.tryLock()).isTrue();
		this.others.acquire("b");
		Thread.currentThread().interrupt();
		lock.unlock();
		this.far.close();
		assertThat(Thread.interrupted()).isTrue();
		assertThat(this.near.getAll("")).isEmpty();
	}

	@Test
	void cancelledCallOfAGrpcServiceReleasesItsLock() {
		Lock lock = this.others.lock("a");
		assertThat(lock.tryLock()).isTrue();
		try (Context.CancellableContext call = Context.current().withCancellation()) {
			call.cancel(null);
			call.run(lock::unlock);
		}
		assertThat(this.near.getAll("a/")).isEmpty();
	}

}
