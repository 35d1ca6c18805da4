package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.TimeUnit;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.ExpiringLock;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;

/** A call that has entered its lock. Only the calling thread uses it. */
final class LockedCall {

	static final boolean TRANSACTIONS = ClassUtils.isPresent(
			"org.springframework.transaction.support.TransactionSynchronizationManager",
			LockedCall.class.getClassLoader());

	private final ExpiringLock lock;

	private final OwnedKey ownership;

	/** The thread, until the method has ended. Guarded by this. */
	private @Nullable Thread running = Thread.currentThread();

	/** Guarded by this. */
	private boolean interrupted;

	private LockedCall(ExpiringLock lock) {
		this.lock = lock;
		this.ownership = lock.ownership();
	}

	/** Waits for the lock, or enters it again if the thread already holds it. */
	static LockedCall enter(KvLocks locks, String name, Duration maxWait) {
		ExpiringLock lock = (ExpiringLock) locks.lock(name);
		try {
			if (lock.tryLock(TimeUnit.NANOSECONDS.convert(maxWait), TimeUnit.NANOSECONDS)) {
				return new LockedCall(lock);
			}
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		catch (ConcurrentModificationException ex) {
			throw new KvLockLostException(name, null);
		}
		throw timeout(locks, name, maxWait);
	}

	private static KvLockTimeoutException timeout(KvLocks locks, String name, Duration maxWait) {
		String message = "The lock " + Text.quote(name) + " was not acquired within "
				+ DurationStyle.SIMPLE.print(maxWait);
		List<KvClaim> queue;
		try {
			queue = locks.queue(name);
		}
		catch (KvException ex) {
			return new KvLockTimeoutException(message + ", and its holder cannot be read", ex);
		}
		if (queue.isEmpty()) {
			return new KvLockTimeoutException(message + ", but is free now", null);
		}
		KvClaim holder = queue.get(0);
		String identity = holder.identity().isEmpty() ? "a client without an identity" : Text.quote(holder.identity());
		return new KvLockTimeoutException(message + ". It is held by " + identity + " with the token " + holder.token(),
				null);
	}

	/** Returns the call to advice that runs within the lock. */
	static LockedCall of(MethodInvocation invocation) {
		return (LockedCall) requireNonNull(
				((ProxyMethodInvocation) invocation).getUserAttribute(LockedCall.class.getName()));
	}

	/** Runs the method, and then leaves the lock, unless a transaction still needs it. */
	@Nullable Object proceed(MethodInvocation invocation) throws Throwable {
		((ProxyMethodInvocation) invocation).setUserAttribute(LockedCall.class.getName(), this);
		boolean kept = TRANSACTIONS && Transactions.keepUntilCompletion(this);
		Runnable interrupt = this::interrupt;
		this.ownership.onLost(interrupt);
		Object result = null;
		Exception failure = null;
		boolean held;
		try {
			result = invocation.proceed();
		}
		catch (Exception ex) {
			failure = ex;
		}
		finally {
			this.ownership.removeOnLost(interrupt);
			endInterruption();
			held = kept ? this.ownership.isHeld() : leave();
		}
		if (!held) {
			throw new KvLockLostException(name(), failure);
		}
		if (failure != null) {
			throw failure;
		}
		return result;
	}

	private synchronized void interrupt() {
		if (this.running != null) {
			this.interrupted = true;
			this.running.interrupt();
		}
	}

	/**
	 * Clears the interrupt of a loss, with which the caller could not even send a
	 * response.
	 */
	private synchronized void endInterruption() {
		this.running = null;
		if (this.interrupted) {
			Thread.interrupted();
		}
	}

	String name() {
		return this.ownership.name();
	}

	boolean isHeld() {
		return this.ownership.isHeld();
	}

	/** Leaves the lock, and returns whether it was held until now. */
	boolean leave() {
		boolean held = isHeld();
		try {
			this.lock.unlock();
			return held;
		}
		catch (ConcurrentModificationException ex) {
			return false;
		}
	}

}
