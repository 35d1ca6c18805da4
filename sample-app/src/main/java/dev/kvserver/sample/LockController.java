package dev.kvserver.sample;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.spring.boot.leader.KvLeadership;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Holds a lock until a visitor releases it. {@link Flags#setAll} shows the usual case,
 * which is a lock around a block of code.
 */
@RestController
@RequestMapping("/api/lock")
class LockController {

	private static final String NAME = "deploy";

	private final KvLocks locks;

	private final String identity;

	private @Nullable CompletableFuture<KvOwnership> request;

	LockController(KvLocks locks, KvLeadership leadership) {
		this.locks = locks;
		this.identity = leadership.identity();
	}

	@GetMapping
	Contest show() {
		return new Contest(this.identity, waitsOrHolds(), this.locks.queue(NAME));
	}

	@PutMapping
	synchronized void take() {
		if (!waitsOrHolds()) {
			this.request = this.locks.acquireAsync(NAME);
		}
	}

	/** Cancels a pending request, or releases the lock if it was acquired. */
	@DeleteMapping
	synchronized void release() {
		if (this.request != null && !this.request.cancel(false) && waitsOrHolds()) {
			this.request.join().close();
		}
	}

	/** A lock can be lost, for example if somebody releases it in the console. */
	private synchronized boolean waitsOrHolds() {
		return this.request != null && (!this.request.isDone()
				|| (!this.request.isCompletedExceptionally() && this.request.join().isHeld()));
	}

}
