package dev.kvserver.statefulset;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.testing.Postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests this build with the one whose directory is in the property {@code kv.previous}.
 */
@Tag("upgrade")
class UpgradeTests {

	private static final Path TARGET = Path.of("target").toAbsolutePath();

	/** Our applications on the previous build, with its versions of all libraries. */
	private final String classPath;

	private final Build previous;

	UpgradeTests() throws IOException, ReflectiveOperationException {
		String directory = requireNonNull(System.getProperty("kv.previous"), "Set -Dkv.previous=$(.ci/build-previous)");
		String jars = Files.readString(Path.of(directory, "tests/system/kv-statefulset/target/classpath")).strip();
		this.classPath = TARGET.resolve("test-classes") + File.pathSeparator + jars;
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
		String withoutJdbc = ListenerInstances.withoutJdbc(this.classPath);
		new Simulation(TARGET.resolve("simulation-upgrade")).run("upgrade",
				List.of("upgrade", this.previous.version(), withoutJdbc));
	}

	@Test
	void instancesOnADatabaseAreUpgradedAndRolledBackWithoutAFailedRequest() throws IOException {
		try (Postgres postgres = Postgres.create("fsync=off")) {
			new DatabaseUpgrade(postgres).run(this.classPath, TARGET.resolve("database-upgrade"));
		}
	}

	@Test
	void leadersListenerMissesNoChangeInAnUpgrade() {
		try (Postgres postgres = Postgres.create("fsync=off"); ListenerInstances instances = new ListenerInstances()) {
			String[] database = ListenerInstances.onDatabase(postgres.url(postgres.createDatabase()));
			instances.launch("old", this.classPath, database);
			instances.awaitLead("old");
			instances.awaitReady();
			instances.write();
			instances.assertEachChangeWasHandledInOrder();
			instances.launch("new", ListenerInstances.THIS_BUILD, database);
			instances.awaitReady();
			instances.write();
			instances.kill("old");
			instances.write();
			instances.letAnAgentExpire();
			instances.assertEachChangeWasHandledInOrder();
		}
	}

	@Test
	void noTurnOfAJobRunsTwiceInAnUpgradeAndARollback() {
		try (JobsUpgrade upgrade = new JobsUpgrade()) {
			upgrade.run(this.classPath);
		}
	}

}
