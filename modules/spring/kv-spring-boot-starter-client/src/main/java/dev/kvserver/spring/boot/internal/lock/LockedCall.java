package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.ExpiringLock;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.spring.boot.internal.support.LaggingCopies;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;

/** A call that has entered its locks. Only the calling thread uses it. */
final class LockedCall {

	static final boolean TRANSACTIONS = ClassUtils.isPresent(
			"org.springframework.transaction.support.TransactionSynchronizationManager",
			LockedCall.class.getClassLoader());

	private final MethodInvocation invocation;

	/** Whether the method suspends a transaction of its caller. */
	private final boolean separate;

	private final List<ExpiringLock> locks = new ArrayList<>();

	private final List<OwnedKey> ownerships = new ArrayList<>();

	/**
	 * Whether a separate method has begun its transaction with another manager, which
	 * leaves the caller's transaction open to it.
	 */
	private boolean otherManager;

	/** The thread, until the method has ended. Guarded by this. */
	private @Nullable Thread running = Thread.currentThread();

	/** Guarded by this. */
	private boolean interrupted;

	private LockedCall(MethodInvocation invocation) {
		this.invocation = invocation;
		this.separate = TRANSACTIONS && Transactions.isSuspendedBy(invocation);
	}

	/**
	 * Waits for the locks in their order, or enters those again that the thread holds.
	 * After a failure, the call has none of them.
	 * @param check runs before the first new lock, which it can refuse
	 */
	static LockedCall enter(MethodInvocation invocation, KvLocks locks, Collection<String> names, Duration maxWait,
			Consumer<String> check, LaggingCopies copies) {
		LockedCall call = new LockedCall(invocation);
		try {
			call.enterAll(locks, names, maxWait, check, copies);
			return call;
		}
		catch (RuntimeException | Error ex) {
			call.leave();
			throw ex;
		}
	}

	private void enterAll(KvLocks locks, Collection<String> names, Duration maxWait, Consumer<String> check,
			LaggingCopies copies) {
		long begin = System.nanoTime();
		OwnedKey acquired = null;
		for (String name : names) {
			ExpiringLock lock = ((ExpiringLock) locks.lock(name)).withoutScope();
			boolean first = acquired == null && !lock.isEntered();
			if (first && TRANSACTIONS) {
				check.accept(name);
				CurrentRows.beforeWait(name);
			}
			// A time above 0 gives the server a moment to grant a lock that is free.
			long left = Math.max(1, TimeUnit.NANOSECONDS.convert(maxWait) - (System.nanoTime() - begin));
			if (!tryLock(lock, name, maxWait.isZero() ? 0 : left)) {
				leave();
				throw timeout(locks, name, maxWait);
			}
			this.locks.add(lock);
			this.ownerships.add(lock.ownership());
			acquired = first ? lock.ownership() : acquired;
		}
		if (acquired != null) {
			copies.catchUp(Collections.max(this.ownerships, Comparator.comparingLong(OwnedKey::grantRevision)));
			if (TRANSACTIONS) {
				CurrentRows.afterWait(acquired);
			}
		}
	}

	private static boolean tryLock(ExpiringLock lock, String name, long waitNanos) {
		try {
			return lock.tryLock(waitNanos, TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
		}
		catch (ConcurrentModificationException ex) {
			throw new KvLockLostException(name, null);
		}
	}

	static KvLockTimeoutException timeout(KvLocks locks, String name, Duration maxWait) {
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

	/** Runs the method, and then leaves the locks. A transaction may still keep them. */
	@Nullable Object proceed() throws Throwable {
		((ProxyMethodInvocation) this.invocation).setUserAttribute(LockedCall.class.getName(), this);
		if (!this.separate) {
			keepUntilCompletion();
		}
		Runnable interrupt = this::interrupt;
		this.ownerships.forEach((ownership) -> ownership.onLost(interrupt));
		Object result = null;
		Exception failure = null;
		String lost;
		try {
			result = this.invocation.proceed();
		}
		catch (Exception ex) {
			failure = ex;
		}
		finally {
			this.ownerships.forEach((ownership) -> ownership.removeOnLost(interrupt));
			endInterruption();
			if (this.otherManager) {
				keepUntilCompletion();
			}
			lost = leave();
		}
		if (lost != null) {
			throw new KvLockLostException(lost, failure);
		}
		if (failure != null) {
			throw failure;
		}
		return result;
	}

	/**
	 * The advice within the method's own transaction. Without it, a method that ends with
	 * an {@link InterruptedException} would commit half of its work, since Spring does
	 * not roll back on a checked exception.
	 */
	static @Nullable Object protectCommit(MethodInvocation invocation) throws Throwable {
		LockedCall call = (LockedCall) requireNonNull(
				((ProxyMethodInvocation) invocation).getUserAttribute(LockedCall.class.getName()));
		call.keepUntilCompletion();
		call.otherManager = call.separate && Transactions.hasSeveralManagers();
		return invocation.proceed();
	}

	private void keepUntilCompletion() {
		if (TRANSACTIONS) {
			this.locks.forEach(Transactions::keepUntilCompletion);
		}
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

	/** Leaves the locks, and returns the name of one that was lost, if any. */
	private @Nullable String leave() {
		String lost = null;
		while (!this.locks.isEmpty()) {
			OwnedKey ownership = this.ownerships.remove(this.ownerships.size() - 1);
			lost = ownership.isHeld() ? lost : ownership.name();
			try {
				this.locks.remove(this.locks.size() - 1).unlock();
			}
			catch (ConcurrentModificationException ex) {
				lost = ownership.name();
			}
		}
		return lost;
	}

}
