package dev.kvserver.spring.boot.server.internal.grpc;

import java.lang.reflect.Modifier;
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
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;

/**
 * Finds the application's interceptors, also in parent contexts, without creating those
 * that are not used before the client port is open.
 */
final class InterceptorBeans {

	private static final String SPRINGS_OBSERVATION = "io.micrometer.core.instrument.binder.grpc."
			+ "ObservationGrpcServerInterceptor";

	private final ApplicationContext context;

	private final List<String> all;

	/** By each type that protects the server, the beans that could be found as such. */
	private final Map<Class<?>, List<String>> declared;

	InterceptorBeans(ApplicationContext context) {
		this.context = context;
		this.all = Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, ServerInterceptor.class))
			.filter((name) -> !ScopedProxyUtils.isScopedTarget(name))
			.toList();
		this.declared = Map.of(KvServerInterceptor.class, this.all, KvGuard.class,
				List.of(context.getBeanNamesForType(KvGuard.class)), KvAuthenticator.class,
				List.of(context.getBeanNamesForType(KvAuthenticator.class)));
	}

	/** The names of the beans that can be part of the chain. */
	List<String> names() {
		return this.all.stream()
			.filter((name) -> !BuiltInInterceptors.BEANS.containsValue(name) && !isSpringsObservation(name)
					&& !this.context.isTypeMatch(name, GlobalInterceptorsMarker.class)
					&& !isSpringsExceptionHandling(name))
			.toList();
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
	 * Fails if a bean should protect the server, but its declaration has hidden that.
	 * Until a bean exists, Spring only knows its declared type. Creating all candidates
	 * before the chain would fail for those that need the client port.
	 * @param handled the names of the interceptors that are in the chain or excluded
	 */
	void requireNoneHidden(Collection<String> handled) {
		for (String name : names()) {
			if (!handled.contains(name) && this.context.isSingleton(name)) {
				Class<?> type = this.context.getType(name);
				if (type != null && Modifier.isAbstract(type.getModifiers())) {
					// A lazy bean would keep hiding its class.
					this.context.getBean(name);
				}
				if (isIncluded(name)) {
					throw hidden(name);
				}
			}
		}
		this.declared.forEach((type, known) -> {
			// Without eager initialization, Spring does not answer from its cache.
			for (String name : this.context.getBeanNamesForType(type, false, false)) {
				if (!known.contains(name) && !ScopedProxyUtils.isScopedTarget(name)) {
					throw hidden(name);
				}
			}
		});
	}

	private IllegalStateException hidden(String name) {
		String type = this.context.getBean(name).getClass().getName();
		String exclusion = names().contains(name)
				? ". If it is not meant for the server, add it to 'kv.server.interceptors.exclude'" : "";
		return new IllegalStateException("The bean '" + name + "' would not protect the KV server, since its "
				+ "declared type hides what it is. Declare its class, " + type
				+ ", or its interface of KV Server as the return type of its bean method" + exclusion);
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
