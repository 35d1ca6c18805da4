package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

import com.google.protobuf.ByteString;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Restores the data of an etcd that was killed, with its last writes only in its log. */
class KilledEtcdTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final int TAIL_BYTES = 32;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@SuppressWarnings("NullAway.Init")
	private Path database;

	/** The last entry that the database contains. */
	private long index;

	private final EtcdLogWriter log = new EtcdLogWriter();

	@BeforeEach
	void writeDatabase() throws IOException {
		Path snapshot = this.directory.resolve("snapshot.db");
		try (KvServer server = open("first", null)) {
			server.store().put("a", ByteString.copyFromUtf8("1"), TIMEOUT);
			this.index = server.status().committedIndex();
			server.saveSnapshot(snapshot);
		}
		byte[] file = Files.readAllBytes(snapshot);
		this.database = Files.write(Files.createDirectories(this.directory.resolve("member/snap")).resolve("db"),
				Arrays.copyOf(file, file.length - TAIL_BYTES));
	}

	private KvServer open(String data, @Nullable Path restoreFrom) {
		PortOptions port = Loopback.PORT;
		return KvServer.open(KvServerOptions.builder()
			.port(port)
			.dataDirectory(this.directory.resolve(data))
			.restore((restoreFrom != null) ? RestoreOptions.of(restoreFrom) : null)
			.build());
	}

	private Path write(int number, long firstIndex, byte[] content) throws IOException {
		Path wal = Files.createDirectories(this.directory.resolve("member/wal"));
		return Files.write(wal.resolve("%016x-%016x.wal".formatted(number, firstIndex)), content);
	}

	@Test
	void writesOfTheLogFollowThoseOfTheDatabase() throws IOException {
		this.log.put(this.index, "a", "applied before");
		this.log.put(this.index + 1, "b", "2");
		this.log.put(this.index + 2, "b", "never committed");
		write(0, 0, this.log.finish());
		this.log.put(this.index + 2, "c", "3");
		write(1, this.index + 3, this.log.finish());
		for (int start = 0; start < 2; start++) {
			try (KvServer server = open("data", (start == 0) ? this.database : null)) {
				assertThat(server.store().get("a", TIMEOUT)).isEqualTo(ByteString.copyFromUtf8("1"));
				assertThat(server.store().get("b", TIMEOUT)).isEqualTo(ByteString.copyFromUtf8("2"));
				assertThat(server.store().get("c", TIMEOUT)).isEqualTo(ByteString.copyFromUtf8("3"));
				assertThat(server.status().revision()).isEqualTo(4);
				UnknownFieldsInFilesTests.assertNoneInLog(this.directory.resolve("data"));
				assertThat(server.status().members()).hasSize(1);
			}
		}
	}

	@Test
	void onlyTheEndOfTheLogMayBeIncomplete() throws IOException {
		this.log.put(this.index + 1, "b", "2");
		this.log.put(this.index + 2, "c", "x".repeat(2_000));
		byte[] whole = this.log.finish();
		byte[] torn = whole.clone();
		Arrays.fill(torn, 1_024, torn.length, (byte) 0);
		write(0, 0, torn);
		try (KvServer server = open("torn", this.database)) {
			assertThat(server.status().revision()).isEqualTo(3);
		}
		whole[200] ^= 1;
		Path file = write(0, 0, whole);
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> open("data", this.database))
			.withMessageContaining(file.toString())
			.withMessageContaining("is damaged at offset");
		assertThat(this.directory.resolve("data")).doesNotExist();
	}

	@Test
	void aLogThatBeginsTooLateIsRefused() throws IOException {
		this.log.put(this.index + 2, "b", "2");
		write(0, 0, this.log.finish());
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> open("data", this.database))
			.withMessageContaining("has no entry " + (this.index + 1));
	}

}
