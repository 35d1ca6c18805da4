package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.service.watch.CompactedWatchers;
import dev.kvserver.server.internal.support.loop.ManualClock;
import dev.kvserver.server.internal.support.metrics.LogLimit;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.server.tls.CapturedLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

/** A server that compacts by itself, as it does in an application. */
@Timeout(300)
class FullHistoryTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final int QUOTA_BYTES = 1_000_000;

	private static final ByteString TENTH = ByteString.copyFrom(new byte[QUOTA_BYTES / 10]);

	private static final int PUTS_PER_MEGABYTE = 4;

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

	@Test
	void restartsNeitherResetNorInflateTheSizeOfTheHistory() {
		KvServerOptions.Builder options = standard().dataDirectory(this.directory);
		int[] writtenMegabytes = { 8, 7, 0, 2, 0 };
		List<Long> compactRevisions = new ArrayList<>();
		for (int hour = 0; hour < writtenMegabytes.length; hour++) {
			options.clock(new StoppedClock(Instant.EPOCH.plus(Duration.ofHours(hour))));
			try (KvServer server = KvServer.open(options.build())) {
				settle(server);
				compactRevisions.add(Math.max(0, server.status().compactRevision()));
				overwrite(server, writtenMegabytes[hour]);
			}
		}
		assertThat(compactRevisions).containsExactly(0L, 0L, 0L, 0L, 1L + 17 * PUTS_PER_MEGABYTE);
	}

	/** With a large heap, there is no early compaction, and only the schedule helps. */
	@ParameterizedTest
	@CsvSource({ "1, 18", "20, 21" })
	void historyOfABusyStoreStaysLevel(int megabytesPerHour, int maxMegabytes) {
		ManualClock clock = new ManualClock(0);
		try (KvServer server = KvServer.open(standard().clock(clock).earlyCompaction(false).build())) {
			for (int written = 0; written < 80; written += megabytesPerHour) {
				overwrite(server, megabytesPerHour);
				settle(server);
				assertThat(server.status().space().size()).isLessThan((long) maxMegabytes << 20);
				clock.advance(Duration.ofHours(1));
				settle(server);
				long keptPuts = server.status().revision() - Math.max(0, server.status().compactRevision());
				long keptBytes = (keptPuts << 20) / PUTS_PER_MEGABYTE;
				await("the removal").until(() -> server.status().space().size() < keptBytes + (1 << 20));
			}
		}
	}

	@Test
	void watchersThatAnAutomaticCompactionCancelsAreCountedAndSomeAreLogged() {
		ManualClock clock = new ManualClock(0);
		try (CapturedLog log = CapturedLog.of(CompactedWatchers.class);
				KvServer server = KvServer.open(inMemory().clock(clock).build())) {
			for (int i = 0; i < 3; i++) {
				server.store().put("key", ByteString.EMPTY, TIMEOUT);
			}
			server.store().compact(CompactionRequest.newBuilder().setRevision(3).build()).join();
			watchUntilCancelled(server);
			assertThat(compactedWatchers(server)).as("after the compaction of a client").isZero();
			assertThat(log.messages()).isEmpty();

			settle(server);
			clock.advance(Duration.ofHours(1));
			settle(server);
			for (int i = 0; i < 50; i++) {
				watchUntilCancelled(server);
			}
			assertThat(compactedWatchers(server)).isEqualTo(50);
			assertThat(log.isPlain()).isTrue();
			assertThat(log.messages()).hasSizeBetween(1, 2 * LogLimit.MAX_LINES)
				.first(STRING)
				.contains("needs revision 2", "compacted at revision 4", "Client: this application", "[a/, a0)");
		}
	}

	private static void watchUntilCancelled(KvServer server) {
		CompletableFuture<WatchResponse> cancelled = new CompletableFuture<>();
		WatchCreateRequest request = WatchCreateRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("a/"))
			.setRangeEnd(ByteString.copyFromUtf8("a0"))
			.setStartRevision(2)
			.build();
		KvStore.Watch watch = server.store().watch(request, (response) -> {
			if (response.getCanceled()) {
				cancelled.complete(response);
			}
		});
		assertThat(cancelled).succeedsWithin(TIMEOUT);
		watch.close();
	}

	private static double compactedWatchers(KvServer server) {
		return requireNonNull(ServerInternals.of(server).metric("kvserver_watchers_compacted_total")).samples()
			.get(0)
			.value();
	}

	private static void overwrite(KvServer server, int megabytes) {
		ByteString value = ByteString.copyFrom(new byte[(1 << 20) / PUTS_PER_MEGABYTE]);
		for (int i = 0; i < megabytes * PUTS_PER_MEGABYTE; i++) {
			server.store().put("key", value, TIMEOUT);
		}
	}

	private static void settle(KvServer server) {
		ServerInternals.of(server).controls().settle(TIMEOUT);
	}

	private static KvServerOptions.Builder standard() {
		StoreOptions store = StoreOptions.builder().build();
		return inMemory().store(store).compactionPolicy(CompactionPolicy.standard(store));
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
