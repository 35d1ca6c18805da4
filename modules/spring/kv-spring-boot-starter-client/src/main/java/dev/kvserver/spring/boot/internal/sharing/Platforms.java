package dev.kvserver.spring.boot.internal.sharing;

import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/** Detects the platforms on which applications usually have several replicas. */
final class Platforms {

	private Platforms() {
	}

	/**
	 * Returns the platform of the application, or {@code null}. Returns {@code null} for
	 * a training run, since it is part of a build, which often runs in a pod.
	 */
	static @Nullable String current(Environment environment) {
		return isTrainingRun() ? null : detect(environment);
	}

	private static @Nullable String detect(Environment environment) {
		CloudPlatform platform = CloudPlatform.getActive(environment);
		if (platform != null) {
			return (platform != CloudPlatform.NONE) ? platform.name() : null;
		}
		if (Stream.of("ECS_CONTAINER_METADATA_URI_V4", "ECS_CONTAINER_METADATA_URI")
			.anyMatch(environment::containsProperty)) {
			return "AWS_ECS";
		}
		return Stream.of("K_SERVICE", "CLOUD_RUN_JOB", "CLOUD_RUN_WORKER_POOL").anyMatch(environment::containsProperty)
				? "CLOUD_RUN" : null;
	}

	private static boolean isTrainingRun() {
		return Stream
			.of(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME, DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME)
			.anyMatch((name) -> DefaultLifecycleProcessor.ON_REFRESH_VALUE
				.equalsIgnoreCase(SpringProperties.getProperty(name)));
	}

}
