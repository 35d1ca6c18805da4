package dev.kvserver.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.KvException;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A single server without data returns from its backups. */
class IfEmptyTests extends BackupFixture {

	@BeforeEach
	void restoreIfEmpty() {
		this.options = this.options.withRestoresIfEmpty(true);
	}

	@ParameterizedTest
	@NullSource
	@ValueSource(strings = "data")
	void aServerSurvivesItsReplacements(@Nullable String name) throws IOException {
		StoreContent content = new StoreContent(Map.of(), Set.of(), Set.of());
		long revision = 0;
		for (int i = 1; i <= 3; i++) {
			try (KvServer server = startVerified(name)) {
				assertThat(StoreContent.of(server)).isEqualTo(content);
				long next = put(server, "key" + i, "value");
				assertThat(next).isGreaterThan(revision + 1);
				revision = next;
				grant(server, i);
				StoreContent.addUser(server, "user" + i);
				content = StoreContent.of(server);
			}
			if (name != null) {
				assertThat(this.directory.resolve(name).resolve("backup-work")).isEmptyDirectory();
				erase(name);
			}
		}
	}

	@Test
	void aServerWithDataKeepsIt() {
		KvServer server = startVerified("data");
		this.location.failAll();
		long revision = put(server, "not-archived", "1");
		server.close();
		assertThat(put(start("data"), "a", "1")).isEqualTo(revision + 1);
	}

	@Test
	void anUnreachableLocationIsWaitedFor() {
		try (KvServer server = startVerified(null)) {
			put(server, "a", "1");
		}
		this.location.failAll();
		CompletableFuture<KvServer> next = CompletableFuture.supplyAsync(() -> start("data"));
		this.location.awaitRounds(1);
		assertThat(next).isNotDone();
		this.location.recover();
		assertThat(get(next.join(), "a")).isEqualTo("1");
	}

	@Test
	void aMissingDirectoryIsNotAnEmptyOne() {
		BackupOptions missing = BackupOptions.of(BackupLocation.of("file:" + bucket())).withRestoresIfEmpty(true);
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> start(server("data", missing)))
			.withMessageContainingAll("kv.backup.restore", "does not exist");
		assertThat(bucket()).doesNotExist();
	}

	@Test
	void aDamagedBackupOrAMissingKeyFailsTheStart() throws IOException {
		this.options = this.options.withKeys(BackupKeys.of(List.of(KEY_A)));
		try (KvServer server = startVerified(null)) {
			archive(server, "a", "1");
		}
		assertThatExceptionOfType(RestoreException.class)
			.isThrownBy(() -> start(server("data", this.options.withKeys(BackupKeys.NONE))))
			.withMessageContaining("encrypted with the key " + this.options.keys());
		Path segment = file(objects().get(1));
		Path aside = Files.move(segment, newFile());
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> start("data"))
			.withMessageContaining("can be restored: revision 1");
		Files.move(aside, segment);
		assertThat(get(start("data"), "a")).isEqualTo("1");
	}

	@Test
	void aServerThatSeesItsSuccessorStops() {
		KvServer old = startVerified("old");
		archive(old, "a", "1");
		KvServer next = startVerified("next");
		await("the stop").until(() -> !old.health().reason().isEmpty());
		assertThat(old.health().reason()).contains("another server has restored the backup of this one");
		assertThatThrownBy(() -> put(old, "a", "2")).isInstanceOf(KvException.class);
		archive(next, "b", "1");
		assertThat(status(next).problems()).isEmpty();
		assertThat(restored(RestorePoint.LATEST).keys()).containsOnlyKeys("a", "b");
	}

	private KvServerOptions.Builder withToken(String token, boolean restoring) {
		ClusterOptions defaults = ClusterOptions.DEFAULTS;
		return server(null, this.options.withRestoresIfEmpty(restoring))
			.cluster(new ClusterOptions(defaults.peerUrls(), token, defaults.port(), null));
	}

	@Test
	void twoServersInOneLocationEachGetTheirOwnData() {
		List<KvServer> both = Stream.of("a", "b").map((token) -> start(withToken(token, false))).toList();
		for (int i = 0; i < 3; i++) {
			archive(both.get(0), "owner", "a");
			archive(both.get(1), "owner", "b");
		}
		both.get(0).close();
		assertThat(get(start(withToken("a", true)), "owner")).isEqualTo("a");
		archive(both.get(1), "owner", "b");
		assertThatThrownBy(() -> start(withToken("c", true))).hasMessageContaining("another 'kv.cluster.token'");
		assertThatThrownBy(() -> restored(RestorePoint.LATEST)).hasMessageContaining("with --timeline");
		assertThat(backups().verify(status(both.get(1)).timeline()).revision()).isEqualTo(5);
	}

	@Test
	void twoServersWithTheSameConfigurationAreReportedAndNotGuessedBetween() {
		this.options = this.options.withRestoresIfEmpty(false);
		KvServer first = startVerified(null);
		KvServer second = startVerified(null);
		archive(first, "owner", "first");
		archive(second, "owner", "second");
		awaitStatus(first, (status) -> status.problems().toString().contains("Another cluster"));
		assertThat(restored(RestorePoint.LATEST.in(status(first).timeline()))).isEqualTo(StoreContent.of(first));
		assertThat(restored(RestorePoint.LATEST.in(status(second).timeline()))).isEqualTo(StoreContent.of(second));
		assertThatThrownBy(() -> start(server(null, this.options.withRestoresIfEmpty(true))))
			.hasMessageContaining("Two clusters have written");
	}

}
