package com.example.recipes;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import reactor.core.publisher.Mono;

/**
 * Runs reactive work within a lock, as in
 * {@code withLock(locks, "stock/" + item, (lock) -> stock.reserve(item))}. Begin the
 * transaction within the work. The lock is not reentrant, and the work may start on a
 * thread of the client, so it must not block.
 */
final class ReactiveLocks {

	private ReactiveLocks() {
	}

	/**
	 * Each subscription waits for the lock, and releases it when it completes, fails or
	 * is cancelled. A lost lock cancels the work. Add {@code timeout} to limit the time.
	 */
	static <T> Mono<T> withLock(KvLocks locks, String name, Function<KvOwnership, Mono<T>> work) {
		return Mono.using(() -> locks.acquireAsync(name),
				(request) -> Mono.fromFuture(request, true)
					.flatMap((lock) -> Mono.firstWithSignal(loss(lock), Mono.defer(() -> work.apply(lock)))),
				ReactiveLocks::release);
	}

	private static <T> Mono<T> loss(KvOwnership lock) {
		return Mono.create((sink) -> lock.onLost(() -> sink.error(new KvLockLostException(lock.name(), null))));
	}

	/** A request that cannot be withdrawn has just got the lock, or has failed. */
	private static void release(CompletableFuture<KvOwnership> request) {
		if (!request.cancel(false) && !request.isCompletedExceptionally()) {
			request.join().close();
		}
	}

}
