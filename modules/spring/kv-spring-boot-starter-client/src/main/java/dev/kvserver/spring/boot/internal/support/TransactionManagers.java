package dev.kvserver.spring.boot.internal.support;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;

/**
 * Finds the transaction managers of an application, and adds listeners to them. A bean
 * post-processor passes on each bean that it sees, so a lazy manager gets its listeners
 * when the application first needs it. Needs {@code spring-tx}, which is optional.
 * Thread-safe.
 */
public final class TransactionManagers {

	/** The references are weak, since a manager can have a shorter scope. */
	private final Set<TransactionManager> managers = Collections.newSetFromMap(new WeakHashMap<>());

	private final List<Subscription> subscriptions = new ArrayList<>();

	/**
	 * Adds a listener to each manager, including those that are found later.
	 * @param listeners creates the listener for a manager, or returns {@code null} if it
	 * needs none. It can be called more than once for a manager.
	 */
	public synchronized void listen(Function<TransactionManager, @Nullable TransactionExecutionListener> listeners) {
		Subscription subscription = new Subscription(listeners);
		this.subscriptions.add(subscription);
		this.managers.forEach(subscription::addTo);
	}

	/**
	 * Takes note of a bean if it is a transaction manager. Call this before the bean's
	 * initialization, after which it can be wrapped, and also afterwards, which is the
	 * only time that the product of a factory bean is seen.
	 */
	public void observe(@Nullable Object bean) {
		if (!(bean instanceof TransactionManager manager)) {
			return;
		}
		if (AopUtils.isAopProxy(manager)) {
			// The targets of a scoped proxy are beans themselves.
			observe(AopProxyUtils.getSingletonTarget(manager));
			return;
		}
		synchronized (this) {
			this.managers.add(manager);
			this.subscriptions.forEach((subscription) -> subscription.addTo(manager));
		}
	}

	/**
	 * Finds the managers that have passed no post-processor of a context: those that were
	 * registered as objects or created early, and those of its ancestors. Call this when
	 * the singletons exist. It creates no lazy bean.
	 */
	public void observeSingletons(ConfigurableListableBeanFactory context) {
		BeanFactory level = context;
		while (level instanceof ConfigurableListableBeanFactory beans) {
			for (String name : beans.getBeanNamesForType(TransactionManager.class, false, false)) {
				if (beans.containsSingleton(name)) {
					// The product of an ancestor's factory bean is only seen on request.
					observe(beans.equals(context) ? beans.getSingleton(name) : beans.getBean(name));
				}
			}
			level = beans.getParentBeanFactory();
		}
	}

	private static final class Subscription {

		private final Function<TransactionManager, @Nullable TransactionExecutionListener> factory;

		private final Set<TransactionExecutionListener> added = Collections.newSetFromMap(new WeakHashMap<>());

		Subscription(Function<TransactionManager, @Nullable TransactionExecutionListener> factory) {
			this.factory = factory;
		}

		void addTo(TransactionManager manager) {
			TransactionExecutionListener listener = this.factory.apply(manager);
			if (listener == null || !(manager instanceof ConfigurableTransactionManager configurable)) {
				return;
			}
			// The manager's collection may be immutable, or in use by other threads.
			List<TransactionExecutionListener> all = new ArrayList<>(configurable.getTransactionExecutionListeners());
			if (all.stream().noneMatch(this.added::contains)) {
				all.add(listener);
				this.added.add(listener);
				configurable.setTransactionExecutionListeners(all);
			}
		}

	}

}
