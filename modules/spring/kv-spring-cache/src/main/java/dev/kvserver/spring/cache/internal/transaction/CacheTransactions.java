package dev.kvserver.spring.cache.internal.transaction;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;

import dev.kvserver.spring.boot.internal.support.InternalSynchronization;
import dev.kvserver.spring.boot.internal.support.TransactionManagers;
import dev.kvserver.spring.cache.internal.call.CacheCall;
import dev.kvserver.spring.cache.internal.local.Author;
import dev.kvserver.spring.cache.internal.local.ChangeFeed;
import dev.kvserver.spring.cache.internal.local.FeedPosition;
import dev.kvserver.spring.cache.internal.store.CacheParts;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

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
public final class CacheTransactions {

	private static final boolean JDBC = ClassUtils.isPresent(
			"org.springframework.jdbc.datasource.JdbcTransactionObjectSupport",
			CacheTransactions.class.getClassLoader());

	private final ChangeFeed feed;

	private final ThreadLocal<ThreadState> threads = ThreadLocal.withInitial(ThreadState::new);

	/** A listener is not told to which subscriber a reactive transaction belongs. */
	private final TransactionOutcomes reactiveOutcomes = new TransactionOutcomes();

	private volatile boolean hasReactiveManager;

	private volatile boolean checksAllCommits;

	public CacheTransactions(ChangeFeed feed) {
		this.feed = feed;
	}

	/** Follows the transactions of all present and later managers. */
	public void listenTo(TransactionManagers managers) {
		managers.listen(new Listeners());
	}

	/**
	 * Notes that this thread can keep objects from now on, across transactions.
	 * @param openInView whether it also keeps a persistence context
	 * @return ends the request, on the same thread
	 */
	public Runnable beginRequest(boolean openInView) {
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
	public @Nullable HeldObjects held() {
		ThreadState thread = this.threads.get();
		if (thread.transaction == null) {
			// Registers with a transaction whose manager is not a bean.
			transaction();
		}
		return thread.held;
	}

	/** Returns the outcomes of this thread's transactions, including later ones. */
	TransactionOutcomes outcomes() {
		return this.threads.get().outcomes;
	}

	/** Returns the outcomes of all reactive transactions in this instance. */
	TransactionOutcomes reactiveOutcomes() {
		return this.reactiveOutcomes;
	}

	/**
	 * Called if a method's result is put, but it is not known which transactions that
	 * method runs.
	 */
	void checkAllCommits() {
		this.checksAllCommits = true;
	}

	/** Returns the transaction that this thread runs, or whose callback it runs. */
	public @Nullable TransactionSpan surrounding() {
		Transaction transaction = transaction();
		if (transaction != null) {
			return transaction.span;
		}
		return isActive() ? this.threads.get().completed : null;
	}

	/** Whether this thread is in a transaction, or in one of its callbacks. */
	private boolean isActive() {
		return TransactionSynchronizationManager.isActualTransactionActive();
	}

	/** Whether an asynchronous method can run a transaction that no thread shows. */
	boolean hasReactiveManager() {
		return this.hasReactiveManager;
	}

	/** Returns a cache's part of this thread's transaction, if one is running. */
	public @Nullable TransactionCache of(CacheParts cache) {
		Transaction transaction = transaction();
		return (transaction != null && !transaction.ended) ? transaction.of(cache) : null;
	}

	/**
	 * Returns how old the rows can be that this thread reads outside of a running
	 * transaction, or {@code null} if they are current.
	 */
	public @Nullable FeedPosition readsSince() {
		ThreadState thread = this.threads.get();
		if (thread.transaction != null) {
			return thread.transaction.span.start();
		}
		if (isActive()) {
			return (thread.completed != null) ? thread.completed.start() : null;
		}
		return thread.requestStart;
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
				thread.outcomes.begin();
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

		/** The last transaction, whose callbacks can use its entities. */
		private @Nullable TransactionSpan completed;

		/** What the request holds, or else the outermost writing transaction. */
		private @Nullable HeldObjects held;

		private final TransactionOutcomes outcomes = new TransactionOutcomes();

	}

	/**
	 * A separate class, so that the outer one can be loaded without {@code spring-tx}.
	 */
	private final class Listeners implements Function<TransactionManager, @Nullable TransactionExecutionListener> {

		@Override
		public TransactionExecutionListener apply(TransactionManager manager) {
			if (manager instanceof ReactiveTransactionManager) {
				CacheTransactions.this.hasReactiveManager = true;
				return new ReactiveListener();
			}
			return new Listener(manager);
		}

	}

	private final class Listener implements TransactionExecutionListener {

		private final TransactionManager manager;

		Listener(TransactionManager manager) {
			this.manager = manager;
		}

		/**
		 * Starts the feed before the transaction takes a connection that the store needs.
		 */
		@Override
		public void beforeBegin(TransactionExecution transaction) {
			CacheTransactions.this.feed.position();
		}

		@Override
		public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
			if (failure == null && transaction() != null && isChecked(execution)) {
				SilentRollbacks.prepare(this.manager, execution);
			}
		}

		/** Runs after all callbacks that could still send a statement. */
		@Override
		public void beforeCommit(TransactionExecution execution) {
			Transaction transaction = CacheTransactions.this.threads.get().transaction;
			if (transaction != null && isChecked(execution)) {
				transaction.aborted |= SilentRollbacks.detect(this.manager, execution, () -> matters(transaction));
			}
		}

		private static boolean isChecked(TransactionExecution execution) {
			return JDBC && execution.isNewTransaction() && !execution.isReadOnly()
					&& TransactionSynchronizationManager.isSynchronizationActive();
		}

		/**
		 * Whether the caches can end up with other entries after a commit than after a
		 * rollback. That includes the result of a method that runs the transaction, and
		 * whatever a callback may put, since it is too late to ask after the commit.
		 */
		private boolean matters(Transaction transaction) {
			return transaction.dependsOnTheCommit() || CacheCall.isWithinPut()
					|| CacheTransactions.this.checksAllCommits
					|| (CacheTransactions.this.feed.hasCaches()
							&& !TransactionSynchronizationManager.getSynchronizations()
								.stream()
								.allMatch(InternalSynchronization.class::isInstance));
		}

	}

	/** The R2DBC driver of PostgreSQL fails a commit that is really a rollback. */
	private final class ReactiveListener implements TransactionExecutionListener {

		@Override
		public void beforeBegin(TransactionExecution transaction) {
			if (!transaction.isReadOnly()) {
				CacheTransactions.this.reactiveOutcomes.begin();
			}
		}

		@Override
		public void beforeRollback(TransactionExecution transaction) {
			if (!transaction.isReadOnly()) {
				CacheTransactions.this.reactiveOutcomes.rollBack();
			}
		}

		@Override
		public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
			if (failure != null) {
				beforeRollback(transaction);
			}
		}

		@Override
		public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
			// Spring skips beforeRollback if it rolls back after a failed commit.
			beforeRollback(transaction);
		}

	}

	/**
	 * Spring skips the remaining {@code afterCommit} callbacks if one throws. The caches
	 * therefore come first, and their failure is thrown by a separate callback that runs
	 * last. If it is registered during an {@code afterCommit} callback, a transaction
	 * only receives {@code afterCompletion}.
	 */
	private static final class Transaction implements InternalSynchronization {

		private final ThreadState thread;

		private final TransactionSpan span;

		private final boolean readOnly;

		/** Stays empty if the transaction only has hits. */
		private final IdentityHashMap<CacheParts, TransactionCache> caches = new IdentityHashMap<>(2);

		private final List<RuntimeException> failures = new ArrayList<>();

		private final @Nullable HeldObjects outerObjects;

		private final HeldObjects objects;

		/** The time of each savepoint. Spring does not report when one is released. */
		private final Map<Object, Long> savepoints = new WeakHashMap<>(0);

		private int rollbacksAtSuspension;

		/** Whether the database has rolled back, although it reports a commit. */
		private boolean aborted;

		private boolean ended;

		Transaction(ThreadState thread, FeedPosition start, boolean readOnly) {
			this.thread = thread;
			this.span = new TransactionSpan(start);
			this.readOnly = readOnly;
			this.outerObjects = thread.held;
			this.objects = requireNonNullElseGet(this.outerObjects, HeldObjects::new);
		}

		TransactionCache of(CacheParts cache) {
			return this.caches.computeIfAbsent(cache,
					(absent) -> new TransactionCache(cache, this.span, this.readOnly));
		}

		/** Whether a commit publishes a value, or a rollback would drop an object. */
		boolean dependsOnTheCommit() {
			return !this.objects.isEmpty()
					|| this.caches.values().stream().anyMatch(TransactionCache::dependsOnTheCommit);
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
				this.caches.values().forEach(TransactionCache::dropChangeableValues);
			}
		}

		@Override
		public void savepoint(Object savepoint) {
			this.savepoints.put(savepoint, Author.now());
		}

		@Override
		public void savepointRollback(Object savepoint) {
			rolledBack();
			long time = this.savepoints.getOrDefault(savepoint, 0L);
			this.caches.values().forEach((cache) -> cache.rolledBackTo(time));
		}

		private void rolledBack() {
			this.thread.outcomes.rollBack();
			this.objects.rolledBack();
		}

		/** The application has registered its own callbacks by now. */
		@Override
		public void beforeCompletion() {
			TransactionSynchronizationManager.registerSynchronization(new LastCallback(this));
		}

		@Override
		public void afterCommit() {
			end(!this.aborted);
		}

		@Override
		public void afterCompletion(int status) {
			this.thread.transaction = null;
			this.thread.completed = this.span;
			this.thread.held = this.outerObjects;
			if (!this.ended) {
				end(status == STATUS_COMMITTED && !this.aborted);
				throwFailure();
			}
		}

		private void end(boolean committed) {
			this.ended = true;
			if (!committed) {
				this.span.rollBack();
			}
			if (!committed && !this.readOnly) {
				rolledBack();
			}
			this.caches.values().forEach((cache) -> cache.end(committed, this.failures::add));
		}

		private void throwFailure() {
			if (!this.failures.isEmpty()) {
				throw this.failures.get(0);
			}
		}

	}

	private record LastCallback(Transaction transaction) implements InternalSynchronization {

		@Override
		public void afterCommit() {
			this.transaction.throwFailure();
		}

	}

}
