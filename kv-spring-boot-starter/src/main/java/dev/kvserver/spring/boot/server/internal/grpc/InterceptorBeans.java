package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.ServerInterceptor;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;

/**
 * Finds the application's interceptors, also in parent contexts, without creating those
 * that are not used.
 */
final class InterceptorBeans {

	private static final String SPRINGS_OBSERVATION = "io.micrometer.core.instrument.binder.grpc."
			+ "ObservationGrpcServerInterceptor";

	private final ApplicationContext context;

	private final List<String> all;

	/** The guards and the authenticators that could be found as such, by that type. */
	private final Map<Class<?>, List<String>> declared;

	InterceptorBeans(ApplicationContext context) {
		this.context = context;
		this.all = namesOf(ServerInterceptor.class);
		this.declared = Map.of(KvGuard.class, List.of(context.getBeanNamesForType(KvGuard.class)),
				KvAuthenticator.class, List.of(context.getBeanNamesForType(KvAuthenticator.class)));
	}

	/**
	 * A scoped bean, such as one in the refresh scope, is only used through its proxy.
	 */
	private List<String> namesOf(Class<?> type) {
		return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.context, type))
			.filter((name) -> !ScopedProxyUtils.isScopedTarget(name))
			.toList();
	}

	/** The names of the beans that can be part of the chain. */
	List<String> names() {
		return this.all.stream().filter(this::canBeInChain).toList();
	}

	private boolean canBeInChain(String name) {
		return !BuiltInInterceptors.BEANS.containsValue(name) && !isSpringsObservation(name)
				&& !this.context.isTypeMatch(name, GlobalInterceptorsMarker.class) && !isSpringsExceptionHandling(name);
	}

	private boolean isSpringsExceptionHandling(String name) {
		return GrpcLibraries.SPRING_GRPC && hasClass(name, GrpcExceptionHandlerInterceptor.class);
	}

	/** Whether a bean has a class, also behind a proxy that only shows interfaces. */
	boolean hasClass(String name, Class<?> type) {
		Class<?> target = AutoProxyUtils.determineTargetClass(factory(name), name);
		return target != null && type.isAssignableFrom(target);
	}

	/** Whether an interceptor is that of Spring Security, or a proxy of it. */
	static boolean isSpringSecurity(ServerInterceptor interceptor) {
		return GrpcLibraries.SPRING_GRPC && AuthenticationProcessInterceptor.class
			.isAssignableFrom(AopProxyUtils.ultimateTargetClass(interceptor));
	}

	/** Whether Spring gRPC applies a bean to all services. It ignores parent contexts. */
	boolean isGlobal(String name) {
		return this.context.containsLocalBean(name) && isAnnotated(name);
	}

	private boolean isAnnotated(String name) {
		return GrpcLibraries.SPRING_GRPC
				&& owner(name).findAnnotationOnBean(definition(name), GlobalServerInterceptor.class) != null;
	}

	private ApplicationContext owner(String name) {
		ApplicationContext owner = this.context;
		while (!owner.containsLocalBean(name)) {
			owner = requireNonNull(owner.getParent());
		}
		return owner;
	}

	private DefaultListableBeanFactory factory(String name) {
		return (DefaultListableBeanFactory) owner(name).getAutowireCapableBeanFactory();
	}

	/** The annotations of a scoped proxy are those of its target. */
	private String definition(String name) {
		String target = ScopedProxyUtils.getTargetBeanName(name);
		return owner(name).containsLocalBean(target) ? target : name;
	}

	/** Whether a bean is part of the chain without being named. */
	boolean isIncluded(String name) {
		return isAnnotated(name) || this.context.isTypeMatch(name, KvServerInterceptor.class)
				|| name.equals(InterceptorChain.JWT_BEAN) || name.equals(InterceptorChain.OPAQUE_TOKEN_BEAN);
	}

	/**
	 * Fails if a singleton should protect the server, but its declaration has hidden
	 * that. Until a bean exists, Spring only knows its declared type. Creating the
	 * candidates to learn more would fail for those that need a port.
	 * @param handled the names of the interceptors that are in the chain or excluded
	 */
	void requireNoneHidden(Collection<String> handled) {
		for (String name : singletons(ServerInterceptor.class)) {
			if (canBeInChain(name) && isIncluded(name) && !isAmong(name, handled)) {
				Class<?> role = this.context.isTypeMatch(name, KvServerInterceptor.class) ? KvServerInterceptor.class
						: AopProxyUtils.ultimateTargetClass(this.context.getBean(name));
				throw hidden(name, role, !this.all.contains(name) ? ""
						: ". If it is not meant for the server, add it to 'kv.server.interceptors.exclude'");
			}
		}
		this.declared.forEach((type, known) -> {
			for (String name : singletons(type)) {
				if (!isAmong(name, known)) {
					throw hidden(name, type, "");
				}
			}
		});
	}

	/** Without eager initialization, Spring does not answer from its cache. */
	private List<String> singletons(Class<?> type) {
		return Stream.of(this.context.getBeanNamesForType(type, false, false))
			.filter((name) -> !ScopedProxyUtils.isScopedTarget(name))
			.toList();
	}

	/** A method can expose the object of another bean under a further name. */
	private boolean isAmong(String name, Collection<String> others) {
		SingletonBeanRegistry objects = (SingletonBeanRegistry) this.context.getAutowireCapableBeanFactory();
		Object bean = objects.getSingleton(name);
		return others.stream()
			.anyMatch((other) -> other.equals(name) || (bean != null && objects.getSingleton(other) == bean));
	}

	private static IllegalStateException hidden(String name, Class<?> role, String alternative) {
		return new IllegalStateException("The bean '" + name + "' would not protect the KV server, since its "
				+ "declared type hides what it is. Declare " + role.getName()
				+ ", or a subtype of it, as the return type of its bean method" + alternative);
	}

	/** Whether Spring gRPC observes the calls of the services that it configures. */
	boolean springObserves() {
		return this.all.stream().anyMatch((name) -> isSpringsObservation(name) && isGlobal(name));
	}

	private boolean isSpringsObservation(String name) {
		ClassLoader loader = this.context.getClassLoader();
		return ClassUtils.isPresent(SPRINGS_OBSERVATION, loader)
				&& hasClass(name, ClassUtils.resolveClassName(SPRINGS_OBSERVATION, loader));
	}

	/** Creates the global interceptors whose names pass a filter. */
	Stream<ServerInterceptor> createGlobalOnes(Predicate<String> filter) {
		return create(names().stream().filter(this::isGlobal).filter(filter).toList(), ServerInterceptor.class).values()
			.stream();
	}

	/** Creates the interceptors that have a class, also behind a proxy. */
	List<ServerInterceptor> createWithClass(Class<?> type) {
		List<String> names = this.all.stream().filter((name) -> hasClass(name, type)).toList();
		return List.copyOf(create(names, ServerInterceptor.class).values());
	}

	/** Creates all beans of a type, and returns them in their {@code @Order}. */
	<T> List<T> createAll(Class<T> type) {
		return List.copyOf(create(namesOf(type), type).values());
	}

	/**
	 * Creates beans, and returns them by their names and in their {@code @Order}. A bean
	 * whose method returns {@code null} is left out.
	 */
	<T> Map<String, T> create(List<String> names, Class<T> type) {
		Map<String, T> beans = new LinkedHashMap<>();
		names.stream()
			.map((name) -> Map.entry(name, this.context.getBean(name)))
			.filter((bean) -> type.isInstance(bean.getValue()) || !isNull(bean.getValue()))
			.sorted(order())
			.forEach((bean) -> beans.put(bean.getKey(), type.cast(bean.getValue())));
		return beans;
	}

	@SuppressWarnings("EqualsNull") // which identifies Spring's placeholder for null
	private static boolean isNull(Object bean) {
		return bean.equals(null);
	}

	/** The order of Spring, which also reads the annotations of the bean methods. */
	private Comparator<Map.Entry<String, Object>> order() {
		return Comparator.comparing((Map.Entry<String, Object> bean) -> !(bean.getValue() instanceof PriorityOrdered))
			.thenComparingInt((bean) -> factory(bean.getKey()).getOrder(definition(bean.getKey()), bean.getValue()));
	}

}
