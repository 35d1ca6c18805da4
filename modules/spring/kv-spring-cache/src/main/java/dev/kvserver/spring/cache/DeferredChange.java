package dev.kvserver.spring.cache;

import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A change of a cache that waits for the commit of a transaction.
 * <p>
 * Spring skips the remaining {@code afterCommit} callbacks if one throws. So changes come
 * first, and their failures are thrown last. A change that is made in such a callback
 * only gets {@code afterCompletion}.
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

	/** By now, the callbacks of the application are registered. */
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
