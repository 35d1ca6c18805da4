package dev.kvserver.spring.boot.server.properties;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.FileSystemUtils;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Each test follows the advice of a refused start, and then loses the data. */
@Tag("integration")
class BackupSecretTests {

	private static final String SECRET = "kv.encryption.secret=" + "0123456789abcdef".repeat(2);

	private final Path data;

	private final Path file;

	private final ApplicationContextRunner withoutBackups;

	private final ApplicationContextRunner withBackups;

	BackupSecretTests(@TempDir Path directory) throws IOException {
		this.data = directory.resolve("data");
		this.file = this.data.resolve("encryption-secret");
		this.withoutBackups = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientAutoConfiguration.class))
			.withPropertyValues("kv.server.store.data-dir=" + this.data, "kv.client.request-timeout=1m",
					"kv.server.mode=standalone");
		this.withBackups = this.withoutBackups.withPropertyValues("kv.backup.interval=40ms",
				"kv.backup.restore=if-empty", "kv.backup.location=file:"
						+ Files.createDirectories(directory.resolve("backups/timelines")).getParent());
	}

	@ParameterizedTest
	@ValueSource(strings = { "rocksdb", "memory" })
	void firstStartDemandsASecret(String type) throws IOException {
		ApplicationContextRunner first = type.equals("memory")
				? this.withBackups.withPropertyValues("kv.server.store.data-dir=") : this.withBackups;
		assertRefused(first.withBean(Cards.class), "openssl rand -base64 32', and set it as 'kv.encryption.secret'");
		assertThat(this.file).doesNotExist();
		save(first.withPropertyValues(SECRET));
		assertSurvivesALostDisk(first.withPropertyValues(SECRET));
	}

	@Test
	void firstUseAfterTheStartIsRefusedAndStoresNothing() {
		this.withBackups.run((context) -> {
			long revision = context.getBean(KvServer.class).status().revision();
			assertThatThrownBy(() -> new Cards(context.getBean(KvClient.class)).numbers.put("ada", "4111"))
				.hasMessageContaining("'kv.backup.location' is set, but 'kv.encryption.secret' is not");
			assertThat(context.getBean(KvServer.class).status().revision()).isEqualTo(revision);
			assertThat(this.file).doesNotExist();
		});
	}

	@Test
	void turningBackupsOnDemandsTheGeneratedSecretBeforeItsFirstUse() throws IOException {
		save(this.withoutBackups);
		assertRefused(this.withBackups, "Set 'kv.encryption.secret' to the content of " + this.file);
		assertSurvivesALostDisk(
				this.withBackups.withPropertyValues("kv.encryption.secret=" + Files.readString(this.file)));
	}

	@Test
	void newSecretDemandsTheGeneratedOneAsAPreviousSecret() throws IOException {
		save(this.withoutBackups);
		assertRefused(this.withBackups.withPropertyValues(SECRET), this.file.toString(),
				"Add the content of that file to 'kv.encryption.previous-secrets'");
		assertSurvivesALostDisk(this.withBackups.withPropertyValues(SECRET,
				"kv.encryption.previous-secrets=" + Files.readString(this.file)));
	}

	private static void assertRefused(ApplicationContextRunner application, String... advice) {
		application.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContainingAll(advice));
	}

	private static void save(ApplicationContextRunner application) {
		application.withBean(Cards.class).run((context) -> {
			context.getBean(Cards.class).numbers.put("ada", "4111");
			KvServer server = context.getBean(KvServer.class);
			if (server.backupStatus() != null) {
				awaitBackup(server);
			}
		});
	}

	private void assertSurvivesALostDisk(ApplicationContextRunner application) throws IOException {
		application.run((context) -> awaitBackup(context.getBean(KvServer.class)));
		FileSystemUtils.deleteRecursively(this.data);
		application.withBean(Cards.class)
			.run((context) -> assertThat(context.getBean(Cards.class).numbers.get("ada")).isEqualTo("4111"));
	}

	private static void awaitBackup(KvServer server) {
		await("the backup")
			.until(() -> requireNonNull(server.backupStatus()).archivedRevision() == server.status().revision());
	}

	static class Cards {

		private final KvValues<String> numbers;

		Cards(KvClient client) {
			this.numbers = KvValues.of(client, "cards/", KvCodec.text()).encrypted();
		}

	}

}
