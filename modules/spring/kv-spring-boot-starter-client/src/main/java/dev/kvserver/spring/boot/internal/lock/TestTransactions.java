package dev.kvserver.spring.boot.internal.lock;

import org.jspecify.annotations.Nullable;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/**
 * Tells the transaction of a {@code @Transactional} test from those of the application.
 * Code that begins a transaction in production only joins that of the test, and a
 * transaction manager does not report that to its listeners.
 */
final class TestTransactions {

	private static final boolean PRESENT = Entities
		.isPresent("org.springframework.test.context.transaction.TestTransaction");

	private TestTransactions() {
	}

	/** Whether a test's transaction has begun. Threads that it starts inherit this. */
	static boolean isActive() {
		return PRESENT && TestTransaction.isActive();
	}

	/**
	 * Returns the name of the {@code @Transactional} method whose transaction the thread
	 * would be in without the test's, if any. A template that joins leaves no trace.
	 */
	static @Nullable String joined() {
		return TransactionalMethod.current();
	}

	/** Spring only shows the current method's transaction attribute to subclasses. */
	private abstract static class TransactionalMethod extends TransactionAspectSupport {

		static @Nullable String current() {
			TransactionInfo method = currentTransactionInfo();
			TransactionDefinition definition = (method != null) ? method.getTransactionAttribute() : null;
			if (method == null || definition == null) {
				return null;
			}
			return switch (definition.getPropagationBehavior()) {
				case TransactionDefinition.PROPAGATION_SUPPORTS, TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
						TransactionDefinition.PROPAGATION_NEVER ->
					null;
				default -> method.getJoinpointIdentification();
			};
		}

	}

}
