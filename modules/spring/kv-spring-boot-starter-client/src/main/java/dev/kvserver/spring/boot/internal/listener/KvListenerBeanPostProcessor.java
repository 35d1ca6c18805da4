package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.spring.boot.internal.leader.KvLeaderOnlyBeanPostProcessor;
import dev.kvserver.spring.boot.internal.leader.LeadershipLifecycle;
import dev.kvserver.spring.boot.internal.listener.KvListenerMethod.LeaderOnly;
import dev.kvserver.spring.boot.internal.support.AnnotatedMethods;
import dev.kvserver.spring.boot.listener.KvListener;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;

/**
 * Finds bean methods that are annotated with {@link KvListener}. It does not depend on
 * the client, so that it also processes the beans that the client depends on.
 */
public final class KvListenerBeanPostProcessor implements BeanPostProcessor {

	private final Set<Class<?>> withoutListeners = ConcurrentHashMap.newKeySet();

	private final ListenerRegistry registry = new ListenerRegistry();

	private final ConfigurableBeanFactory beans;

	public KvListenerBeanPostProcessor(ConfigurableBeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
		if (bean instanceof AopInfrastructureBean || this.withoutListeners.contains(type)) {
			return bean;
		}
		if (!listens(type)) {
			this.withoutListeners.add(type);
			return bean;
		}
		AnnotatedMethods.find(type, KvListener.class)
			.forEach((method,
					annotation) -> this.registry.add(new KvListenerMethod(bean, beanName,
							callable(bean, beanName, method), request(method, annotation), annotation.encrypted(),
							leaderOnly(type, beanName, method))));
		return bean;
	}

	/**
	 * Whether a type has listeners. Its beans must be created when the application
	 * starts, since there may be no other bean that depends on them.
	 * @param type the type
	 * @return whether it has methods with the annotation
	 */
	public static boolean listens(Class<?> type) {
		return !AnnotatedMethods.find(type, KvListener.class).isEmpty();
	}

	private Method callable(Object bean, String beanName, Method method) {
		if (this.beans.containsBean(beanName) && !this.beans.isSingleton(beanName)) {
			throw new IllegalStateException("@KvListener method '" + method.toGenericString() + "' of bean '" + beanName
					+ "' would never be removed: the bean must be a singleton");
		}
		return AopUtils.selectInvocableMethod(method, bean.getClass());
	}

	private @Nullable LeaderOnly leaderOnly(Class<?> type, String beanName, Method method) {
		if (!KvLeaderOnlyBeanPostProcessor.annotatedMethods(type).contains(method)) {
			return null;
		}
		KvLeaderOnlyBeanPostProcessor methods = this.beans.getBeanProvider(KvLeaderOnlyBeanPostProcessor.class)
			.getIfAvailable();
		return (methods != null) ? new LeaderOnly(methods.role(method), methods.reserveName(method, beanName)) : null;
	}

	private KvWatchRequest request(Method method, KvListener annotation) {
		String key = resolve(annotation.key());
		String prefix = resolve(annotation.prefix());
		try {
			if (!key.isEmpty() && !prefix.isEmpty()) {
				throw new IllegalArgumentException("A key and a prefix cannot be used together");
			}
			KvWatchRequest request = key.isEmpty() ? KvWatchRequest.prefix(prefix) : KvWatchRequest.key(key);
			request = request.fromRevision(annotation.fromRevision())
				.only(Set.copyOf(Arrays.asList(annotation.types())));
			request = annotation.initialValues() ? request.initialValues() : request;
			return annotation.previousValues() ? request.previousValues() : request;
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalStateException(
					"@KvListener of method '" + method.toGenericString() + "': " + ex.getMessage(), ex);
		}
	}

	private String resolve(String value) {
		return Objects.requireNonNullElse(new EmbeddedValueResolver(this.beans).resolveStringValue(value), "");
	}

	/**
	 * Reports all listeners, including those of beans that are created later.
	 * @param observer receives each of them
	 */
	public void observe(Consumer<ListenerInvoker> observer) {
		this.registry.attach(observer, (found) -> found.stream().map(KvListenerMethod::invoker).forEach(observer));
	}

	/** Returns the elections, unless the application has excluded them. */
	@Nullable LeadershipLifecycle leadership() {
		return this.beans.getBeanProvider(LeadershipLifecycle.class).getIfAvailable();
	}

	ListenerRegistry registry() {
		return this.registry;
	}

}
