package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.spring.boot.listener.KvListener;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;

/**
 * Finds bean methods that are annotated with {@link KvListener}. It does not depend on
 * the client, so that it also processes the beans that the client depends on.
 */
public final class KvListenerBeanPostProcessor implements BeanPostProcessor, BeanFactoryAware {

	private final Set<Class<?>> withoutListeners = ConcurrentHashMap.newKeySet();

	/** Guarded by itself. */
	private final List<KvListenerMethod> found = new ArrayList<>();

	/** Guarded by {@link #found}. */
	private @Nullable Consumer<KvListenerMethod> consumer;

	private @Nullable ConfigurableBeanFactory beanFactory;

	/**
	 * Creates the post-processor.
	 */
	public KvListenerBeanPostProcessor() {
	}

	@Override
	public void setBeanFactory(BeanFactory factory) {
		this.beanFactory = (factory instanceof ConfigurableBeanFactory configurable) ? configurable : null;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
		if (bean instanceof AopInfrastructureBean || this.withoutListeners.contains(type)) {
			return bean;
		}
		Map<Method, KvListener> methods = methods(type);
		if (methods.isEmpty()) {
			this.withoutListeners.add(type);
		}
		methods.forEach((method, annotation) -> add(bean, beanName, method, annotation));
		return bean;
	}

	/**
	 * Whether a type has listeners. Its beans must be created when the application
	 * starts, since other beans may not depend on them.
	 * @param type the type
	 * @return whether it has methods annotated with {@link KvListener}
	 */
	public static boolean listens(Class<?> type) {
		return !methods(type).isEmpty();
	}

	private static Map<Method, KvListener> methods(Class<?> type) {
		if (!AnnotationUtils.isCandidateClass(type, KvListener.class)) {
			return Map.of();
		}
		return MethodIntrospector.selectMethods(type,
				(MethodIntrospector.MetadataLookup<@Nullable KvListener>) (method) -> AnnotatedElementUtils
					.findMergedAnnotation(method, KvListener.class));
	}

	private void add(Object bean, String beanName, Method method, KvListener annotation) {
		ConfigurableBeanFactory factory = this.beanFactory;
		if (factory != null && factory.containsBean(beanName) && !factory.isSingleton(beanName)) {
			throw new IllegalStateException("@KvListener method '" + method.toGenericString() + "' of bean '" + beanName
					+ "' would never be removed: the bean must be a singleton");
		}
		Method callable = AopUtils.selectInvocableMethod(method, bean.getClass());
		KvListenerMethod listener = new KvListenerMethod(bean, beanName, callable, request(method, annotation),
				annotation.encrypted());
		Consumer<KvListenerMethod> current;
		synchronized (this.found) {
			this.found.add(listener);
			current = this.consumer;
		}
		if (current != null) {
			current.accept(listener);
		}
	}

	private KvWatchRequest request(Method method, KvListener annotation) {
		String key = resolve(annotation.key());
		String prefix = resolve(annotation.prefix());
		try {
			if (!key.isEmpty() && !prefix.isEmpty()) {
				throw new IllegalArgumentException("A key and a prefix cannot be used together");
			}
			KvWatchRequest request = key.isEmpty() ? KvWatchRequest.prefix(prefix) : KvWatchRequest.key(key);
			return new KvWatchRequest(request.key(), request.rangeEnd(), annotation.fromRevision(), null,
					annotation.initialValues(), annotation.previousValues(),
					Set.copyOf(Arrays.asList(annotation.types())));
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalStateException(
					"@KvListener of method '" + method.toGenericString() + "': " + ex.getMessage(), ex);
		}
	}

	private String resolve(String value) {
		ConfigurableBeanFactory factory = this.beanFactory;
		String resolved = (factory != null) ? factory.resolveEmbeddedValue(value) : value;
		return (resolved != null) ? resolved : "";
	}

	/**
	 * Passes all listeners to a consumer, including those of beans that are created
	 * later.
	 * @param consumer receives the listeners
	 */
	void attach(Consumer<KvListenerMethod> consumer) {
		List<KvListenerMethod> before;
		synchronized (this.found) {
			this.consumer = consumer;
			before = List.copyOf(this.found);
		}
		before.forEach(consumer);
	}

	void detach() {
		synchronized (this.found) {
			this.consumer = null;
		}
	}

}
