package dev.kvserver.spring.boot.internal.sharing;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/** Detects the platforms on which applications usually have several replicas. */
final class Platforms {

	private static final List<String> TEST_FRAMEWORKS = List.of("org.junit.", "org.testng.", "io.cucumber.",
			"io.kotest.", "org.scalatest.", "org.springframework.test.");

	private Platforms() {
	}

	/**
	 * Returns the platform on which the calling thread starts the application, or
	 * {@code null}. Tests and training runs have none, though builds often run in a pod.
	 */
	static @Nullable String current(Environment environment) {
		String platform = detect(environment);
		return (platform == null || isTrainingRun() || isTest()) ? null : platform;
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

	/**
	 * Looks for a test framework in the threads of this application, which have the same
	 * class loader: a test may use an executor to start several instances at once. The
	 * calling thread is added, since virtual threads are not listed.
	 */
	private static boolean isTest() {
		Thread current = Thread.currentThread();
		return Stream.concat(Stream.of(current), Thread.getAllStackTraces().keySet().stream())
			.filter((thread) -> Objects.equals(thread.getContextClassLoader(), current.getContextClassLoader()))
			.flatMap((thread) -> Stream.of(thread.getStackTrace()))
			.anyMatch((frame) -> TEST_FRAMEWORKS.stream().anyMatch(frame.getClassName()::startsWith));
	}

}
