package dev.kvserver.spring.boot.internal.lock;

import dev.kvserver.api.internal.Text;
import dev.kvserver.client.internal.lease.OwnedKey;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * Makes sure that a thread that has acquired a lock sees what the previous holder has
 * committed, by refusing a new lock if the thread may have read before it.
 * <p>
 * Bringing earlier reads up to date cannot work: loading an id again does not always give
 * the same object, and the application has already acted on the old one.
 * <p>
 * Needs {@code spring-tx}; all other libraries are optional.
 */
final class CurrentRows {

	private static final String LOCK_FIRST = "put @KvLocked on the method that begins the work, "
			+ "with a collection of names if it needs several locks";

	private CurrentRows() {
	}

	/**
	 * Called before the thread waits for a new lock, unless earlier reads are allowed.
	 * @param argument the type of an entity with an id among the arguments, if any
	 */
	static void refuseEarlierReads(String name, @Nullable Class<?> argument) {
		String transaction = Transactions.name();
		if (transaction != null) {
			throw refusal(name,
					"the thread is in " + (transaction.isEmpty() ? "a transaction" : "the transaction " + transaction),
					"Take the lock before the transaction begins: " + LOCK_FIRST
							+ ". For a listener that runs after the commit, use @Async");
		}
		if (argument != null) {
			throw refusal(name, "an argument is or contains an entity of the type " + argument.getName(),
					"Pass its id instead, and load it within the lock");
		}
		// A transaction that is active at this point belongs to a test, as do its
		// entities.
		if (Entities.JPA && !Transactions.isActive()) {
			refuseLoadedEntities(name);
		}
	}

	private static void refuseLoadedEntities(String name) {
		if (EntityManagers.hasOtherProvider()) {
			throw refusal(name, "the thread has an open EntityManager of a provider other than Hibernate",
					"Set spring.jpa.open-in-view=false, and " + LOCK_FIRST);
		}
		String entity = EntityManagers.loadedEntity();
		if (entity != null) {
			throw refusal(name, "the thread's EntityManager already holds an entity of the type " + entity,
					"Before the lock, only read a projection or call existsById, and pass ids. Or " + LOCK_FIRST
							+ ". Or set spring.jpa.open-in-view=false, if the application does not rely on it");
		}
	}

	private static RuntimeException refusal(String name, String finding, String remedy) {
		return new IllegalTransactionStateException("The lock " + Text.quote(name) + " is refused, because " + finding
				+ ". A lock cannot protect what was read before it. " + remedy
				+ ". If the locked code does not depend on anything that was read before, declare that with "
				+ "@KvLocked(allowEarlierReads = true) or KvLocks.allowingEarlierReads()");
	}

	/** Called before the thread waits for a new lock that was not refused. */
	static void beforeWait(String name) {
		if (Transactions.hasSeveralManagers()) {
			// Spring only accepts synchronizations for the innermost transaction.
			throw new IllegalTransactionStateException("The lock " + Text.quote(name)
					+ " is refused, because the thread is in transactions of several transaction managers, "
					+ "and the lock cannot be kept until all of them have ended. " + "Take the lock before they begin: "
					+ LOCK_FIRST);
		}
		if (Entities.JPA) {
			EntityManagers.returnIdleConnections();
		}
	}

	/** Of several locks that a call acquires together, it passes one. */
	static void afterWait(OwnedKey lock) {
		if (Entities.JPA) {
			EntityManagers.afterWait(lock);
		}
	}

}
