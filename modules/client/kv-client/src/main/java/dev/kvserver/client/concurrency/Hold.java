package dev.kvserver.client.concurrency;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.Compare;

/**
 * One of the holds on a lock, which is released when all of them are closed. A
 * transaction has one hold, and each call of {@code acquire} within it gets another one.
 * Thread-safe.
 */
final class Hold implements KvOwnership {

	private final OwnedKey key;

	/** The number of open holds on the key. */
	private final AtomicInteger open;

	private final AtomicBoolean closed = new AtomicBoolean();

	/** Creates the first hold. */
	Hold(OwnedKey key) {
		this(key, new AtomicInteger());
	}

	private Hold(OwnedKey key, AtomicInteger open) {
		this.key = key;
		this.open = open;
		open.incrementAndGet();
	}

	Hold another() {
		return new Hold(this.key, this.open);
	}

	boolean isOnly() {
		return this.open.get() == 1;
	}

	OwnedKey key() {
		return this.key;
	}

	@Override
	public String name() {
		return this.key.name();
	}

	@Override
	public long token() {
		return this.key.token();
	}

	@Override
	public boolean isHeld() {
		return !this.closed.get() && this.key.isHeld();
	}

	@Override
	public Compare condition() {
		return this.key.condition();
	}

	@Override
	public void onLost(Runnable action) {
		this.key.onLost(() -> {
			if (!this.closed.get()) {
				action.run();
			}
		});
	}

	@Override
	public void close() {
		if (closeLast()) {
			this.key.close();
		}
	}

	/** Closes this hold, and returns whether the caller has to release the key. */
	boolean closeLast() {
		return this.closed.compareAndSet(false, true) && this.open.decrementAndGet() == 0;
	}

}
