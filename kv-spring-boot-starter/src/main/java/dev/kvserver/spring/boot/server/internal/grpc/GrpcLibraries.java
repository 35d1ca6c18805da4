package dev.kvserver.spring.boot.server.internal.grpc;

import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.util.ClassUtils;

/**
 * Detects which gRPC-related libraries are on the class path. An application may exclude
 * Spring Boot's gRPC starter, in which case the classes of these libraries must not be
 * loaded.
 */
public final class GrpcLibraries {

	/** Whether Spring gRPC is present. The gRPC client starter also brings it in. */
	public static final boolean SPRING_GRPC = has("org.springframework.grpc.server.GlobalServerInterceptor");

	/** Whether Spring Boot's gRPC server is present, even if it is disabled. */
	public static final boolean BOOT_SERVER = has(
			"org.springframework.boot.grpc.server.autoconfigure.GrpcServerProperties");

	/** Whether Spring Security is present, with or without Spring gRPC. */
	static final boolean SPRING_SECURITY = has("org.springframework.security.core.Authentication");

	private GrpcLibraries() {
	}

	/** Whether an application has both Spring gRPC and Spring Security. */
	static boolean hasGrpcSecurity(ApplicationContext context) {
		return SPRING_GRPC && ClassUtils.isPresent("org.springframework.security.config.ObjectPostProcessor",
				context.getClassLoader());
	}

	/** Whether a bean is Spring Security's interceptor, a subclass or a proxy of it. */
	static boolean isSpringSecurity(ServerInterceptor bean) {
		Class<?> type = securityInterceptor();
		return type != null && type.isAssignableFrom(AopProxyUtils.ultimateTargetClass(bean));
	}

	/**
	 * Returns the class of Spring Security's interceptor, or {@code null} without these
	 * libraries. It is not looked up by its name, so that a release of Spring gRPC
	 * without this class fails the start, instead of silently ending the checks that
	 * depend on it.
	 */
	static @Nullable Class<?> securityInterceptor() {
		return (SPRING_GRPC && SPRING_SECURITY) ? AuthenticationProcessInterceptor.class : null;
	}

	static boolean isSpringsObservation(ServerInterceptor bean) {
		return isInstance(bean, "io.micrometer.core.instrument.binder.grpc.ObservationGrpcServerInterceptor");
	}

	static boolean isSpringsExceptionHandling(ServerInterceptor bean) {
		return isInstance(bean, "org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor");
	}

	/**
	 * Whether a bean, or the target of its proxy, is an instance of a class that may be
	 * missing from the class path.
	 */
	private static boolean isInstance(Object bean, String type) {
		return has(type) && ClassUtils.resolveClassName(type, GrpcLibraries.class.getClassLoader())
			.isAssignableFrom(AopProxyUtils.ultimateTargetClass(bean));
	}

	private static boolean has(String type) {
		return ClassUtils.isPresent(type, GrpcLibraries.class.getClassLoader());
	}

}
