package dev.kvserver.spring.boot.internal.lock;

import dev.kvserver.api.internal.Text;
import dev.kvserver.spring.boot.lock.KvLockLostException;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The code that needs {@code spring-tx}, which is optional. */
final class Transactions {

	private static final Log logger = LogFactory.getLog(Transactions.class);

	private Transactions() {
	}

	static boolean isTransactionAdvice(Advisor advisor) {
		return advisor.getAdvice() instanceof TransactionInterceptor;
	}

	/**
	 * The advice within the method's own transaction. Without it, a method that ends with
	 * an {@link InterruptedException} would commit half of its work, since Spring does
	 * not roll back on a checked exception.
	 */
	static @Nullable Object protectCommit(MethodInvocation invocation) throws Throwable {
		if (isActive()) {
			failCommitIfLost(LockedCall.of(invocation));
		}
		return invocation.proceed();
	}

	/**
	 * Leaves the lock of a call when the thread's transaction has ended.
	 * @return {@code false} if the thread has no transaction, in which case this method
	 * does nothing
	 */
	static boolean keepUntilCompletion(LockedCall call) {
		if (!isActive()) {
			return false;
		}
		failCommitIfLost(call);
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCompletion(int status) {
				if (!call.leave() && status != STATUS_ROLLED_BACK) {
					logger.warn("The lock " + Text.quote(call.name())
							+ " was lost while its transaction was being committed");
				}
			}

		});
		return true;
	}

	private static boolean isActive() {
		return TransactionSynchronizationManager.isActualTransactionActive()
				&& TransactionSynchronizationManager.isSynchronizationActive();
	}

	private static void failCommitIfLost(LockedCall call) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void beforeCommit(boolean readOnly) {
				if (!call.isHeld()) {
					throw new KvLockLostException(call.name(), null);
				}
			}

		});
	}

}
