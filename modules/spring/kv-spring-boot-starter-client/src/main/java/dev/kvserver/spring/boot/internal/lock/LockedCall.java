package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.concurrency.KvClaim;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.parts.Accessor;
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

	private final LockEntries entries;

	/**
	 * Whether a separate method has begun its transaction with another manager, which
	 * leaves the caller's transaction open to it.
	 */
	private boolean otherManager;

	/** The thread, until the method has ended. Guarded by this. */
	private @Nullable Thread running = Thread.currentThread();

	/** Guarded by this. */
	private boolean interrupted;

	private LockedCall(MethodInvocation invocation, KvLocks locks) {
		this.entries = (LockEntries) Accessor.LOCK_ENTRIES.of(locks);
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
		LockedCall call = new LockedCall(invocation, locks);
		try {
			call.enterAll(locks, names, maxWait, check, copies);
			return call;
		}
		catch (RuntimeException | Error ex) {
			call.entries.leave();
			throw ex;
		}
	}

	private void enterAll(KvLocks locks, Collection<String> names, Duration maxWait, Consumer<String> check,
			LaggingCopies copies) {
		if (!names.isEmpty() && Thread.interrupted()) {
			throw KvException.interrupted(new InterruptedException());
		}
		List<String> missing = names.stream().filter((name) -> !reenter(name)).toList();
		if (missing.isEmpty()) {
			return;
		}
		if (TRANSACTIONS) {
			check.accept(missing.getFirst());
			CurrentRows.beforeWait(missing.getFirst());
		}
		String late = acquire(missing, maxWait);
		if (late != null) {
			this.entries.leave();
			throw timeout(locks, late, maxWait);
		}
		// The call may have lost a lock while it was waiting for a later one.
		String lost = this.entries.lost();
		if (lost != null) {
			throw new KvLockLostException(lost, null);
		}
		OwnedKey last = this.entries.ownerships().getLast();
		copies.catchUp(last);
		if (TRANSACTIONS) {
			CurrentRows.afterWait(last);
		}
	}

	private boolean reenter(String name) {
		try {
			return this.entries.reenter(name);
		}
		catch (ConcurrentModificationException ex) {
			throw new KvLockLostException(name, null);
		}
	}

	private @Nullable String acquire(List<String> names, Duration maxWait) {
		try {
			return this.entries.acquire(names, maxWait);
		}
		catch (InterruptedException ex) {
			throw KvException.interrupted(ex);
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
		List<OwnedKey> ownerships = this.entries.ownerships();
		ownerships.forEach((ownership) -> ownership.onLost(interrupt));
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
			ownerships.forEach((ownership) -> ownership.removeOnLost(interrupt));
			endInterruption();
			if (this.otherManager) {
				keepUntilCompletion();
			}
			lost = leave(ownerships);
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
		if (TRANSACTIONS && !this.entries.ownerships().isEmpty()) {
			Transactions.keepUntilCompletion(this.entries::enterAgain);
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
	private @Nullable String leave(List<OwnedKey> ownerships) {
		Optional<String> lost = ownerships.stream().filter((each) -> !each.isHeld()).map(OwnedKey::name).findFirst();
		String unreleased = this.entries.leave();
		return lost.orElse(unreleased);
	}

}
