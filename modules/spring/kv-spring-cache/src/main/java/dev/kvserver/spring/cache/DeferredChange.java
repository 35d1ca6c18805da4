package dev.kvserver.spring.cache;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A change of a cache that waits for the commit of a transaction.
 * <p>
 * Spring skips the remaining {@code afterCommit} callbacks if one throws. Cache changes
 * therefore run first, and their failures are thrown by a separate callback that runs
 * last. A change that is registered during an {@code afterCommit} callback only receives
 * {@code afterCompletion}, and is applied there.
 */
final class DeferredChange implements TransactionSynchronization {

	private final Runnable change;

	private final Runnable ifUnknown;

	private boolean applied;

	private @Nullable RuntimeException failure;

	private DeferredChange(Runnable change, Runnable ifUnknown) {
		this.change = change;
		this.ifUnknown = ifUnknown;
	}

	static boolean isInTransaction() {
		return TransactionSynchronizationManager.isSynchronizationActive();
	}

	/**
	 * Adds a change to the transaction of this thread.
	 * @param change runs after a commit
	 * @param ifUnknown runs instead if the transaction may or may not have been committed
	 */
	static void register(Runnable change, Runnable ifUnknown) {
		TransactionSynchronizationManager.registerSynchronization(new DeferredChange(change, ifUnknown));
	}

	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	/**
	 * Registers the callback that throws a failure. It runs last, since the application
	 * has registered its own callbacks by now.
	 */
	@Override
	public void beforeCompletion() {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCommit() {
				if (DeferredChange.this.failure != null) {
					throw DeferredChange.this.failure;
				}
			}

		});
	}

	@Override
	public void afterCommit() {
		this.applied = true;
		try {
			this.change.run();
		}
		catch (RuntimeException ex) {
			this.failure = ex;
		}
	}

	@Override
	public void afterCompletion(int status) {
		if (!this.applied && status != STATUS_ROLLED_BACK) {
			((status == STATUS_COMMITTED) ? this.change : this.ifUnknown).run();
		}
	}

}
