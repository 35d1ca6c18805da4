package com.example.recipes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.test.TestKvExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import static com.example.recipes.ReactiveLocks.withLock;
import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

@Timeout(120)
class ReactiveLocksTests {

	@RegisterExtension
	final TestKvExtension server = new TestKvExtension();

	private KvLocks locks;

	@BeforeEach
	void createLocks() {
		this.locks = new KvLocks(this.server.client());
	}

	@AfterEach
	void lockIsReleased() {
		awaitQueue(0);
	}

	private void awaitQueue(int size) {
		await("a queue of " + size).until(() -> this.locks.queue("a").size() == size);
	}

	@Test
	void workOfSeveralSubscriptionsDoesNotOverlap() {
		AtomicInteger count = new AtomicInteger();
		Mono<Integer> add = withLock(this.locks, "a",
				(lock) -> Mono.fromSupplier(count::get)
					.publishOn(Schedulers.parallel())
					.doOnNext((read) -> count.set(read + 1)));
		assertThat(Flux.range(0, 24).flatMap((i) -> add).collectList().block()).doesNotHaveDuplicates();
		assertThat(count).hasValue(24);
	}

	@Test
	void failureReleasesTheLock() {
		assertThatIllegalStateException()
			.isThrownBy(withLock(this.locks, "a", (lock) -> Mono.error(new IllegalStateException()))::block);
	}

	@Test
	void cancellationOfTheWorkReleasesTheLock() {
		CompletableFuture<KvOwnership> held = new CompletableFuture<>();
		Disposable call = withLock(this.locks, "a", (lock) -> Mono.never().doOnSubscribe((any) -> held.complete(lock)))
			.subscribe();
		assertThat(held.join().isHeld()).isTrue();
		call.dispose();
		assertThat(held.join().isHeld()).isFalse();
	}

	@Test
	void cancellationOfTheWaitLeavesTheQueue() throws InterruptedException {
		try (KvOwnership taken = new KvLocks(this.server.client()).acquire("a")) {
			Disposable call = withLock(this.locks, taken.name(), (lock) -> Mono.never()).subscribe();
			awaitQueue(2);
			call.dispose();
			awaitQueue(1);
		}
	}

	@Test
	void lossCancelsTheWork() throws InterruptedException {
		CountDownLatch running = new CountDownLatch(1);
		CountDownLatch cancelled = new CountDownLatch(1);
		CompletableFuture<Object> call = withLock(this.locks, "a",
				(lock) -> Mono.never().doOnSubscribe((any) -> running.countDown()).doOnCancel(cancelled::countDown))
			.toFuture();
		running.await();
		this.locks.releaseAll();
		assertThatThrownBy(call::join).hasCauseInstanceOf(KvLockLostException.class);
		cancelled.await();
	}

}
