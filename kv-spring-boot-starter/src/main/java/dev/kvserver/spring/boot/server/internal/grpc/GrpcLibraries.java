package dev.kvserver.spring.boot.server.internal.grpc;

import io.grpc.ServerInterceptor;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * The libraries around gRPC that the application has. It may exclude Spring Boot's gRPC
 * starter, and their classes must then not be loaded.
 */
public final class GrpcLibraries {

	/** Whether it has Spring gRPC, which the starter for gRPC clients brings, too. */
	public static final boolean SPRING_GRPC = has("org.springframework.grpc.server.GlobalServerInterceptor");

	/** Whether it has Spring Boot's gRPC server, which need not be enabled. */
	public static final boolean BOOT_SERVER = has(
			"org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties");

	static final String SECURITY_INTERCEPTOR = "org.springframework.grpc.server.security."
			+ "AuthenticationProcessInterceptor";

	private GrpcLibraries() {
	}

	/** Whether an application has both Spring gRPC and Spring Security. */
	static boolean hasGrpcSecurity(ApplicationContext context) {
		return SPRING_GRPC && ClassUtils.isPresent("org.springframework.security.config.ObjectPostProcessor",
				context.getClassLoader());
	}

	static boolean isSpringSecurity(ServerInterceptor bean) {
		return isInstance(bean, SECURITY_INTERCEPTOR);
	}

	static boolean isSpringsObservation(ServerInterceptor bean) {
		return isInstance(bean, "io.micrometer.core.instrument.binder.grpc.ObservationGrpcServerInterceptor");
	}

	static boolean isSpringsExceptionHandling(ServerInterceptor bean) {
		return isInstance(bean, "org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor");
	}

	/** Whether a bean, or the target of its proxy, has a class that may be absent. */
	private static boolean isInstance(Object bean, String type) {
		return has(type) && ClassUtils.resolveClassName(type, GrpcLibraries.class.getClassLoader())
			.isAssignableFrom(AopProxyUtils.ultimateTargetClass(bean));
	}

	private static boolean has(String type) {
		return ClassUtils.isPresent(type, GrpcLibraries.class.getClassLoader());
	}

}
