package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.session.ExpiringLock;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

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
		await().until(() -> call.isDone() || (thread.getState() == Thread.State.WAITING && this.timer.waiting() > 0));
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
