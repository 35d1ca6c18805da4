package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Map;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Disables Spring Boot's gRPC server by default if the application has another gRPC
 * server starter. The KV starter depends on Spring Boot's gRPC server, which would
 * otherwise serve the same services on an additional port, without the other starter's
 * interceptors.
 */
final class OtherGrpcStarters implements EnvironmentPostProcessor {

	private static final List<String> ANNOTATIONS = List.of("net.devh.boot.grpc.server.service.GrpcService",
			"org.lognet.springboot.grpc.GRpcService");

	@Override
	public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
		if (ANNOTATIONS.stream().anyMatch((name) -> ClassUtils.isPresent(name, application.getClassLoader()))) {
			environment.getPropertySources()
				.addLast(new MapPropertySource("kvOtherGrpcStarters", Map.of("spring.grpc.server.enabled", false)));
		}
	}

}
