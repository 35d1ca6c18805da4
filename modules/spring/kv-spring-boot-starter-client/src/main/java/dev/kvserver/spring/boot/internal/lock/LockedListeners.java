package dev.kvserver.spring.boot.internal.lock;

import java.lang.reflect.Method;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.util.Assert;

/**
 * Finds the listeners that could never get a new lock, or that would fill the connection
 * pool while they wait for it. Spring only logs the failure of a listener that runs after
 * its transaction, so nobody might notice that its work is not done. Needs
 * {@code spring-tx}.
 */
final class LockedListeners {

	private static final String REFUSED = "it runs after a transaction, where a new lock is refused. "
			+ CurrentRows.ASYNC + ". " + CurrentRows.OR_OWN_TRANSACTION;

	private static final String KEEPS_CONNECTION = "it runs after a transaction, whose connection it would keep while "
			+ "it waits for the lock, so that waiting listeners could leave no connection for the holder. "
			+ CurrentRows.ASYNC;

	private LockedListeners() {
	}

	/**
	 * Checks a locked method that does not allow earlier reads.
	 * @param bean the bean with its transaction advice
	 * @throws IllegalArgumentException with the reason and the remedy
	 */
	static void check(Object bean, Method method, ConfigurableListableBeanFactory beans) {
		TransactionalEventListener listener = AnnotatedElementUtils.findMergedAnnotation(method,
				TransactionalEventListener.class);
		if (listener == null || listener.phase() == TransactionPhase.BEFORE_COMMIT) {
			return;
		}
		Class<?> type = AopUtils.getTargetClass(bean);
		boolean ownTransaction = Transactions.propagation(bean, method, type) == Propagation.REQUIRES_NEW;
		boolean async = AnnotatedElementUtils.hasAnnotation(method, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(type, Async.class);
		if (!listener.fallbackExecution()) {
			refuseEntities(method);
		}
		else if (!ownTransaction) {
			// The listener may only be meant for events outside of transactions.
			return;
		}
		boolean jpa = Entities.hasJpa(beans.getBeanClassLoader());
		if (jpa && ownTransaction) {
			return;
		}
		Assert.isTrue(async, jpa ? REFUSED : KEEPS_CONNECTION);
		Assert.isTrue(isAsyncEnabled(beans), "it runs after a transaction, and its @Async has no effect. Add "
				+ "@EnableAsync to a configuration class. " + CurrentRows.PASS_TENANT);
	}

	private static void refuseEntities(Method method) {
		for (Class<?> event : method.getParameterTypes()) {
			Assert.isTrue(!MergedAnnotations.from(event).isPresent("jakarta.persistence.Entity"),
					"its event is an entity, which was read before the lock. Publish an event with its id instead");
		}
	}

	/** A post-processor only applies to its own context, but an aspect applies to all. */
	private static boolean isAsyncEnabled(ConfigurableListableBeanFactory beans) {
		return beans.getBeanNamesForType(AsyncAnnotationBeanPostProcessor.class, false, false).length > 0
				|| beans.containsBean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME);
	}

}
