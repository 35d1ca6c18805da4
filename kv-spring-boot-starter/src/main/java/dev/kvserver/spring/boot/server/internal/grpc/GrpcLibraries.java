package dev.kvserver.spring.boot.server.internal.grpc;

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

	private GrpcLibraries() {
	}

	/** Whether an application has both Spring gRPC and Spring Security. */
	static boolean hasGrpcSecurity(ApplicationContext context) {
		return SPRING_GRPC && ClassUtils.isPresent("org.springframework.security.config.ObjectPostProcessor",
				context.getClassLoader());
	}

	private static boolean has(String type) {
		return ClassUtils.isPresent(type, GrpcLibraries.class.getClassLoader());
	}

}
