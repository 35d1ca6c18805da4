package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.ServerInterceptor;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor;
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
		this.all = Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, ServerInterceptor.class))
			.filter((name) -> !ScopedProxyUtils.isScopedTarget(name))
			.toList();
		this.declared = Map.of(KvGuard.class, List.of(context.getBeanNamesForType(KvGuard.class)),
				KvAuthenticator.class, List.of(context.getBeanNamesForType(KvAuthenticator.class)));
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
		return GrpcLibraries.SPRING_GRPC && this.context.isTypeMatch(name, GrpcExceptionHandlerInterceptor.class);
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
				throw hidden(name, !this.all.contains(name) ? ""
						: ". If it is not meant for the server, add it to 'kv.server.interceptors.exclude'");
			}
		}
		this.declared.forEach((type, known) -> {
			for (String name : singletons(type)) {
				if (!isAmong(name, known)) {
					throw hidden(name, "");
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

	private IllegalStateException hidden(String name, String alternative) {
		return new IllegalStateException("The bean '" + name + "' would not protect the KV server, since its "
				+ "declared type hides what it is. Declare its class, "
				+ this.context.getBean(name).getClass().getName() + ", as the return type of its bean method"
				+ alternative);
	}

	/** Whether Spring gRPC observes the calls of the services that it configures. */
	boolean springObserves() {
		return this.all.stream().anyMatch((name) -> isSpringsObservation(name) && isGlobal(name));
	}

	private boolean isSpringsObservation(String name) {
		ClassLoader loader = this.context.getClassLoader();
		return ClassUtils.isPresent(SPRINGS_OBSERVATION, loader)
				&& this.context.isTypeMatch(name, ClassUtils.resolveClassName(SPRINGS_OBSERVATION, loader));
	}

	ServerInterceptor get(String name) {
		return this.context.getBean(name, ServerInterceptor.class);
	}

	/** Creates a bean, and returns its {@code @Order}. */
	int order(String name) {
		return ((DefaultListableBeanFactory) owner(name).getAutowireCapableBeanFactory()).getOrder(definition(name),
				get(name));
	}

}
