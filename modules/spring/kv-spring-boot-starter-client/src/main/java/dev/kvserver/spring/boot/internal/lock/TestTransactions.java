package dev.kvserver.spring.boot.internal.lock;

import org.jspecify.annotations.Nullable;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;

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
	 * Returns the name of the transaction that the thread would be in without the test's,
	 * which is empty for that of a template, or {@code null} if there would be none.
	 */
	static @Nullable String joined() {
		String method = TransactionalMethod.current();
		if (method != null) {
			return method;
		}
		// A template that joins a transaction leaves no other trace.
		boolean template = StackWalker.getInstance()
			.walk((frames) -> frames
				.anyMatch((frame) -> frame.getClassName().equals(TransactionTemplate.class.getName())));
		return template ? "" : null;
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
