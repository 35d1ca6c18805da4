package dev.kvserver.spring.boot.internal.lock;

import java.lang.reflect.Method;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.util.Assert;

/**
 * Finds the listeners that could never get a new lock. Spring only logs the failure of a
 * listener that runs after its transaction, so nobody might notice that its work is not
 * done. Needs {@code spring-tx}.
 */
final class LockedListeners {

	private LockedListeners() {
	}

	/**
	 * Checks a locked method that does not allow earlier reads.
	 * @param bean the bean with its transaction advice
	 * @throws IllegalArgumentException with the reason and the remedy
	 */
	static void check(Object bean, Method method) {
		TransactionalEventListener listener = AnnotatedElementUtils.findMergedAnnotation(method,
				TransactionalEventListener.class);
		if (listener == null || listener.phase() == TransactionPhase.BEFORE_COMMIT || listener.fallbackExecution()) {
			return;
		}
		for (Class<?> event : method.getParameterTypes()) {
			Assert.isTrue(!MergedAnnotations.from(event).isPresent("jakarta.persistence.Entity"),
					"its event is an entity, which was read before the lock. Publish an event with its id instead");
		}
		Class<?> type = AopUtils.getTargetClass(bean);
		Assert.isTrue(
				AnnotatedElementUtils.hasAnnotation(method, Async.class)
						|| AnnotatedElementUtils.hasAnnotation(type, Async.class)
						|| Transactions.propagation(bean, method, type) == Propagation.REQUIRES_NEW,
				"it runs after a transaction, where a new lock is refused unless the method begins its own. "
						+ "Add @Transactional(propagation = REQUIRES_NEW), or make the listener @Async");
	}

}
