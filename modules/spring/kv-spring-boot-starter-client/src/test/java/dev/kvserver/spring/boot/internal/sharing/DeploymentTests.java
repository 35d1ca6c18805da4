package dev.kvserver.spring.boot.internal.sharing;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.FilteredClassLoader.ClassFilter;
import org.springframework.boot.test.context.FilteredClassLoader.ClassPathResourceFilter;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** One application on a private store, in each of the ways that it can be started. */
@ExtendWith(OutputCaptureExtension.class)
class DeploymentTests {

	private static final String CLASS_FILE = ClassUtils.convertClassNameToResourcePath(PackagedShop.class.getName())
			+ ".class";

	@TempDir
	Path directory;

	@Test
	void jarFailsUnlessItIsStandalone(CapturedOutput output) throws Exception {
		Path jar = jar();
		assertThat(start(jar)).contains("uses @KvLocked, but its KV store is private", "It is packaged",
				"kv.server.mode=standalone");
		int logged = output.length();
		assertThat(start(jar, "kv.server.mode=standalone")).isEmpty();
		assertThat(output.toString().substring(logged)).doesNotContain("is private");
	}

	@Test
	void jarOnlyWarnsInATest(CapturedOutput output) throws Exception {
		assertThat(failure(jar())).isEmpty();
		assertThat(output).contains("is private");
	}

	@ParameterizedTest
	@ValueSource(strings = { "BOOT-INF/classes", "WEB-INF/classes" })
	void unpackedArchiveFails(String classes) throws Exception {
		assertThat(start(folder(classes))).contains("It is packaged");
	}

	@ParameterizedTest
	@ValueSource(strings = { "pom.xml", "build.gradle.kts" })
	void classesOfAProjectOnlyWarn(String buildFile, CapturedOutput output) throws Exception {
		Path classes = folder("my shop/target/classes");
		Files.createFile(this.directory.resolve("my shop").resolve(buildFile));
		assertThat(start(classes)).isEmpty();
		assertThat(output).contains("is private");
	}

	@ParameterizedTest
	@ValueSource(strings = { "DYNO=web.1", "ECS_CONTAINER_METADATA_URI_V4=http://localhost", "K_SERVICE=shop" })
	void platformIsDetectedExceptInATest(String variable) throws Exception {
		Path classes = folder("classes");
		assertThat(start(classes, variable)).contains("It runs on the platform");
		assertThat(failure(classes, variable)).isEmpty();
	}

	@Test
	void classesWithoutAProjectFailInAContainer() throws Exception {
		Path classes = folder("app/classes");
		assumeTrue(Files.exists(Path.of("/.dockerenv")) && Stream.iterate(classes, Objects::nonNull, Path::getParent)
			.noneMatch((folder) -> Files.exists(folder.resolve("pom.xml"))));
		assertThat(start(classes)).contains("It runs in a container");
	}

	private Path folder(String name) throws IOException {
		Path classes = this.directory.resolve(name);
		Files.createDirectories(classes.resolve(CLASS_FILE).getParent());
		Files.write(classes.resolve(CLASS_FILE), new ClassPathResource(CLASS_FILE).getContentAsByteArray());
		return classes;
	}

	private Path jar() throws IOException {
		Path jar = this.directory.resolve("shop.jar");
		try (JarOutputStream entries = new JarOutputStream(Files.newOutputStream(jar))) {
			entries.putNextEntry(new JarEntry(CLASS_FILE));
			entries.write(new ClassPathResource(CLASS_FILE).getContentAsByteArray());
		}
		return jar;
	}

	/** Starts the application on a thread that no test runner has called. */
	private static String start(Path classPath, String... properties) throws Exception {
		FutureTask<String> start = new FutureTask<>(() -> failure(classPath, properties));
		new Thread(start).start();
		return start.get();
	}

	/** Returns the reason why the start has failed, or an empty string. */
	private static String failure(Path classPath, String... properties) throws Exception {
		ClassLoader others = new FilteredClassLoader(ClassFilter.of(PackagedShop.class),
				ClassPathResourceFilter.of(new ClassPathResource(CLASS_FILE)));
		StringBuilder reason = new StringBuilder();
		try (URLClassLoader loader = new URLClassLoader(new URL[] { classPath.toUri().toURL() }, others)) {
			new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
						KvCoordinationAutoConfiguration.class))
				.withUserConfiguration(loader.loadClass(PackagedShop.class.getName()))
				.withClassLoader(loader)
				// The machine that runs this test may itself be a pod.
				.withInitializer((context) -> context.getEnvironment()
					.getPropertySources()
					.remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME))
				.withPropertyValues("spring.boot.enableautoconfiguration=false", "kv.client.request-timeout=1m")
				.withPropertyValues(properties)
				.run((context) -> {
					if (context.getStartupFailure() != null) {
						reason.append(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure()));
					}
				});
		}
		return reason.toString();
	}

}
