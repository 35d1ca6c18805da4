package dev.kvserver.spring.boot.server.internal.grpc;

import io.grpc.ServerInterceptor;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.ApplicationContext;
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
