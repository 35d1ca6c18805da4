package dev.kvserver.spring.boot.internal.lock;

import java.time.Duration;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Optional;

import dev.kvserver.api.KvException;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.lease.LockEntries;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.parts.Accessor;
import dev.kvserver.spring.boot.internal.support.LockTimeouts;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import dev.kvserver.spring.boot.lock.KvLockTimeoutException;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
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

	private final LockContext context;

	private Runnable checkInTransaction = () -> {
	};

	/**
	 * Whether a separate method has begun its transaction with another manager, which
	 * leaves the caller's transaction open to it.
	 */
	private boolean otherManager;

	/** The thread, until the method has ended. Guarded by this. */
	private @Nullable Thread running = Thread.currentThread();

	/** Guarded by this. */
	private boolean interrupted;

	private LockedCall(MethodInvocation invocation, KvLocks locks, LockContext context) {
		this.entries = (LockEntries) Accessor.LOCK_ENTRIES.of(locks);
		this.invocation = invocation;
		this.context = context;
		this.separate = TRANSACTIONS && Transactions.isSuspendedBy(invocation);
	}

	/**
	 * Waits for the locks in their order, or enters those again that the thread holds.
	 * After a failure, the call has none of them.
	 * @param entities finds entities among the arguments; {@code null} if earlier reads
	 * are allowed
	 */
	static LockedCall enter(MethodInvocation invocation, KvLocks locks, Collection<String> names, Duration maxWait,
			@Nullable Entities entities, LockContext context) {
		LockedCall call = new LockedCall(invocation, locks, context);
		try {
			call.enterAll(locks, names, maxWait, entities);
			return call;
		}
		catch (RuntimeException | Error ex) {
			call.entries.leave();
			throw ex;
		}
	}

	private void enterAll(KvLocks locks, Collection<String> names, Duration maxWait, @Nullable Entities entities) {
		if (!names.isEmpty() && Thread.interrupted()) {
			throw KvException.interrupted(new InterruptedException());
		}
		List<String> missing = names.stream().filter((name) -> !reenter(name)).toList();
		if (missing.isEmpty()) {
			return;
		}
		if (TRANSACTIONS) {
			CurrentRows rows = new CurrentRows(this.context, missing.getFirst());
			if (entities != null) {
				refuseEarlierReads(rows, entities.findWithId(this.invocation.getArguments()));
			}
			rows.beforeWait();
		}
		String late = acquire(missing, maxWait);
		if (late != null) {
			this.entries.leave();
			throw LockTimeouts.report(locks, late, maxWait, KvLockTimeoutException::new);
		}
		// The call may have lost a lock while it was waiting for a later one.
		String lost = this.entries.lost();
		if (lost != null) {
			throw new KvLockLostException(lost, null);
		}
		this.context.afterWait(this.entries.ownerships().getLast());
	}

	private void refuseEarlierReads(CurrentRows rows, @Nullable Class<?> argument) {
		if (Transactions.areFollowedBy(this.invocation)) {
			this.checkInTransaction = rows.refuseAfterCompletion(argument);
		}
		else {
			rows.refuseEarlierReads(argument);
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
		call.checkInTransaction.run();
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
