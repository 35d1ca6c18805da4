package dev.kvserver.spring.boot.internal.lock;

import java.util.function.BooleanSupplier;

import dev.kvserver.api.internal.Text;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * Makes sure that a thread that has acquired a lock sees what the previous holder has
 * committed, by refusing a new lock if the thread may have read before it.
 * <p>
 * Bringing earlier reads up to date cannot work: loading an id again does not always give
 * the same object, and the application has already acted on the old one.
 * <p>
 * An object checks one request for a lock. Needs {@code spring-tx}; all other libraries
 * are optional.
 */
final class CurrentRows {

	private static final boolean WEB = Entities
		.isPresent("org.springframework.web.context.request.RequestContextHolder");

	private static final String LOCK_FIRST = "put @KvLocked on the method that begins the work, "
			+ "with a collection of names if it needs several locks";

	static final String PASS_TENANT = "A thread's tenant is not passed on to the listener's thread, "
			+ "so put it into the event";

	static final String ASYNC = "Make the listener @Async, which needs @EnableAsync. " + PASS_TENANT;

	static final String OR_OWN_TRANSACTION = "After a JPA transaction that is not read-only and sets no isolation "
			+ "level, you can instead put @KvLocked on a method with @Transactional(propagation = REQUIRES_NEW), "
			+ "and pass ids to it";

	private final LockContext context;

	private final String name;

	CurrentRows(LockContext context, String name) {
		this.context = context;
		this.name = name;
	}

	/**
	 * Called before the thread waits for a new lock, unless earlier reads are allowed.
	 * @param argument the type of an entity with an id among the arguments, if any
	 */
	void refuseEarlierReads(@Nullable Class<?> argument) {
		String transaction = Transactions.name();
		if (transaction != null) {
			throw refusalWithin(transaction.isEmpty() ? "a transaction" : "the transaction " + transaction);
		}
		refuseArgument(argument);
		// A transaction that is active at this point belongs to a test, as do its
		// entities.
		if (Entities.JPA && !Transactions.isActive()) {
			refuseLoadedEntities();
		}
	}

	/**
	 * Replaces {@link #refuseEarlierReads} for a method that begins a new transaction
	 * after those of the thread have ended. That transaction usually sets the earlier
	 * entities aside, but not if they belong to another transaction manager.
	 * @return the check of that, to be run within the new transaction
	 */
	Runnable refuseAfterCompletion(@Nullable Class<?> argument) {
		refuseArgument(argument);
		BooleanSupplier stale = Entities.JPA ? EntityManagers.withEntitiesStillBound() : () -> false;
		return () -> {
			if (stale.getAsBoolean()) {
				throw refusal("the method's transaction does not replace an EntityManager that already holds entities",
						ASYNC);
			}
		};
	}

	private RuntimeException refusalWithin(String transaction) {
		if (Transactions.haveAllEnded()) {
			return refusal("the thread runs a listener of " + transaction + ", which has ended",
					ASYNC + (Entities.JPA ? ". " + OR_OWN_TRANSACTION : ""));
		}
		String remedy = "Take the lock before the transaction begins: " + LOCK_FIRST;
		return refusal("the thread is in " + transaction, Transactions.isAfterCompletion() ? ASYNC : remedy
				+ ". If a framework begins the transaction, as Spring Batch and JMS listeners do, and the method "
				+ "does not depend on what was read, enclose this call in "
				+ "locks.allowingEarlierReads().acquire(name), so that the method's other callers stay protected");
	}

	private void refuseArgument(@Nullable Class<?> argument) {
		if (argument != null) {
			throw refusal("an argument is or contains an entity of the type " + argument.getName(),
					"Pass its id instead, and load it within the lock");
		}
	}

	private void refuseLoadedEntities() {
		if (EntityManagers.hasOtherProvider()) {
			throw refusal("the thread has an open EntityManager of a provider other than Hibernate",
					"Set spring.jpa.open-in-view=false, and " + LOCK_FIRST);
		}
		String entity = EntityManagers.loadedEntity();
		if (entity != null) {
			throw refusal("the thread's EntityManager already holds an entity of the type " + entity,
					"Before the lock, only read a projection or call existsById, and pass ids. Or " + LOCK_FIRST
							+ ". Or set spring.jpa.open-in-view=false, if the application does not rely on it");
		}
	}

	private RuntimeException refusal(String finding, String remedy) {
		boolean request = WEB && RequestContextHolder.getRequestAttributes() != null;
		return failure(finding + ". A lock cannot protect what was read before it. " + remedy
				+ (request ? ". Or lock the whole web request, with a KvRequestLock that precedes its first read" : "")
				+ ". If the locked code does not depend on anything that was read before, declare that with "
				+ "@KvLocked(allowEarlierReads = true) or KvLocks.allowingEarlierReads()");
	}

	private RuntimeException failure(String reason) {
		this.context.countRefusal();
		return new IllegalTransactionStateException(
				"The lock " + Text.quote(this.name) + " is refused, because " + reason);
	}

	/** Called before the thread waits for a new lock that was not refused. */
	void beforeWait() {
		if (Transactions.hasSeveralManagers() && !Transactions.haveAllEnded()) {
			// Spring only accepts synchronizations for the innermost transaction.
			throw failure("the thread is in transactions of several transaction managers, and the lock cannot be "
					+ "kept until all of them have ended. Take the lock before they begin: " + LOCK_FIRST);
		}
		if (Entities.JPA && Transactions.needNoConnection()) {
			EntityManagers.returnIdleConnections();
		}
	}

}
