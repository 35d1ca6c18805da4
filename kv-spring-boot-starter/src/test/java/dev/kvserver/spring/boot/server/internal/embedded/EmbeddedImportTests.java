package dev.kvserver.spring.boot.server.internal.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.server.KvServerFactory;
import dev.kvserver.spring.boot.server.KvServerOptionsCustomizer;
import dev.kvserver.spring.boot.server.autoconfigure.RemoteServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.util.StringUtils;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Imports of configuration from the embedded server. */
@ExtendWith(OutputCaptureExtension.class)
class EmbeddedImportTests {

	private static final String IMPORT = "spring.config.import=kv:";

	private static final String OPTIONAL = "spring.config.import=optional:kv:";

	private static void assertThatItDoesNotStart(String... properties) {
		assertThatException().isThrownBy(() -> ImportingApplication.run(properties).close());
	}

	@Test
	void importFromAnInMemoryServerFailsTheStart(CapturedOutput output) {
		assertThatItDoesNotStart(IMPORT);
		assertThat(output).contains("APPLICATION FAILED TO START")
			.contains("keeps its data in memory, so there is nothing to import")
			.contains("Set 'kv.server.store.data-dir'")
			.doesNotContain("\tat ");
	}

	@Test
	void optionalImportFollowsAnInMemoryServer(CapturedOutput output) throws InterruptedException {
		try (ConfigurableApplicationContext context = ImportingApplication.run(OPTIONAL)) {
			context.getBean(KvClient.class).put("config/orders/a", "1");
			assertThat(context.getBean(ImportingApplication.class).nextChange()).containsExactly("a");
			assertThat(context.getEnvironment().getProperty("a")).isEqualTo("1");
		}
		assertThat(output).doesNotContain("No configuration is imported");
	}

	@Test
	void serverWithADirectoryIsOpenedOnceAndUsedByTheApplication(@TempDir Path directory) throws InterruptedException {
		String[] properties = { IMPORT, "kv.server.store.data-dir=" + directory };
		try (ConfigurableApplicationContext first = ImportingApplication.run(properties)) {
			first.getBean(KvClient.class).put("config/orders/a", "1");
		}
		try (ConfigurableApplicationContext second = ImportingApplication.run(properties)) {
			assertThat(second.getEnvironment().getProperty("a")).isEqualTo("1");
			assertThat(second.getBean(KvStore.class)).isSameAs(second.getBean(DefaultBootstrapServer.class).store());
			second.getBean(KvClient.class).put("config/orders/a", "2");
			assertThat(second.getBean(ImportingApplication.class).nextChange()).containsExactly("a");
		}
	}

	@Test
	void serverIsReopenedIfACustomizerChangesItsOptions(@TempDir Path directory) throws InterruptedException {
		String[] properties = { IMPORT, "kv.server.store.data-dir=" + directory,
				"spring.main.sources=" + Customized.class.getName() };
		try (ConfigurableApplicationContext context = ImportingApplication.run(properties)) {
			assertThat(context.getBean(KvServerOptions.class).name()).isEqualTo("customized");
			context.getBean(KvClient.class).put("config/orders/a", "2");
			assertThat(context.getBean(ImportingApplication.class).nextChange()).containsExactly("a");
		}
	}

	@Test
	void nameOfASingleServerMayComeFromAProfile(@TempDir Path directory, CapturedOutput output) throws IOException {
		Files.writeString(directory.resolve("application.properties"), IMPORT + "\nkv.server.name=${region}-1");
		Files.writeString(directory.resolve("application-prod.properties"), "region=eu");
		String[] properties = { "spring.config.additional-location=" + directory.toUri(), "spring.profiles.active=prod",
				"kv.server.store.data-dir=" + directory.resolve("data") };
		try (ConfigurableApplicationContext first = ImportingApplication.run(properties)) {
			first.getBean(KvClient.class).put("config/orders/a", "1");
		}
		try (ConfigurableApplicationContext second = ImportingApplication.run(properties)) {
			assertThat(second.getBean(KvServer.class).options().name()).isEqualTo("eu-1");
			assertThat(second.getEnvironment().getProperty("a")).isEqualTo("1");
		}
		assertThatItDoesNotStart(
				StringUtils.addStringToArray(properties, "kv.cluster.members=eu-1=http://localhost:2380"));
		assertThat(output).contains("'kv.server.name' has a placeholder").contains("profiles come too late");
	}

	@Test
	void randomDirectoryIsRefused(@TempDir Path directory, CapturedOutput output) {
		assertThatItDoesNotStart(IMPORT, "kv.server.store.data-dir=" + directory + "/${random.uuid}");
		assertThat(output).contains("'kv.server.store.data-dir' has a random part").doesNotContain("profiles come");
		assertThat(directory).isEmptyDirectory();
	}

	@Test
	void storeBeanMustHaveTheDirectoryOfTheImport(@TempDir Path directory, CapturedOutput output) {
		String source = "spring.main.sources=" + OwnStore.class.getName();
		Path own = directory.resolve("own");
		assertThatItDoesNotStart(IMPORT, source, "own=" + own, "kv.server.store.data-dir=" + directory.resolve("data"));
		assertThat(output).contains("Set 'kv.server.store.data-dir' to the final directory");
		assertThat(own).doesNotExist();
		ImportingApplication.run(IMPORT, source, "own=" + own, "kv.server.store.data-dir=" + own).close();
	}

	@Test
	void storeBeanMaySpellTheDirectoryOfTheImportDifferently(@TempDir(factory = InTarget.class) Path directory) {
		Path relative = Path.of("").toAbsolutePath().relativize(directory);
		try (ConfigurableApplicationContext context = ImportingApplication.run(IMPORT,
				"spring.main.sources=" + OwnStore.class.getName(), "own=" + directory,
				"kv.server.store.data-dir=./" + relative)) {
			assertThat(context.getBean(KvServer.class).options().store().dataDirectory()).isEqualTo(directory);
		}
	}

	@ParameterizedTest
	@ValueSource(classes = { Object.class, Customized.class, OwnFactory.class })
	@Tag("integration")
	void snapshotIsRestoredOnceAndImported(Class<?> source, @TempDir Path directory) throws IOException {
		try (ConfigurableApplicationContext context = ImportingApplication.run(IMPORT,
				"kv.server.store.data-dir=" + directory.resolve("data"),
				"kv.server.store.restore-from=" + snapshot(directory), "spring.main.sources=" + source.getName())) {
			assertThat(context.getEnvironment().getProperty("a")).isEqualTo("1");
			assertThat(context.getBean(KvClient.class).get("config/orders/a")).isNotNull();
		}
	}

	@Test
	void snapshotOfAProfileIsRestoredAfterTheImport(@TempDir Path directory) throws IOException {
		Files.writeString(directory.resolve("application.properties"), IMPORT);
		Files.writeString(directory.resolve("application-prod.properties"), "kv.server.store.restore-from=${snapshot}");
		try (ConfigurableApplicationContext context = ImportingApplication.run(
				"spring.config.location=file:" + directory + "/", "spring.profiles.active=prod",
				"snapshot=" + snapshot(directory), "kv.server.store.data-dir=" + directory.resolve("data"))) {
			await().until(() -> "1".equals(context.getEnvironment().getProperty("a")));
		}
	}

	private static Path snapshot(Path directory) throws IOException {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
			server.store().put("config/orders/a", ByteString.copyFromUtf8("1"), Duration.ofSeconds(30));
			server.saveSnapshot(directory.resolve("backup.db"));
			return directory.resolve("backup.db");
		}
	}

	/** Spring Boot reads the file of a profile after the import. */
	@ParameterizedTest
	@ValueSource(strings = { "", "kv.server.auth.enabled=false",
			"kv.server.auth.enabled=true\nkv.server.auth.users.root.password=change-me",
			"kv.server.auth.enabled=true\nkv.server.auth.users.root.password=${secret}" })
	@Tag("integration")
	void importLeavesTheUsersOfAProfileAlone(String withoutProfile, @TempDir Path directory) throws IOException {
		Files.writeString(directory.resolve("application.properties"), IMPORT + "\n" + withoutProfile);
		Files.writeString(directory.resolve("application-prod.properties"), """
				secret=hunter2
				kv.server.auth.enabled=true
				kv.server.auth.users.root.password=${secret}
				""");
		String[] properties = { "spring.config.location=file:" + directory + "/", "spring.profiles.active=prod",
				"kv.server.store.data-dir=" + directory.resolve("data"), "kv.server.auth.bcrypt-cost=4" };

		double revision = authRevision(properties);

		assertThat(revision).isGreaterThan(1);
		assertThat(authRevision(properties)).isEqualTo(revision);
	}

	private static double authRevision(String... properties) {
		try (ConfigurableApplicationContext context = ImportingApplication.run(properties)) {
			MetricFamily metric = ServerInternals.of(context.getBean(KvServer.class))
				.metric("etcd_debugging_auth_revision");
			return requireNonNull(metric).samples().get(0).value();
		}
	}

	@Test
	void failedStartReleasesTheDirectory(@TempDir Path directory) {
		String data = "kv.server.store.data-dir=" + directory;
		assertThatItDoesNotStart("spring.config.import=file:" + directory + "/missing.properties,kv:", data);
		assertThatItDoesNotStart(IMPORT, data, "spring.main.sources=java.util.missing");
		ImportingApplication.run(IMPORT, data).close();
	}

	/** It would belong to a single server, also after the property was corrected. */
	@Test
	void unknownPropertyFailsTheStartBeforeTheDirectoryIsUsed(@TempDir Path directory, CapturedOutput output) {
		assertThatItDoesNotStart(IMPORT, "kv.server.store.data-dir=" + directory,
				"kv.server.cluster.members=a=http://a:2380");
		assertThat(output).contains("APPLICATION FAILED TO START", "the nearest is 'kv.cluster.members'");
		assertThat(directory).isEmptyDirectory();
	}

	@Test
	void configurationIsImportedFromAnExistingServer() {
		try (RemoteServer other = new RemoteServer()) {
			other.server().store().put("config/orders/a", ByteString.copyFromUtf8("1"), Duration.ofSeconds(30));
			try (ConfigurableApplicationContext context = ImportingApplication.run(IMPORT, "kv.server.mode=external",
					"kv.client.endpoints=127.0.0.1:" + other.server().port())) {
				assertThat(context.getEnvironment().getProperty("a")).isEqualTo("1");
			}
		}
	}

	@Test
	@Tag("integration")
	void wayOutStartsTheOnlyServerSoThatTheKeyCanBeCorrected(@TempDir Path directory, CapturedOutput output) {
		String pool = "spring.main.sources=" + Pool.class.getName();
		String data = "kv.server.store.data-dir=" + directory;
		try (ConfigurableApplicationContext context = ImportingApplication.run(data)) {
			context.getBean(KvClient.class).put("config/orders/size", "abc");
		}
		assertThatException().isThrownBy(() -> ImportingApplication.run(IMPORT, data, pool).close());
		assertThat(output).containsSubsequence("APPLICATION FAILED TO START", "'size' in the key 'config/orders/size'",
				"Action", "--kv.config.enabled=false", "--name=value");
		ImportingApplication.run(IMPORT, data, pool, "size=3").close();
		try (ConfigurableApplicationContext context = ImportingApplication.run(IMPORT, data, pool,
				"kv.config.enabled=false")) {
			context.getBean(KvClient.class).put("config/orders/size", "2");
		}
		try (ConfigurableApplicationContext context = ImportingApplication.run(IMPORT, data, pool)) {
			assertThat(context.getBean(Pool.class).size).isEqualTo(2);
		}
	}

	/** Cannot be created unless the property is a number. */
	static class Pool {

		private final int size;

		Pool(@Value("${size:0}") int size) {
			this.size = size;
		}

	}

	/** Cannot use the server of the import, like the factory for the developer tools. */
	static class OwnFactory implements KvServerFactory {

		@Override
		public KvServer open(KvServerOptions options) {
			return KvServer.open(options);
		}

	}

	/** Chooses the directory in code. */
	static class OwnStore {

		@Bean
		StoreOptions store(@Value("${own}") String directory) {
			return StoreOptions.builder().dataDirectory(Path.of(directory)).build();
		}

	}

	/** Changes the options of the server. */
	static class Customized implements KvServerOptionsCustomizer {

		@Override
		public void customize(KvServerOptions.Builder options) {
			options.name("customized");
		}

	}

	/** On Windows, no relative path leads to a directory on another drive. */
	static class InTarget implements TempDirFactory {

		@Override
		public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
			return Files.createTempDirectory(Path.of("target").toAbsolutePath(), "junit");
		}

	}

}
