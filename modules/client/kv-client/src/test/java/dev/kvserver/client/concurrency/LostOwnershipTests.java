package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.EventLog;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Holders that are disconnected from the server, in virtual time.
 */
class LostOwnershipTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer((options) -> options.clock(this.timer));

	private final UnreliableStore line = new UnreliableStore(this.server.server().store());

	private final KvClient client = ClientInternals.withTimer(KvClient.builder(this.line), this.timer)
		.executor(Runnable::run)
		.build();

	private final KvClient other = ClientInternals.withTimer(KvClient.builder(this.server.server().store()), this.timer)
		.build();

	private final List<String> notifications = new CopyOnWriteArrayList<>();

	private final KvLocks locks = new KvLocks(this.client, "locks/", TTL, new KvLockListener() {

		@Override
		public void onAcquired(String name, Duration waited) {
			LostOwnershipTests.this.notifications.add(name + " after " + waited);
		}

		@Override
		public void onLost(String name) {
			LostOwnershipTests.this.notifications.add(name + " lost");
		}

	});

	private final KvLocks others = new KvLocks(this.other, "locks/", TTL);

	@AfterEach
	void stop() {
		this.line.restore();
		this.client.close();
		this.other.close();
		this.server.close();
	}

	@Test
	void holderIsNotifiedBeforeThereIsAnotherOne() throws Exception {
		KvOwnership first = this.locks.acquire("a");
		CompletableFuture<KvOwnership> waiting = this.others.acquireAsync("a");
		EventLog.awaitKey(this.other, "locks/a/", 2);
		List<Boolean> othersWhenLost = new CopyOnWriteArrayList<>();
		first.onLost(() -> othersWhenLost.add(waiting.isDone()));
		this.line.cut();
		this.timer.advance(TTL.multipliedBy(9).dividedBy(10));
		assertThat(othersWhenLost).containsExactly(false);
		assertThat(first.isHeld()).isFalse();
		this.timer.advance(TTL.multipliedBy(2));
		KvOwnership second = waiting.get(30, TimeUnit.SECONDS);
		assertThat(second.token()).isGreaterThan(first.token());
		TxnRequest late = TxnRequest.newBuilder().addCompare(first.condition()).build();
		assertThat(this.other.txn(late).getSucceeded()).isFalse();
		first.onLost(() -> othersWhenLost.add(true));
		assertThat(othersWhenLost).hasSize(2);
		assertThat(this.notifications).containsExactly("a after PT0S", "a lost");
	}

	@Test
	@SuppressWarnings("LockNotBeforeTry") // the test is about single calls
	void lostLockOfAThreadThrowsAnException() {
		Lock lock = this.locks.lock("a");
		lock.lock();
		this.line.cut();
		this.timer.advance(TTL.multipliedBy(2));
		assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::tryLock);
		assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock)
			.withMessageContaining("'a'");
		this.line.restore();
		lock.lock();
		lock.unlock();
	}

}
