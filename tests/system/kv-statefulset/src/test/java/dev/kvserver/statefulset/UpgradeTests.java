package dev.kvserver.statefulset;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.internal.format.Build;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests this build with the one whose directory is in the property {@code kv.previous}.
 */
@Tag("upgrade")
class UpgradeTests {

	/** The jars of the previous build, with its versions of all libraries. */
	private final String jars;

	private final Build previous;

	UpgradeTests() throws IOException, ReflectiveOperationException {
		String directory = requireNonNull(System.getProperty("kv.previous"), "Set -Dkv.previous=$(.ci/build-previous)");
		String all = Files.readString(Path.of(directory, "tests/system/kv-statefulset/target/classpath")).strip();
		// With that starter, the pods would need a database.
		this.jars = Stream.of(all.split(File.pathSeparator, -1))
			.filter((jar) -> !jar.contains("kv-spring-boot-starter-jdbc"))
			.collect(Collectors.joining(File.pathSeparator));
		URL api = Path.of(directory, "modules/kv-api/target/classes").toUri().toURL();
		try (URLClassLoader loader = new URLClassLoader(new URL[] { api }, null)) {
			Object build = loader.loadClass(Build.class.getName()).getField("CURRENT").get(null);
			this.previous = new Build((String) get(build, "version"), (int) get(build, "minLevel"),
					(int) get(build, "defaultLevel"), (int) get(build, "maxLevel"));
		}
	}

	private static Object get(Object build, String component) throws ReflectiveOperationException {
		return build.getClass().getMethod(component).invoke(build);
	}

	@Test
	void eachBuildSupportsTheLevelThatTheOtherActivates() {
		assertThat(Build.CURRENT.defaultLevel()).as("the level after an upgrade, for a rollback to %s", this.previous)
			.isBetween(this.previous.minLevel(), this.previous.maxLevel());
		assertThat(this.previous.defaultLevel()).as("the level before an upgrade to %s", Build.CURRENT)
			.isBetween(Build.CURRENT.minLevel(), Build.CURRENT.maxLevel());
	}

	@Test
	void aClusterIsUpgradedAndRolledBackWithoutAFailedRequest() throws IOException {
		assertThat(this.previous.version()).isNotEqualTo(Build.CURRENT.version());
		Path target = Path.of("target").toAbsolutePath();
		String classPath = target.resolve("test-classes") + File.pathSeparator + this.jars;
		new Simulation(target.resolve("simulation-upgrade")).run("upgrade",
				List.of("upgrade", this.previous.version(), classPath));
	}

}
