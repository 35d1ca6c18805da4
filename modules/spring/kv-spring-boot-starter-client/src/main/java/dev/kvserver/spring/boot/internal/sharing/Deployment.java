package dev.kvserver.spring.boot.internal.sharing;

import java.io.File;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ResourceUtils;
import org.springframework.util.StringUtils;

/**
 * Tells a deployed application from one in development. A default that is harmless on a
 * developer's machine, such as a private store or one in memory, fails the start of a
 * deployed application.
 */
public final class Deployment {

	/** The packages of test runners. */
	private static final List<String> TESTS = List.of("org.junit.", "org.testng.", "org.springframework.test.",
			"io.cucumber.");

	private static final List<String> BUILD_FILES = List.of("pom.xml", "build.gradle", "build.gradle.kts");

	private Deployment() {
	}

	/**
	 * Returns what shows that an application is deployed, to follow the word "it". Must
	 * be called on the thread that starts the application.
	 * @return {@code null} in a test, an IDE or {@code spring-boot:run}, and in a
	 * training run, which is part of a build
	 */
	public static @Nullable String evidence(ConfigurableListableBeanFactory beans, Environment environment) {
		if (isTrainingRun() || (isTest() && !environment.containsProperty("spring.main.cloud-platform"))) {
			return null;
		}
		String platform = platform(environment);
		if (platform != null) {
			return "runs on the platform " + platform;
		}
		Class<?> application = isTest() ? null : new DeclaredBeans(beans).application();
		return (application != null) ? evidence(application) : null;
	}

	/** Like {@link #evidence(ConfigurableListableBeanFactory, Environment)}. */
	public static @Nullable String evidence(ApplicationContext context) {
		return evidence(((ConfigurableApplicationContext) context).getBeanFactory(), context.getEnvironment());
	}

	private static @Nullable String evidence(Class<?> application) {
		URL url = application.getResource(ClassUtils.getClassFileName(application));
		if (url == null || !ResourceUtils.URL_PROTOCOL_FILE.equals(url.getProtocol())
				|| url.getPath().matches(".*/(BOOT|WEB)-INF/classes/.*")) {
			return "is packaged";
		}
		// An image can contain plain classes, as Jib's do. A development container has
		// the whole project.
		boolean container = Stream.of("/.dockerenv", "/run/.containerenv").map(File::new).anyMatch(File::exists);
		File file = new File(StringUtils.uriDecode(url.getPath(), StandardCharsets.UTF_8));
		return (container && !isInProject(file)) ? "runs in a container" : null;
	}

	private static boolean isInProject(File file) {
		return Stream.iterate(file, Objects::nonNull, File::getParentFile)
			.anyMatch((folder) -> BUILD_FILES.stream().anyMatch((name) -> new File(folder, name).exists()));
	}

	/** Returns the cloud platform of the application, or {@code null}. */
	static @Nullable String platform(Environment environment) {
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

	/** Whether a test runner has called this method. */
	public static boolean isTest() {
		return StackWalker.getInstance()
			.walk((frames) -> frames.anyMatch((frame) -> TESTS.stream().anyMatch(frame.getClassName()::startsWith)));
	}

	private static boolean isTrainingRun() {
		return Stream
			.of(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME, DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME)
			.anyMatch((name) -> DefaultLifecycleProcessor.ON_REFRESH_VALUE
				.equalsIgnoreCase(SpringProperties.getProperty(name)));
	}

}
