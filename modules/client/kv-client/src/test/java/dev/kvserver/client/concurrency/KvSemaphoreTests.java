package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.api.KvException;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.value.KvTxn;
import dev.kvserver.client.watch.KvWatchRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static dev.kvserver.client.TwoInstances.get;
import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A semaphore with two permits that two instances share. */
class KvSemaphoreTests {

	private final TwoInstances instances = new TwoInstances();

	private final KvLocks locks = this.instances.locks(this.instances.near);

	private final KvSemaphore near = this.locks.semaphore("a", 2);

	private final KvSemaphore far = another();

	@AfterEach
	void stop() {
		this.instances.close();
	}

	private KvSemaphore another() {
		return this.instances.locks(this.instances.far).semaphore("a", 2);
	}

	@Test
	void timedRequestEndsAlthoughEachOfItsStepsHasAResponse() {
		for (Duration wait : List.of(Duration.ZERO, Duration.ofMillis(1))) {
			KvSemaphore losing = this.instances.locks(this.instances.losingLeases()).semaphore("a", 2);
			assertThatThrownBy(() -> get(this.instances.start(() -> losing.tryAcquire(wait))))
				.hasCauseInstanceOf(KvTimeoutException.class);
		}
	}

	@Test
	void anyReleaseAdmitsTheOldestRequest() throws Exception {
		KvOwnership oldest = this.near.acquire();
		KvOwnership held = this.near.acquire();
		assertThat(this.locks.held()).containsExactlyInAnyOrder(oldest, held);
		List<CompletableFuture<KvOwnership>> waiting = new ArrayList<>();
		for (int i = 0; i < 4; i++) {
			waiting.add(another().acquireAsync());
			this.instances.awaitKeys("a/", 3 + i);
		}
		while (!waiting.isEmpty()) {
			assertThat(waiting).noneMatch(CompletableFuture::isDone);
			// The first release is that of a key that is not next to the waiting one.
			KvOwnership released = (waiting.size() == 4) ? oldest : held;
			released.close();
			held = get(waiting.remove(0));
			assertThat(held.token()).isGreaterThan(released.token());
			assertThat(KvTxn.begin(this.instances.far).ifHeld(released).then().commit().succeeded()).isFalse();
			assertThat(KvTxn.begin(this.instances.far).ifHeld(held).then().commit().succeeded()).isTrue();
		}
	}

	@Test
	void requestsOfOneInstanceAreGrantedInOrderAndOneWaitsInTheServer() throws Exception {
		KvOwnership kept = this.far.acquire();
		KvOwnership held = this.far.acquire();
		List<CompletableFuture<KvOwnership>> waiting = new ArrayList<>();
		for (int i = 0; i < 5; i++) {
			waiting.add(this.near.acquireAsync());
		}
		while (!waiting.isEmpty()) {
			this.instances.awaitKeys("a/", 3);
			assertThat(waiting).noneMatch(CompletableFuture::isDone);
			held.close();
			held = get(waiting.remove(0));
		}
		assertThat(kept.isHeld()).isTrue();
	}

	@Test
	void holderThatBlocksInItsStageDoesNotKeepOthersFromFreePermits() throws Exception {
		List<KvOwnership> held = List.of(this.far.acquire(), this.far.acquire());
		CompletableFuture<KvOwnership> first = this.near.acquireAsync();
		CompletableFuture<KvOwnership> second = this.near.acquireAsync();
		CompletableFuture<KvOwnership> both = first.thenApply((hold) -> second.join());
		held.forEach(KvOwnership::close);
		assertThat(get(both).isHeld()).isTrue();
	}

	@Test
	void releasedPermitIsImmediatelyFreeAndARefusalWritesNothing() throws Exception {
		EventLog created = new EventLog();
		long kept = this.far.acquire().token();
		this.instances.far.watch(KvWatchRequest.prefix("a/").fromRevision(kept + 1).onlyPuts(), created);
		for (int i = 0; i < 10; i++) {
			try (KvOwnership hold = requireNonNull(this.near.tryAcquire())) {
				assertThat(created.next().revision()).isEqualTo(hold.token());
				assertThat(this.near.tryAcquire()).isNull();
				assertThat(this.far.tryAcquire()).isNull();
			}
		}
	}

	@Test
	void manyThreadsNeverHoldMoreThanThePermits() throws Exception {
		AtomicInteger inside = new AtomicInteger();
		List<Future<Integer>> threads = new ArrayList<>();
		for (int i = 0; i < 40; i++) {
			KvSemaphore semaphore = (i % 2 == 0) ? this.near : this.far;
			boolean waits = i % 5 != 0;
			threads.add(this.instances.start(() -> {
				try (KvOwnership hold = waits ? semaphore.acquire() : semaphore.tryAcquire()) {
					if (hold == null) {
						return 0;
					}
					int holders = inside.incrementAndGet();
					this.instances.far.put("work", "done");
					inside.decrementAndGet();
					return holders;
				}
			}));
		}
		for (Future<Integer> thread : threads) {
			assertThat(get(thread)).isLessThanOrEqualTo(2);
		}
		this.instances.awaitKeys("a/", 0);
	}

	@Test
	void anotherNumberOfPermitsIsRefusedWhileItIsInUse() throws Exception {
		KvSemaphore larger = this.locks.semaphore("a", 3);
		KvOwnership held = this.far.acquire();
		assertThatExceptionOfType(KvException.class).isThrownBy(larger::acquire)
			.withMessage("The semaphore 'a' was requested with 3 permits, but is in use with '2'");
		assertThatExceptionOfType(KvException.class).isThrownBy(this.locks.semaphore("a", 1)::tryAcquire);
		assertThatExceptionOfType(KvException.class).isThrownBy(this.locks.semaphore("a", 20)::tryAcquire);
		assertThat(this.instances.far.getAll("a/")).hasSize(1);
		((OwnedKey) held).release().join();
		assertThat(larger.tryAcquire()).isNotNull();
	}

	@Test
	void permitReturnsWithItsLeaseOrItsKey() throws Exception {
		KvOwnership dead = this.far.acquire();
		KvOwnership deleted = this.far.acquire();
		List<CompletableFuture<KvOwnership>> waiting = List.of(this.near.acquireAsync(), this.near.acquireAsync());
		this.instances.expire(dead);
		get(waiting.get(0));
		this.instances.far.delete(deleted.condition().getKey().toStringUtf8());
		get(waiting.get(1));
		await().until(() -> !dead.isHeld() && !deleted.isHeld());
	}

	@Test
	void abandonedRequestsAndLostResponsesLeaveNoKey() throws Exception {
		KvOwnership first = this.far.acquire();
		this.instances.line.loseNextResponse();
		KvOwnership second = this.near.acquire();
		assertThat(this.near.tryAcquire(Duration.ofMillis(20))).isNull();
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(this.near::acquire);
		assertThat(this.near.acquireAsync().cancel(true)).isTrue();
		first.close();
		KvOwnership third = this.near.acquire();
		this.instances.awaitKeys("a/", 2);
		CompletableFuture<KvOwnership> waiting = this.near.acquireAsync();
		this.instances.near.close();
		assertThat(waiting).isDone();
		assertThat(List.of(second, third)).noneMatch(KvOwnership::isHeld);
		this.instances.awaitKeys("a/", 0);
	}

	@Test
	void requestThatDoesNotWaitFailsWithoutAServerAlsoBehindOneThatWaits() throws Exception {
		this.instances.line.cut();
		CompletableFuture<KvOwnership> patient = this.near.acquireAsync();
		assertThatExceptionOfType(KvUnavailableException.class).isThrownBy(this.near::tryAcquire);
		this.instances.line.restore();
		assertThat(get(patient).isHeld()).isTrue();
	}

}
