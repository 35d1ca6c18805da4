package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** A server that compacts by itself, as it does in an application. */
@Timeout(300)
class FullHistoryTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final int QUOTA_BYTES = 1_000_000;

	private static final ByteString TENTH = ByteString.copyFrom(new byte[QUOTA_BYTES / 10]);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	@Tag("integration")
	void historyDoesNotFillTheQuota(boolean durable) {
		try (KvServer server = KvServer.open((durable ? durable() : inMemory()).build())) {
			for (int i = 0; i < 40; i++) {
				server.store().put("key", TENTH, TIMEOUT);
			}
			await("a smaller database").until(() -> server.status().space().size() < QUOTA_BYTES);
			assertThat(server.status().alarms()).isEmpty();
			assertThat(server.store().get("key", TIMEOUT)).isEqualTo(TENTH);
		}
	}

	@Test
	void storeThatHistoryHasFilledRecoversAtTheStart() {
		try (KvServer server = KvServer
			.open(durable().compactionPolicy(new CompactionPolicy.None()).earlyCompaction(false).build())) {
			fill(server, false);
		}
		try (KvServer server = KvServer.open(durable().build())) {
			await("no alarm").until(() -> !ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE));
			await("a smaller database").until(() -> server.status().space().size() < QUOTA_BYTES);
			server.store().put("key", TENTH, TIMEOUT);
		}
	}

	@Test
	void currentDataFillsTheQuotaUntilKeysAreDeleted() {
		try (KvServer server = KvServer.open(inMemory().build())) {
			server.store().put("half", TENTH.substring(QUOTA_BYTES / 20), TIMEOUT);
			fill(server, true);
			ServerInternals.of(server).controls().settle(TIMEOUT);
			assertThat(ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE)).isTrue();
			assertThat(server.status().compactRevision()).isNotPositive();

			server.store().delete("key0", TIMEOUT);
			await("no alarm").until(() -> !ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE));
			server.store().put("key0", TENTH, TIMEOUT);
		}
	}

	@Test
	void alarmOfAClientStays() {
		try (KvServer server = KvServer.open(inMemory().build())) {
			ServerInternals.of(server).controls().alarm(AlarmType.NOSPACE, true, TIMEOUT);
			ServerInternals.of(server).controls().settle(TIMEOUT);
			assertThat(ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE)).isTrue();
		}
	}

	@Test
	void retentionContinuesAfterRestarts() throws IOException {
		assertThat(restartAt(0)).isNotPositive();
		assertThat(restartAt(40)).isNotPositive();
		assertThat(restartAt(80)).isEqualTo(2);
		assertThat(restartAt(120)).isEqualTo(3);
		Files.write(this.directory.resolve("revision-times"), new byte[20]);
		assertThat(restartAt(160)).isEqualTo(3);
		assertThat(restartAt(220)).isEqualTo(6);
	}

	@Test
	void retentionBeginsAgainWithoutEarlyCompactions() {
		for (int minute : new int[] { 0, 80, 160 }) {
			assertThat(restartAt(minute, false)).isNotPositive();
		}
	}

	private long restartAt(int minute) {
		return restartAt(minute, true);
	}

	/** Starts a server that writes one revision, and returns its compact revision. */
	private long restartAt(int minute, boolean early) {
		try (KvServer server = KvServer.open(durable().earlyCompaction(early)
			.clock(new StoppedClock(Instant.EPOCH.plusSeconds(60L * minute)))
			.build())) {
			server.store().put("key", ByteString.EMPTY, TIMEOUT);
			ServerInternals.of(server).controls().settle(TIMEOUT);
			return server.status().compactRevision();
		}
	}

	private static void fill(KvServer server, boolean newKeys) {
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> {
			for (int i = 0; i < 20; i++) {
				server.store().put(newKeys ? "key" + i : "key", TENTH, TIMEOUT);
			}
		}).satisfies((ex) -> assertThat(ex.error()).isEqualTo(EtcdError.NO_SPACE));
		await("an alarm").until(() -> ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE));
	}

	private KvServerOptions.Builder durable() {
		return inMemory().dataDirectory(this.directory);
	}

	private static KvServerOptions.Builder inMemory() {
		return KvServerOptions.builder()
			.clock(new ManualClock(0))
			.port(Loopback.PORT)
			.store(StoreOptions.builder().quotaBytes(QUOTA_BYTES).build())
			.compactionPolicy(new CompactionPolicy.Periodic(Duration.ofHours(1)))
			.earlyCompaction(true);
	}

	private record StoppedClock(Instant now) implements Clock {

		@Override
		public long nanoTime() {
			return 0;
		}

	}

}
