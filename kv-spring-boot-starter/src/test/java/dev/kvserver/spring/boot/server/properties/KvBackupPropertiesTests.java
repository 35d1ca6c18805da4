package dev.kvserver.spring.boot.server.properties;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.backup.s3.S3Location;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvBackupStatus;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientEndpointAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvClientMetricsAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerEndpointAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.actuator.KvServerMetricsAutoConfiguration;
import dev.kvserver.spring.boot.server.internal.actuator.KvServerEndpoint;
import dev.kvserver.spring.boot.server.internal.options.BackupOptionsMapper;
import dev.kvserver.spring.config.autoconfigure.KvConfigAutoConfiguration;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

@ExtendWith(OutputCaptureExtension.class)
class KvBackupPropertiesTests {

	private static final String KEY = "k".repeat(43) + "=";

	private static final String IMPORT = "spring.config.import=kv:";

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class));

	private final Path directory;

	private final Path backups;

	KvBackupPropertiesTests(@TempDir Path directory) throws IOException {
		this.directory = directory;
		this.backups = directory.resolve("backups");
		Files.createDirectories(this.backups.resolve("timelines"));
	}

	@Test
	void defaultsAreThoseOfTheOptions() {
		assertThat(options().store().backup()).isNull();
		assertThat(options("kv.backup.location=s3://bucket").store().backup())
			.isEqualTo(BackupOptions.builder(BackupLocation.of("s3://bucket")).build());
	}

	@Test
	void eachPropertySetsItsOption() {
		KvServerOptions options = options("kv.backup.location=s3://bucket/a", "kv.backup.interval=1s",
				"kv.backup.snapshot-interval=2m", "kv.backup.verify-interval=3h", "kv.backup.retention=4d",
				"kv.backup.encryption-keys=none," + KEY, "kv.backup.restore=if-empty", "kv.backup.s3.access-key=id",
				"kv.backup.s3.secret-key=hidden");
		BackupLocation location = ((S3Location) BackupLocation.of("s3://bucket/a")).withCredentials("id", "hidden");
		assertThat(options.store().backup()).isEqualTo(BackupOptions.builder(location)
			.interval(Duration.ofSeconds(1))
			.snapshotInterval(Duration.ofMinutes(2))
			.verifyInterval(Duration.ofHours(3))
			.retention(Duration.ofDays(4))
			.keys(BackupKeys.of(List.of("none", KEY)))
			.restore(BackupOptions.Restore.IF_EMPTY)
			.build());
		assertThat(options.toString()).doesNotContain(KEY, "hidden");
	}

	@Test
	void byteOrderMarkIsNotPartOfTheCredentials() {
		BackupLocation location = ((S3Location) BackupLocation.of("s3://bucket")).withCredentials("id", "hidden");
		assertThat(options("kv.backup.location=s3://bucket", "kv.backup.s3.access-key=\uFEFFid",
				"kv.backup.s3.secret-key=\uFEFFhidden")
			.store()
			.backup()).isEqualTo(BackupOptions.builder(location).build());
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			location=/backups                           | location        | file:/directory
			location=file:~/backups                     | location        | only a shell expands
			location=s3://id:hidden@bucket              | location        | without credentials
			location=                                   | restore         | Set 'kv.backup.location'
			interval=0                                  | interval        | from 10 ms
			encryption-keys=hidden                      | encryption-keys | openssl rand
			location=s3://bucket s3.secret-key=hidden   | s3.access-key   | Set both
			""")
	void mistakeIsExplainedWithoutSecrets(String properties, String name, String remedy, CapturedOutput output) {
		assertThatException().isThrownBy(() -> start(properties.replaceAll("\\S+", "kv.backup.$0").split(" ", -1)));
		assertThat(output).contains("FAILED TO START", "kv.backup." + name, remedy).doesNotContain("hidden");
	}

	@Test
	void restoreOfAClusterNeedsTheAutopilot(CapturedOutput output) {
		assertThatException().isThrownBy(() -> start(dataDirectory(), "kv.cluster.autopilot=false",
				"kv.cluster.members=default=http://127.0.0.1:1,b=http://127.0.0.1:2"));
		assertThat(output).contains("FAILED TO START", "kv.backup.restore", "'kv.cluster.autopilot'");
	}

	@Test
	void locationNeedsItsModule() {
		this.contextRunner.withClassLoader(new FilteredClassLoader(BackupOptions.class))
			.withPropertyValues(location())
			.run((context) -> assertThat(context).getFailure().hasMessageContaining("'dev.kvserver:kv-backup'"));
	}

	@Test
	void failedRestoreIsExplained(CapturedOutput output) {
		try (ConfigurableApplicationContext first = start("kv.backup.encryption-keys=" + KEY)) {
			archive(first, "a", "1");
		}
		assertThatException().isThrownBy(() -> start(IMPORT));
		assertThat(output).contains("FAILED TO START", "is encrypted with the key", "Check 'kv.backup.location'")
			.doesNotContain("restore-from", KEY);
	}

	/** Declared users make the context open the server of the import again. */
	@ParameterizedTest
	@CsvSource({ "memory, false", "memory, true", "rocksdb, true" })
	@Tag("integration")
	void configurationIsImportedFromTheRestoredBackup(String type, boolean reopened, CapturedOutput output) {
		try (ConfigurableApplicationContext first = start()) {
			archive(first, "config/application/color", "blue");
			assertThatException().isThrownBy(() -> start(IMPORT));
			assertThat(output).contains("FAILED TO START", "kv.backup.restore=read-only");
			try (ConfigurableApplicationContext copy = start(IMPORT, "kv.backup.restore=read-only")) {
				assertThat(copy.getEnvironment().getProperty("color")).isEqualTo("blue");
			}
		}
		String users = "kv.server.auth.enabled=true kv.server.auth.bcrypt-cost=4 "
				+ "kv.server.auth.users.root.password=a";
		try (ConfigurableApplicationContext second = application(IMPORT, dataDirectory(),
				"kv.server.store.type=" + type)
			.properties(reopened ? users.split(" ", -1) : new String[0])
			.run()) {
			assertThat(second.getEnvironment().getProperty("color")).isEqualTo("blue");
			archive(second, "config/application/color", "red");
			await("the change").until(() -> "red".equals(second.getEnvironment().getProperty("color")));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "never", "if-empty" })
	void profileCannotChangeTheBackupsAfterAnImport(String restore, CapturedOutput output) throws IOException {
		Files.writeString(this.directory.resolve("application.properties"), IMPORT);
		Files.writeString(this.directory.resolve("application-late.properties"), "kv.backup.encryption-keys=" + KEY);
		assertThatException().isThrownBy(() -> start(dataDirectory(), "kv.backup.restore=" + restore,
				"spring.profiles.active=late", "spring.config.location=" + this.directory.toUri()));
		assertThat(output).contains("FAILED TO START", "Set 'kv.backup.*' beside");
		assertThat(this.backups.toFile().list()).containsExactly("timelines");
		assertThat(this.backups.resolve("timelines")).isEmptyDirectory();
	}

	@Test
	void storeCannotConfigureItsBackups() {
		try (ConfigurableApplicationContext context = start(IMPORT, "kv.config.allow=color,kv.backup")) {
			archive(context, "config/application/kv.backup.retention", "1s");
			archive(context, "config/application/color", "red");
			await().until(() -> context.getEnvironment().containsProperty("color"));
			assertThat(context.getEnvironment().getProperty("kv.backup.retention")).isNull();
		}
	}

	@Test
	@Tag("integration")
	void failingLocationIsReportedAndLeavesTheServerHealthy() throws IOException {
		Path obstacle = Files.createFile(this.directory.resolve("obstacle"));
		ApplicationContextRunner withData = this.contextRunner
			.withPropertyValues("kv.server.store.data-dir=" + this.directory.resolve("data"));
		withData.run(
				(context) -> context.getBean(KvServer.class).store().put("a", ByteString.EMPTY, Duration.ofMinutes(1)));
		withData
			.withConfiguration(AutoConfigurations.of(KvServerEndpointAutoConfiguration.class,
					KvClientEndpointAutoConfiguration.class, KvServerMetricsAutoConfiguration.class,
					KvClientMetricsAutoConfiguration.class, MetricsAutoConfiguration.class))
			.withBean(SimpleMeterRegistry.class)
			.withPropertyValues("kv.backup.location=file:" + obstacle, "kv.backup.interval=40ms",
					"management.endpoints.web.exposure.include=kv")
			.run((context) -> {
				MeterRegistry meters = context.getBean(MeterRegistry.class);
				KvServerEndpoint endpoint = context.getBean(KvServerEndpoint.class);
				await().until(() -> meters.get("kv.backup.failures").functionCounter().count() > 1);
				assertThat(requireNonNull(endpoint.kv().backup()).problems()).singleElement()
					.asString()
					.contains("Changes are not archived");
				assertThat(endpoint.kv().status().up()).isTrue();
				assertThat(gauge(meters, "problems")).isOne();
				assertThat(gauge(meters, "unarchived")).isPositive();
				assertThat(gauge(meters, "verified.age")).isGreaterThan(1e9);

				Files.delete(obstacle);
				Files.createDirectories(obstacle.resolve("timelines"));
				await().until(() -> gauge(meters, "verified.age") < 1e9 && gauge(meters, "snapshot.age") < 1e9
						&& gauge(meters, "unarchived") == 0 && gauge(meters, "problems") == 0);
			});
	}

	private static double gauge(MeterRegistry meters, String name) {
		return meters.get("kv.backup." + name).gauge().value();
	}

	private static KvServerOptions options(String... properties) {
		StandardEnvironment environment = new StandardEnvironment();
		TestPropertyValues.of(properties).applyTo(environment);
		return BackupOptionsMapper.addTo(KvServerOptions.builder().build(),
				KvBindHandler.bindOrCreate(Binder.get(environment), "kv.backup", KvBackupProperties.class), null);
	}

	private static void archive(ConfigurableApplicationContext context, String key, String value) {
		KvServer server = context.getBean(KvServer.class);
		server.store().put(key, ByteString.copyFromUtf8(value), Duration.ofSeconds(30));
		await("the backup").until(() -> {
			KvBackupStatus status = requireNonNull(server.backupStatus());
			return status.archivedRevision() == server.status().revision();
		});
	}

	private ConfigurableApplicationContext start(String... properties) {
		return application(properties).run();
	}

	private SpringApplicationBuilder application(String... properties) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties(location(), "kv.backup.interval=40ms", "kv.backup.restore=if-empty", "kv.config.settle-time=0",
					"kv.config.allow=color", "spring.main.banner-mode=off")
			.properties(properties);
	}

	private String location() {
		return "kv.backup.location=file:" + this.backups;
	}

	private String dataDirectory() {
		return "kv.server.store.data-dir=" + this.directory.resolve("data");
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ KvPropertiesAutoConfiguration.class, KvServerAutoConfiguration.class,
			KvClientAutoConfiguration.class, KvConfigAutoConfiguration.class })
	static class Application {

	}

}
