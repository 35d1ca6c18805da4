package dev.kvserver.jdbc;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The quota of a store whose instances have different heaps and settings. */
class QuotaTests extends OnPostgres {

	/** The megabytes of a server that has 23 MB for the data. */
	private static final long SMALL = 64;

	/** Those in an application with 256 MB and the parallel collector. */
	private static final long USUAL = 113;

	private static final long LARGE = 200;

	private static final long NOT_SET = 0;

	private static final String QUARTER_MEGABYTE = "x".repeat(1 << 18);

	@Test
	void largerHeapChangesNothing() {
		try (KvServer web = start(USUAL, NOT_SET)) {
			fill(web, 12);
		}
		try (KvServer job = start(4 * USUAL, NOT_SET)) {
			assertThat(quota(job)).isEqualTo(44);
			assertThatThrownBy(() -> fill(job, 40)).hasMessageContaining("database space exceeded");
		}

		KvServer web = start(USUAL, NOT_SET);

		assertThat(web.status().space().quota()).isEqualTo(44 << 20);
		assertThat(metric(web, "etcd_server_quota_backend_bytes")).isEqualTo(44 << 20);
		assertThat(web.status().space().size() >> 20).isEqualTo(44);
	}

	@Test
	void smallHeapIsRefusedOnAnEmptyStoreAndBothRemediesWork() {
		start(LARGE, 80).close();

		assertThatThrownBy(() -> start(SMALL, NOT_SET)).hasMessageContainingAll("quota of 80 MB",
				"'kv.server.store.quota'", "at most 23MB", "-Xmx441m", "raise that to 196MB");

		assertThatThrownBy(() -> start(195, NOT_SET)).hasMessageContaining("too small");
		assertThat(quota(start(196, NOT_SET))).isEqualTo(80);
		assertThat(quota(start(SMALL, 23))).isEqualTo(23);
	}

	@Test
	void quotaThatExceedsTheLocalHeapIsNeverStored() {
		assertThatThrownBy(() -> start(USUAL, 80)).hasMessageContaining("too small");
		KvServer web = start(LARGE, NOT_SET);
		assertThatThrownBy(() -> start(USUAL, 80)).hasMessageContaining("too small");

		assertThat(quota(web)).isEqualTo(44);
	}

	@Test
	void quotaWithoutItsUnitIsRefused() {
		assertThatThrownBy(() -> startInstance(
				(database, options) -> options.store(options.build().store().toBuilder().quotaBytes(170).build())))
			.hasMessageContaining("at least 1MB");
	}

	@Test
	void rolloutRaisesHeapAndQuotaAndIsRolledBackInTwoSteps() {
		KvServer old = start(SMALL, 20);
		KvServer raised = start(LARGE, 80);
		assertThat(quota(raised)).isEqualTo(20);
		old.close();
		await().until(() -> quota(raised) == 80);
		fill(raised, 41);
		assertThatThrownBy(() -> start(SMALL, 20)).hasMessageContainingAll("under a larger quota", "196MB");
		awaitSnapshot();
		assertThatThrownBy(() -> start(SMALL, 20)).hasMessageContaining("under a larger quota");
		assertThatThrownBy(() -> start(SMALL, NOT_SET)).hasMessageContaining("quota of 80 MB");
		assertThat(quota(raised)).isEqualTo(80);

		KvServer lowered = start(LARGE, 20);
		raised.close();
		assertFails(lowered.store().put(putOf("more", "")), EtcdError.NO_SPACE);
		assertThat(lowered.status().keys()).isEqualTo(164);
		// Too much remains for the deletions alone to cause a snapshot.
		IntStream.range(72, 164).forEach((i) -> lowered.store().delete("key" + i, TIMEOUT));
		compact(lowered);
		awaitSnapshot();

		KvServer back = start(SMALL, 20);
		lowered.close();
		put(back, "more", "");
		assertThat(back.status().keys()).isEqualTo(73);
	}

	@Test
	void quotaThatWasLoweredAfterTheSnapshotIsAdopted() {
		start(LARGE, 80).close();
		start(LARGE, 20).close();

		assertThat(quota(start(SMALL, NOT_SET))).isEqualTo(20);
	}

	@Test
	void silentInstanceOnlyDelaysARiseAndStopsWhenItReturns() {
		KvServer old = start(USUAL, NOT_SET);
		this.database.network(old).redirect(1);

		KvServer raised = start(LARGE, 80);

		await("its removal").until(() -> quota(raised) == 80);
		this.database.network(old).redirect(server.port());
		await().until(() -> old.health().reason().contains("too small"));
		assertThat(quota(raised)).isEqualTo(80);
		assertThat(raised.status().members()).hasSize(1);
	}

	@Test
	void settingAppliesAgainAfterARestoreOfTheDatabase() {
		start(SMALL, 20).close();
		List<String> tables = List.of("kv_store", "kv_log", "kv_snapshot");
		tables.forEach((table) -> this.database.execute("CREATE TABLE saved_%1$s AS TABLE %1$s".formatted(table)));
		start(LARGE, 80).close();

		tables.forEach(
				(table) -> this.database.execute("TRUNCATE %1$s; INSERT INTO %1$s TABLE saved_%1$s".formatted(table)));

		assertThat(quota(start(LARGE, NOT_SET))).isEqualTo(20);
		assertThat(quota(start(LARGE, 80))).isEqualTo(80);
	}

	@Test
	void fileWithTooMuchHistoryIsRestoredAfterACompaction(@TempDir Path directory) throws IOException {
		try (KvServer source = KvServer.open(KvServerOptions.builder().memoryBytes(LARGE << 20).build())) {
			IntStream.range(0, 80).forEach((i) -> put(source, "changing", QUARTER_MEGABYTE));
			Path whole = source.saveSnapshot(directory.resolve("whole.db")).file();
			assertThatThrownBy(() -> restore(whole)).hasMessageContainingAll("kv.server.store.quota",
					"etcdctl compact");

			compact(source);

			assertThat(restore(source.saveSnapshot(directory.resolve("less.db")).file()).status().keys()).isOne();
		}
	}

	private KvServer restore(Path file) {
		return startInstance((database, options) -> options
			.store(options.build().store().toBuilder().quotaBytes(5 << 20).restore(RestoreOptions.of(file)).build()));
	}

	private KvServer start(long memoryMegabytes, long quotaMegabytes) {
		return startInstance((database, options) -> options.memoryBytes(memoryMegabytes << 20)
			.store(options.build().store().toBuilder().quotaBytes(quotaMegabytes << 20).build()));
	}

	private static void fill(KvServer instance, int megabytes) {
		IntStream.range(0, 4 * megabytes).forEach((i) -> put(instance, "key" + i, QUARTER_MEGABYTE));
	}

	private static void compact(KvServer instance) {
		long revision = instance.status().revision();
		join(instance.store().compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build()));
	}

	/** Returns the megabytes from which clients derive their budgets. */
	private static long quota(KvServer instance) {
		return limits(instance).get(0).getCapacityBytes() >> 20;
	}

}
