package dev.kvserver.memoryonly;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** A data directory without RocksDB fails the start, and nothing is created. */
@ExtendWith(OutputCaptureExtension.class)
class MissingRocksDbTests {

	@TempDir
	private Path directory;

	@ParameterizedTest
	@ValueSource(strings = { "kv.server.store.type=auto", "kv.server.store.type=rocksdb",
			"kv.server.store.wal-dir=${directory}/log", "kv.server.tls.auto=true", "spring.config.import=kv:",
			"spring.main.lazy-initialization=true" })
	void dataDirectoryFailsTheStart(String property, CapturedOutput output) {
		assertThatItAsksForTheStarter(withDataDirectory().properties(property), output);
	}

	@Test
	void dataDirectoryOfABeanFailsTheStart(CapturedOutput output) {
		StoreOptions store = StoreOptions.builder().dataDirectory(this.directory.resolve("data")).build();
		assertThatItAsksForTheStarter(application().initializers(
				(context) -> ((GenericApplicationContext) context).registerBean(StoreOptions.class, () -> store)),
				output);
	}

	/** With an import, the server is opened before the application context exists. */
	@ParameterizedTest
	@ValueSource(strings = { "", "kv:", "optional:kv:" })
	void snapshotIsNotRestored(String imports, @TempDir Path snapshots, CapturedOutput output) throws IOException {
		Path snapshot = Files.createFile(snapshots.resolve("snapshot.db"));
		assertThatItAsksForTheStarter(withDataDirectory().properties("spring.config.import=" + imports,
				"kv.server.store.restore-from=" + snapshot), output);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "kv:" })
	void backupLocationIsNotTouched(String imports, @TempDir Path backups, CapturedOutput output) {
		assertThatItAsksForTheStarter(withDataDirectory().properties("spring.config.import=" + imports,
				"kv.backup.location=" + backups.toUri(), "kv.backup.restore=if-empty", "kv.server.store.name=shop"),
				output);
		assertThat(backups).isEmptyDirectory();
	}

	@Test
	void storeInMemoryIsTheAlternativeThatTheMessageNames() {
		try (ConfigurableApplicationContext context = withDataDirectory().run("--kv.server.store.type=memory")) {
			assertThat(context.getBean(KvServer.class).port()).isPositive();
		}
		assertThat(this.directory).isEmptyDirectory();
	}

	private void assertThatItAsksForTheStarter(SpringApplicationBuilder application, CapturedOutput output) {
		assertThatException().isThrownBy(() -> application.run().close());
		String version = Build.CURRENT.version();
		assertThat(output).contains("APPLICATION FAILED TO START", "a data directory needs RocksDB")
			.containsIgnoringWhitespaces("""
					<dependency>
						<groupId>dev.kvserver</groupId>
						<artifactId>kv-spring-boot-starter-rocksdb</artifactId>
						<version>%s</version>
					</dependency>""".formatted(version))
			.contains("implementation 'dev.kvserver:kv-spring-boot-starter-rocksdb:" + version + "'")
			.contains("'kv.server.store.data-dir'", "'kv.server.store.type=memory'")
			.doesNotContain("\tat ");
		assertThat(this.directory).isEmptyDirectory();
	}

	private SpringApplicationBuilder withDataDirectory() {
		return application().properties("directory=" + this.directory, "kv.server.store.data-dir=${directory}/data");
	}

	private static SpringApplicationBuilder application() {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("spring.application.name=shop", "kv.server.listen.addresses=127.0.0.1:0");
	}

	@EnableAutoConfiguration
	static class Application {

	}

}
