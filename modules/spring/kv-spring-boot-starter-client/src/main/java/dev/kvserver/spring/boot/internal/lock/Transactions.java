package dev.kvserver.spring.boot.internal.lock;

import dev.kvserver.spring.boot.lock.KvLockLostException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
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
	 * Leaves the lock of a call when the thread's transaction has ended.
	 * @return {@code false} if the thread has no transaction, in which case this method
	 * does nothing
	 */
	static boolean keepUntilCompletion(LockedCall call) {
		if (!TransactionSynchronizationManager.isActualTransactionActive()
				|| !TransactionSynchronizationManager.isSynchronizationActive()) {
			return false;
		}
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void beforeCommit(boolean readOnly) {
				if (!call.isHeld()) {
					throw new KvLockLostException(call.name(), null);
				}
			}

			@Override
			public void afterCompletion(int status) {
				if (!call.leave() && status != STATUS_ROLLED_BACK) {
					logger.warn("The lock '" + call.name() + "' was lost while its transaction was being committed");
				}
			}

		});
		return true;
	}

}
