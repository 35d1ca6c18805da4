package dev.kvserver.spring.cache;

import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static java.util.Objects.requireNonNullElseGet;

/**
 * Follows Spring's thread-bound transactions for the caches of one manager. Only created
 * if {@code spring-tx} is on the class path. Thread-safe.
 * <p>
 * A transaction can read rows as they were when it began, long before it uses a cache.
 * Only its transaction manager can report that moment. If the manager is not a bean, the
 * first use of a cache stands in for it.
 */
@SuppressWarnings("ThreadLocalUsage") // the positions belong to the feed of one manager
final class CacheTransactions {

	private final ChangeFeed feed;

	private final ThreadLocal<ThreadState> threads = ThreadLocal.withInitial(ThreadState::new);

	private volatile boolean hasReactiveManager;

	CacheTransactions(ChangeFeed feed) {
		this.feed = feed;
	}

	/** Registers with the transaction managers among the beans. */
	void listenTo(ListableBeanFactory beans) {
		for (PlatformTransactionManager manager : BeanFactoryUtils
			.beansOfTypeIncludingAncestors(beans, PlatformTransactionManager.class)
			.values()) {
			if (manager instanceof ConfigurableTransactionManager configurable) {
				// Other threads may be iterating over the present listeners.
				Collection<TransactionExecutionListener> listeners = new ArrayList<>(
						configurable.getTransactionExecutionListeners());
				listeners.add(new Listener());
				configurable.setTransactionExecutionListeners(listeners);
			}
		}
		if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, ReactiveTransactionManager.class).length > 0) {
			this.hasReactiveManager = true;
		}
	}

	/**
	 * Notes that this thread can keep objects from now on, across transactions.
	 * @param openInView whether it also keeps a persistence context
	 * @return ends the request, on the same thread
	 */
	Runnable beginRequest(boolean openInView) {
		ThreadState thread = this.threads.get();
		FeedPosition outerStart = thread.requestStart;
		HeldObjects outerObjects = thread.held;
		if (openInView && outerStart == null) {
			thread.requestStart = this.feed.position();
		}
		thread.held = requireNonNullElseGet(outerObjects, HeldObjects::new);
		return () -> {
			thread.requestStart = outerStart;
			thread.held = outerObjects;
		};
	}

	/** Returns what a rollback on this thread would drop, if anything. */
	@Nullable HeldObjects held() {
		ThreadState thread = this.threads.get();
		if (thread.transaction == null) {
			// Registers with a transaction whose manager is not a bean.
			transaction();
		}
		return thread.held;
	}

	/** Returns a number that grows whenever this thread begins a writing transaction. */
	long writes() {
		return this.threads.get().writes;
	}

	/** Whether this thread is in a transaction, or in one of its callbacks. */
	boolean isActive() {
		return TransactionSynchronizationManager.isActualTransactionActive();
	}

	/** Whether an asynchronous method can run a transaction that no thread shows. */
	boolean hasReactiveManager() {
		return this.hasReactiveManager;
	}

	/** Returns a cache's part of this thread's transaction, if one is running. */
	@Nullable TransactionCache of(CoherentCache.Parts cache) {
		Transaction transaction = transaction();
		return (transaction != null && !transaction.ended) ? transaction.of(cache) : null;
	}

	/**
	 * Returns how old the rows can be that this thread reads outside of a running
	 * transaction, or {@code null} if they are current.
	 */
	@Nullable FeedPosition readsSince() {
		ThreadState thread = this.threads.get();
		if (thread.transaction != null) {
			return thread.transaction.start;
		}
		return isActive() ? thread.completedStart : thread.requestStart;
	}

	private @Nullable Transaction transaction() {
		if (!TransactionSynchronizationManager.isActualTransactionActive()
				|| !TransactionSynchronizationManager.isSynchronizationActive()) {
			return null;
		}
		ThreadState thread = this.threads.get();
		Transaction transaction = thread.transaction;
		if (transaction == null) {
			Integer isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
			boolean dirty = isolation != null && isolation == TransactionDefinition.ISOLATION_READ_UNCOMMITTED;
			transaction = new Transaction(thread,
					dirty ? FeedPosition.UNKNOWN : requireNonNullElseGet(thread.requestStart, this.feed::position),
					!dirty && TransactionSynchronizationManager.isCurrentTransactionReadOnly());
			TransactionSynchronizationManager.registerSynchronization(transaction);
			thread.transaction = transaction;
			if (!transaction.readOnly) {
				thread.writes++;
				thread.held = transaction.objects;
			}
		}
		return transaction;
	}

	/** Only used by its own thread. */
	private static final class ThreadState {

		private @Nullable Transaction transaction;

		/** The start of a request that keeps one persistence context open. */
		private @Nullable FeedPosition requestStart;

		/** The start of the last transaction, whose callbacks can use its entities. */
		private @Nullable FeedPosition completedStart;

		/** What the request holds, or else the outermost writing transaction. */
		private @Nullable HeldObjects held;

		/** The number of writing transactions that the thread has begun. */
		private long writes;

	}

	/**
	 * A separate class, so that the outer one can be loaded without {@code spring-tx}.
	 */
	private final class Listener implements TransactionExecutionListener {

		/**
		 * Starts the feed before the transaction takes a connection that the store needs.
		 */
		@Override
		public void beforeBegin(TransactionExecution transaction) {
			CacheTransactions.this.feed.position();
		}

		@Override
		public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
			if (failure == null) {
				transaction();
			}
		}

	}

	/**
	 * Spring skips the remaining {@code afterCommit} callbacks if one throws. The caches
	 * therefore come first, and their failure is thrown by a separate callback that runs
	 * last. If it is registered during an {@code afterCommit} callback, a transaction
	 * only receives {@code afterCompletion}.
	 */
	private static final class Transaction implements TransactionSynchronization {

		private final ThreadState thread;

		private final FeedPosition start;

		private final boolean readOnly;

		/** Stays empty if the transaction only has hits. */
		private final IdentityHashMap<CoherentCache.Parts, TransactionCache> caches = new IdentityHashMap<>(2);

		private final List<RuntimeException> failures = new ArrayList<>();

		private final @Nullable HeldObjects outerObjects;

		private final HeldObjects objects;

		private int rollbacksAtSuspension;

		private boolean ended;

		Transaction(ThreadState thread, FeedPosition start, boolean readOnly) {
			this.thread = thread;
			this.start = start;
			this.readOnly = readOnly;
			this.outerObjects = thread.held;
			this.objects = requireNonNullElseGet(this.outerObjects, HeldObjects::new);
		}

		TransactionCache of(CoherentCache.Parts cache) {
			return this.caches.computeIfAbsent(cache,
					(absent) -> new TransactionCache(cache, this.start, this.readOnly));
		}

		@Override
		public int getOrder() {
			return HIGHEST_PRECEDENCE;
		}

		@Override
		public void suspend() {
			this.rollbacksAtSuspension = this.objects.rollbacks();
			this.thread.transaction = null;
		}

		@Override
		public void resume() {
			this.thread.transaction = this;
			if (this.objects.rollbacks() != this.rollbacksAtSuspension) {
				this.caches.values().forEach(TransactionCache::dropValues);
			}
		}

		@Override
		public void savepointRollback(Object savepoint) {
			this.objects.rolledBack();
			this.caches.values().forEach(TransactionCache::rolledBackToSavepoint);
		}

		/** The application has registered its own callbacks by now. */
		@Override
		public void beforeCompletion() {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					throwFailure();
				}

			});
		}

		@Override
		public void afterCommit() {
			end(true);
		}

		@Override
		public void afterCompletion(int status) {
			this.thread.transaction = null;
			this.thread.completedStart = this.start;
			this.thread.held = this.outerObjects;
			if (status != STATUS_COMMITTED && !this.readOnly) {
				this.objects.rolledBack();
			}
			if (!this.ended) {
				end(status == STATUS_COMMITTED);
				throwFailure();
			}
		}

		private void end(boolean committed) {
			this.ended = true;
			this.caches.values().forEach((cache) -> cache.end(committed, this.failures::add));
		}

		private void throwFailure() {
			if (!this.failures.isEmpty()) {
				throw this.failures.get(0);
			}
		}

	}

}
