package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.lease.ExpiringLock;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

/** The time limits of Java's {@link Lock}. */
class ThreadBoundLockTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer();

	/** The server grants no lease until this is complete. */
	private final CompletableFuture<Void> thawed = new CompletableFuture<>();

	private final KvClient client = ClientInternals
		.withTimer(KvClient.builder(new ForwardingStore(this.server.server().store()) {
			@Override
			public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
				return ThreadBoundLockTests.this.thawed.thenCompose((nothing) -> super.leaseGrant(request));
			}
		}), this.timer)
		.requestTimeout(Duration.ofHours(1))
		.build();

	private final KvLocks locks = new KvLocks(this.client, "", Duration.ofHours(1));

	private final Lock lock = this.locks.lock("a");

	@AfterEach
	void stop() {
		this.thawed.complete(null);
		this.client.close();
		this.server.close();
	}

	/** Returns when the call waits. */
	private Future<Boolean> tryLock(long millis) {
		FutureTask<Boolean> call = new FutureTask<>(() -> this.lock.tryLock(millis, TimeUnit.MILLISECONDS));
		Thread thread = new Thread(call);
		thread.start();
		Set<Thread.State> waiting = Set.of(Thread.State.WAITING, Thread.State.TIMED_WAITING);
		await().until(() -> call.isDone() || (waiting.contains(thread.getState()) && this.timer.waiting() > 0));
		return call;
	}

	@Test
	void locksWithTheSameNameAreEqual() {
		assertThat(this.locks.lock("a")).isEqualTo(this.lock).isNotEqualTo(this.locks.lock("b"));
	}

	@Test
	void waitEndsInTimeWhileTheServerIsFrozen() {
		Future<Boolean> call = tryLock(1000);
		this.timer.advance(Duration.ofSeconds(1));
		assertThat(call).succeedsWithin(TIMEOUT).isEqualTo(false);
		this.thawed.complete(null);
		assertThat(this.locks.acquireAsync("a")).succeedsWithin(TIMEOUT);
	}

	@Test
	void waitEndsWithoutTheLockWhileTheServerIsUnavailable() {
		this.thawed.completeExceptionally(new KvUnavailableException("expected", null));
		Future<Boolean> call = tryLock(2000);
		this.timer.advance(Duration.ofSeconds(2));
		assertThat(call).succeedsWithin(TIMEOUT).isEqualTo(false);
	}

	@Test
	void freeLockIsAcquiredIfTheServerIsSlowerThanAShortWait() {
		Future<Boolean> call = tryLock(1);
		this.timer.advance(Duration.ofMillis(900));
		this.thawed.complete(null);
		assertThat(call).succeedsWithin(TIMEOUT).isEqualTo(true);
	}

	@Test
	void lockWithATimeToLiveOutlastsItsThread() throws InterruptedException {
		this.thawed.complete(null);
		Thread thread = new Thread(() -> {
			lockFor("a", Duration.ofSeconds(60));
			assertThat(this.locks.lock("unlimited").tryLock()).isTrue();
		});
		thread.start();
		thread.join();
		this.timer.advance(Duration.ofSeconds(59));
		assertThat(this.locks.acquireAsync("unlimited")).succeedsWithin(TIMEOUT);
		assertThat(this.client.getAll("a/")).hasSize(1);
		this.timer.advance(Duration.ofSeconds(1));
		assertThat(this.locks.acquireAsync("a")).succeedsWithin(TIMEOUT);
	}

	@Test
	void threadCompetesAnewForItsExpiredLock() throws InterruptedException {
		this.thawed.complete(null);
		lockFor("a", Duration.ofSeconds(1));
		this.timer.advance(Duration.ofMillis(2500));
		KvOwnership other = this.locks.acquire("a");
		assertThat(this.lock.tryLock()).isFalse();
		other.close();
		assertThat(this.lock.tryLock(1, TimeUnit.MINUTES)).isTrue();
		this.lock.unlock();
		assertThat(this.client.getAll("a/")).isEmpty();
		assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(this.lock::unlock);
	}

	@Test
	void onlyAThousandExpiredLocksAreRemembered() {
		this.thawed.complete(null);
		List<String> names = IntStream.rangeClosed(0, 1_000).mapToObj(Integer::toString).toList();
		for (String name : names) {
			lockFor(name, Duration.ofMillis(1));
			this.timer.advance(Duration.ofMillis(1));
		}
		this.timer.advance(LockOwners.CHECK_INTERVAL);
		assertThat(names).map((name) -> catchThrowable(this.locks.lock(name)::unlock))
			.filteredOn((failure) -> !(failure instanceof ConcurrentModificationException))
			.singleElement()
			.isInstanceOf(IllegalMonitorStateException.class);
	}

	private void lockFor(String name, Duration timeToLive) {
		ExpiringLock expiring = (ExpiringLock) this.locks.lock(name);
		assertThat(expiring.tryLock()).isTrue();
		assertThat(expiring.expireAfter(timeToLive)).isTrue();
	}

	@Test
	void lastExpiryApplies() {
		this.thawed.complete(null);
		this.lock.lock();
		assertThat(((ExpiringLock) this.locks.lock("a")).expireAfter(Duration.ofSeconds(1))).isTrue();
		assertThat(((ExpiringLock) this.locks.lock("a")).expireAfter(null)).isTrue();
		this.timer.advance(Duration.ofSeconds(2));
		assertThat(((ExpiringLock) this.locks.lock("a")).expireAfter(Duration.ofSeconds(1))).isTrue();
		this.timer.advance(Duration.ofSeconds(1));
		assertThat(((ExpiringLock) this.locks.lock("a")).expireAfter(null)).isFalse();
		assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(this.lock::unlock);
	}

}
