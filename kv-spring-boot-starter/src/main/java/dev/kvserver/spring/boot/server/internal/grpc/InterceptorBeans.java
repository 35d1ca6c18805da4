package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.stream.Stream;

import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.ServerInterceptor;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor;
import org.springframework.util.ClassUtils;

import static java.util.Objects.requireNonNull;

/** Finds the application's interceptors, also in parent contexts. */
final class InterceptorBeans {

	private static final String SPRINGS_OBSERVATION = "io.micrometer.core.instrument.binder.grpc."
			+ "ObservationGrpcServerInterceptor";

	private final ApplicationContext context;

	private final List<String> all;

	InterceptorBeans(ApplicationContext context) {
		this.context = context;
		this.all = Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(context, ServerInterceptor.class))
			.filter((name) -> !ScopedProxyUtils.isScopedTarget(name))
			.toList();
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

	/**
	 * Whether a bean is part of the chain without being named. Until a bean exists,
	 * Spring only knows its declared type, so this may have to create it.
	 */
	boolean isIncluded(String name) {
		if (mayHaveAnotherClass(name)) {
			this.context.getBean(name);
		}
		return isAnnotated(name) || this.context.isTypeMatch(name, KvServerInterceptor.class)
				|| name.equals(InterceptorChain.JWT_BEAN) || name.equals(InterceptorChain.OPAQUE_TOKEN_BEAN);
	}

	/** A constructor tells the class of a bean, but a method can return any subtype. */
	private boolean mayHaveAnotherClass(String name) {
		DefaultListableBeanFactory beans = factory(name);
		return beans.containsBeanDefinition(name)
				&& beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
				&& definition.isSingleton() && (definition.getFactoryMethodName() != null
						|| definition.getInstanceSupplier() != null || beans.isFactoryBean(name));
	}

	private DefaultListableBeanFactory factory(String name) {
		return (DefaultListableBeanFactory) owner(name).getAutowireCapableBeanFactory();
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
		return factory(name).getOrder(definition(name), get(name));
	}

}
