package dev.kvserver.jdbc;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Overwrites;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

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
	void compactedRevisionsNeverFillTheQuota() {
		KvServer slow = this.cluster
			.join(instance(USUAL, 3, false).compactionBatchLimit(100).compactionPause(Duration.ofHours(1)));
		new Overwrites(slow.store(), 512, 128).writeAndCompact(10);
		new Overwrites(start(USUAL, 3).store(), 3, 1).writeAndCompact(10);
		put(slow, "key", "value");
	}

	@Test
	void writesWaitForTheEarlyCompaction() {
		List<KvServer> instances = List.of(startCompacting(USUAL, 2), startCompacting(USUAL, 2));
		for (int i = 0; i < 20; i++) {
			new Overwrites(instances.get(i % 2).store(), 128, 128).writeMegabyte();
		}
		assertThat(instances.get(0).status().compactRevision()).isPositive();
	}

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
	void rolloutRaisesHeapAndQuotaAndIsRolledBackOnceTheDataFits() {
		KvServer old = start(SMALL, 20);
		KvServer raised = start(LARGE, 80);
		assertThat(quota(raised)).isEqualTo(20);
		old.close();
		await().until(() -> quota(raised) == 80);
		fill(raised, 41);
		assertThatThrownBy(() -> start(SMALL, 20)).hasMessageContainingAll("under a larger quota", "previous heap");
		awaitSnapshot();
		assertThatThrownBy(() -> start(SMALL, 20)).hasMessageContaining("under a larger quota");
		assertThatThrownBy(() -> start(SMALL, NOT_SET)).hasMessageContaining("quota of 80 MB");
		assertThat(quota(raised)).isEqualTo(80);

		assertThatThrownBy(() -> start(LARGE, 20)).hasMessageContaining("would lower the quota");
		IntStream.range(52, 164).forEach((i) -> raised.store().delete("key" + i, TIMEOUT));
		// The smaller heap cannot load the history, so the previous one comes first.
		assertThatThrownBy(() -> start(SMALL, 20)).hasMessageContaining("keep its previous heap");
		KvServer lowered = startCompacting(LARGE, 20);
		raised.close();
		await().until(() -> lowered.status().space().size() < 20 << 20);
		awaitSnapshot();

		KvServer back = start(SMALL, 20);
		lowered.close();
		put(back, "more", "");
		assertThat(back.status().keys()).isEqualTo(53);
	}

	@Test
	void rollbackThatWouldTakeSpaceFromTheDataChangesNothingAndNamesTheSmallestQuota() {
		KvServer raised = startCompacting(LARGE, 80);
		fill(raised, 17);
		long revision = raised.status().revision();

		Throwable refusal = catchThrowable(() -> startCompacting(SMALL, 11));

		assertThat(refusal).hasMessageContainingAll("to 11 MB", "live data takes 18 MB", "needs more heap");
		put(raised, "still", "accepted");
		assertThat(quota(raised)).isEqualTo(80);
		assertThat(raised.status().members()).hasSize(1);
		assertThat(raised.status().revision()).isEqualTo(revision + 1);
		long advised = advisedMegabytes(refusal, "kv.server.store.quota");
		long memory = Long
			.parseLong(String.valueOf(refusal.getMessage()).replaceFirst(".*raise that to (\\d+)MB", "$1"));
		assertThatThrownBy(() -> startCompacting(LARGE, advised - 1)).hasMessageContaining("would lower the quota")
			.hasMessageNotContaining("heap");
		put(startCompacting(memory, advised), "also", "accepted");
		assertThat(quota(raised)).isEqualTo(advised);
	}

	@Test
	void fullStoreIsRestartedAndRolledOutWithAnUnchangedOrHigherQuota() {
		try (KvServer first = start(SMALL, 4)) {
			assertThatThrownBy(() -> fill(first, 5)).hasMessageContaining("database space exceeded");
		}
		Throwable refusal = catchThrowable(() -> start(SMALL, 3));
		assertThat(advisedMegabytes(refusal, "kv.server.store.quota")).isEqualTo(4);

		start(SMALL, NOT_SET).close();
		KvServer old = start(SMALL, 4);
		KvServer raised = start(SMALL, 5);
		start(SMALL, 4).close();
		old.close();

		await().until(() -> quota(raised) == 5);
		put(raised, "accepted", "again");
	}

	@Test
	void historyNeitherPreventsARollbackNorMakesItRefuseWrites() {
		KvServer raised = startCompacting(LARGE, 80);
		IntStream.range(0, 10).forEach((round) -> fill(raised, 2));
		assertThat(raised.status().space().size()).isGreaterThan(20 << 20);
		assertThat(metric(raised, "kvserver_store_live_ratio")).isBetween(2.0 / 80, 2.1 / 80);

		KvServer back = startCompacting(USUAL, 4);

		await().until(() -> {
			put(raised, "accepted", "meanwhile");
			put(back, "accepted", "meanwhile");
			return quota(raised) == 4 && quota(back) == 4;
		});
		assertThat(metric(raised, "kvserver_store_live_ratio")).isBetween(0.5, 0.55);
	}

	@Test
	void historyThatDoesNotFitTheSmallerHeapIsCompactedAsTheMessageAdvises() {
		KvServer raised = start(LARGE, 80);
		IntStream.range(0, 25).forEach((round) -> fill(raised, 2));

		assertThatThrownBy(() -> startCompacting(SMALL, 20)).hasMessageContaining("etcdctl compact")
			.hasMessageNotContaining("-Xmx");

		compact(raised);
		// All attempts share one pool, since the database has a limit of connections.
		KvServerOptions.Builder small = instance(SMALL, 20, true);
		await().ignoreException(DatabaseStoreException.class)
			.untilAsserted(() -> put(this.cluster.join(small), "also", "accepted"));
	}

	@Test
	void historyThatNobodyCompactsNeedsRoomAndBothRemediesWork() {
		KvServer raised = start(LARGE, 80);
		IntStream.range(0, 8).forEach((round) -> fill(raised, 1));

		Throwable refusal = catchThrowable(() -> start(SMALL, 4));

		assertThat(refusal).hasMessageContainingAll("history of 8 MB", "etcdctl compact");
		put(start(SMALL, advisedMegabytes(refusal, "kv.server.store.quota")), "still", "accepted");
		compact(raised);
		put(start(SMALL, 4), "also", "accepted");
	}

	@Test
	void removedInstanceDoesNotLowerTheQuotaBelowTheDataWhenItReturns() {
		KvServer old = start(SMALL, 4);
		this.database.network(old).redirect(1);
		KvServer raised = start(SMALL, 20);
		await("its removal").until(() -> quota(raised) == 20);
		fill(raised, 5);

		this.database.network(old).redirect(server.port());

		await().until(() -> old.health().reason().contains("would lower the quota"));
		assertThat(quota(raised)).isEqualTo(20);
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
		return this.cluster.join(instance(memoryMegabytes, quotaMegabytes, false));
	}

	private KvServer startCompacting(long memoryMegabytes, long quotaMegabytes) {
		return this.cluster.join(instance(memoryMegabytes, quotaMegabytes, true));
	}

	private KvServerOptions.Builder instance(long memoryMegabytes, long quotaMegabytes, boolean earlyCompaction) {
		return this.database.instance((database, options) -> options.memoryBytes(memoryMegabytes << 20)
			.earlyCompaction(earlyCompaction)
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
