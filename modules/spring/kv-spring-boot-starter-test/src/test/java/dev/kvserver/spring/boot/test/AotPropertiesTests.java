package dev.kvserver.spring.boot.test;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

import dev.kvserver.spring.boot.internal.settings.AotPropertiesCheck;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** The properties that decide which beans exist cannot change after AOT processing. */
class AotPropertiesTests {

	private static final String EXPOSE = "kv.server.grpc.expose-on-application-server=true";

	private static final String CLASS_PATH = System.getProperty("java.class.path");

	@ParameterizedTest
	@CsvSource({ "kv.server.mode=external,''", "kv.server.listen.enabled=false,''",
			"kv.server.in-process.enabled=true,''", "kv.server.interceptors.observation=true,''", EXPOSE + ",''",
			"kv.server.election.enabled=false," + EXPOSE, "kv.server.lock.enabled=false," + EXPOSE,
			"kv.registration.enabled=false,''", "kv.session.enabled=false,''" })
	void propertyCanNeitherBeAddedNorRemoved(String property, String common) {
		String name = "'" + property.substring(0, property.indexOf('=')) + "'";
		String both = property + " " + common;
		application(common, both).run((context) -> assertThat(context).getFailure().hasMessageContaining(name));
		application(both, common).run((context) -> assertThat(context).getFailure().hasMessageContaining(name));
		application(both, both).run((context) -> assertThat(context).hasNotFailed());
	}

	@ParameterizedTest
	@CsvSource({ "'',kv.server.mode=standalone", "'',kv.server.listen.enabled=TRUE", "'',kv.server.lock.enabled=false",
			"kv.server.mode=external,kv.server.mode=external kv.server.listen.enabled=false" })
	void changeThatKeepsTheBeansIsAccepted(String build, String start) {
		application(build, start).run((context) -> assertThat(context).hasNotFailed());
	}

	/** The start that succeeds is a real training run. */
	@Test
	@Tag("integration")
	void processedApplicationOnlyStartsWithTheValuesOfItsBuild(@TempDir Path directory) throws Exception {
		String main = AotApplication.class.getName();
		Path sources = directory.resolve("sources");
		String classes = directory.resolve("classes").toString();
		java(directory, 0, SpringApplicationAotProcessor.class.getName(), main, sources.toString(), classes, classes,
				"dev.kvserver", "application");
		List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", CLASS_PATH, "-d", classes));
		try (Stream<Path> files = Files.walk(sources)) {
			files.filter(Files::isRegularFile).map(Path::toString).forEach(arguments::add);
		}
		assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
			.isZero();

		Path data = directory.resolve("data");
		assertThat(java(directory, 0, "-Dspring.aot.enabled=true", "-Dspring.context.exit=onRefresh", main,
				"--kv.server.store.data-dir=" + data))
			.contains("Starting AOT-processed");
		assertThat(data).doesNotExist();
		assertThat(java(directory, 1, "-Dspring.aot.enabled=true", main, "--kv.server.listen.enabled=false"))
			.contains("'kv.server.listen.enabled' is false, but it was true", "during the build");
	}

	@Test
	@Tag("integration")
	void processingDoesNotOpenTheStoreForAnImport(@TempDir Path directory) throws Exception {
		String output = directory.resolve("output").toString();
		Path data = directory.resolve("data");
		java(directory, 0, SpringApplicationAotProcessor.class.getName(), AotApplication.class.getName(), output,
				output, output, "dev.kvserver", "application", "--spring.config.import=kv:",
				"--kv.server.store.data-dir=" + data, "--kv.server.store.restore-from=missing.db");
		assertThat(data).doesNotExist();
	}

	/** Returns a context with the check that the generated code registers. */
	private static ApplicationContextRunner application(String build, String start) {
		List<Map<String, String>> built = new ArrayList<>();
		runner(build).run((context) -> built.add(AotPropertiesCheck.values(context.getBeanFactory())));
		return runner(start)
			.withInitializer((context) -> AotPropertiesCheck.register(context.getBeanFactory(), built.get(0)));
	}

	private static ApplicationContextRunner runner(String properties) {
		return new ApplicationContextRunner().withPropertyValues(StringUtils.tokenizeToStringArray(properties, " "));
	}

	/** Runs a JVM, and returns its output. */
	private static String java(Path directory, int exitCode, String... arguments) {
		String classPath = directory.resolve("classes") + File.pathSeparator + CLASS_PATH;
		return ChildProcess.of(ChildProcess.JAVA, "-XX:TieredStopAtLevel=1", "-cp", classPath)
			.arguments(arguments)
			.run()
			.expect(exitCode);
	}

}
