package dev.kvserver.spring.boot.autoconfigure.interceptor;

import java.util.List;

import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.ServerInterceptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor;
import org.springframework.util.ClassUtils;

/** Finds the application's interceptors, without creating those that are not used. */
final class InterceptorBeans {

	private static final String SPRINGS_OBSERVATION = "io.micrometer.core.instrument.binder.grpc."
			+ "ObservationGrpcServerInterceptor";

	private final ApplicationContext context;

	private final List<String> all;

	InterceptorBeans(ApplicationContext context) {
		this.context = context;
		this.all = List.of(context.getBeanNamesForType(ServerInterceptor.class));
	}

	/** The names of the beans that can be part of the chain. */
	List<String> names() {
		return this.all.stream()
			.filter((name) -> !name.equals(InterceptorChain.OBSERVATION_BEAN) && !isSpringsObservation(name)
					&& !this.context.isTypeMatch(name, GrpcExceptionHandlerInterceptor.class))
			.toList();
	}

	/** Whether Spring gRPC applies a bean to all services. */
	boolean isGlobal(String name) {
		return this.context.findAnnotationOnBean(name, GlobalServerInterceptor.class) != null;
	}

	/** Whether a bean is part of the chain without being named. */
	boolean isIncluded(String name) {
		return isGlobal(name) || this.context.isTypeMatch(name, KvServerInterceptor.class);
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
		return ((DefaultListableBeanFactory) this.context.getAutowireCapableBeanFactory()).getOrder(name, get(name));
	}

}
