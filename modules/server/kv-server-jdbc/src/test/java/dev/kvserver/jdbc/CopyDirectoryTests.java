package dev.kvserver.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.withinPercentage;

/** Instances that keep the values in a directory, alone and beside others. */
class CopyDirectoryTests extends OnPostgres {

	/** The megabytes of a server that has 23 MB for the data. */
	private static final long SMALL = 64;

	private static final long LARGE = 400;

	private static final String QUARTER_MEGABYTE = "x".repeat(1 << 18);

	@TempDir
	private Path directory;

	@Test
	void holdsMoreThanItsHeapAndLoadsItFromASnapshotAndTheLog() {
		try (KvServer first = withCopy("a")) {
			fill(first, 50);
			awaitSnapshot();
			put(first, "last", "in the log");
			assertThat(keyQuota(first).getHoldsValues()).isFalse();
			assertThat(keyQuota(first).getRangeBytes()).isLessThan(1 << 20);
		}
		assertThat(this.directory.resolve("a").toFile().list()).containsExactly("disposable-copy.lock");
		KvServer second = withCopy("a");
		second.admin().defragment(second.options().name());
		assertThat(value(second, "key199")).isEqualTo(QUARTER_MEGABYTE);
		assertThat(value(second, "last")).isEqualTo("in the log");
		assertThatThrownBy(() -> inMemory(SMALL)).hasMessageContainingAll("too small", "quota of 160 MB");
		assertThat(inMemory(LARGE).status().keys()).isEqualTo(201);
	}

	@Test
	void quotaRisesWhenTheLastInstanceWithoutACopyHasLeft() {
		KvServer old = start(SMALL, (store) -> store.quotaBytes(23 << 20));
		fill(old, 15);
		addSmallKeys(old, 2_000);

		KvServer next = withCopy("a");

		assertThat(next.status().space().size()).isCloseTo(old.status().space().size(), withinPercentage(1));
		assertThatThrownBy(() -> fill(next, 40)).hasMessageContaining("database space exceeded");
		assertThat(limits(old).get(0).getUsedBytes()).isLessThan(24 << 20);
		old.close();
		await().until(() -> next.status().space().quota() == 160 << 20);
		fill(next, 40);
	}

	@Test
	void rollbackLowersTheQuotaWhileTheDataFits() {
		KvServer next = withCopy("a");
		fill(next, 14);

		put(start(SMALL, (store) -> store.quotaBytes(23 << 20)), "still", "accepted");

		assertThat(limits(next)).extracting(SpaceLimit::getCapacityBytes).containsExactly(23L << 20);
	}

	@Test
	void directoryIsOnlyRemovedWithAQuotaThatHoldsTheData() {
		KvServer old = withCopy("a");
		fill(old, 6);

		Throwable refusal = catchThrowable(() -> start(SMALL, (store) -> store.quotaBytes(5 << 20)));

		assertThat(old.status().space().quota()).isEqualTo(160 << 20);
		long advised = advisedMegabytes(refusal, "kv.server.store.quota");
		KvServer next = start(SMALL, (store) -> store.quotaBytes(advised << 20));
		old.close();
		put(next, "still", "accepted");
	}

	@Test
	void keyQuotaIsOnlyLoweredWhileTheKeysFitAndNeverPreventsARestart() {
		try (KvServer first = withCopy("a")) {
			addLargeKeys(first, 2);
			long advised = advisedMegabytes(catchThrowable(() -> withKeyQuota("b", 1)), "key-quota");
			assertThat(keyQuota(first).getCapacityBytes()).isEqualTo(23 << 20);
			try (KvServer second = withKeyQuota("b", advised)) {
				assertThat(List.of(first, second))
					.allSatisfy((each) -> assertThat(keyQuota(each).getCapacityBytes()).isEqualTo(4 << 20));
				assertThat(metric(first, "kvserver_store_live_ratio")).isBetween(0.5, 0.55);
			}
			await().until(() -> keyQuota(first).getCapacityBytes() == 23 << 20);
		}
		try (KvServer last = withKeyQuota("a", 4)) {
			assertThatThrownBy(() -> addLargeKeys(last, 5)).hasMessageContaining("database space exceeded");
		}

		withKeyQuota("a", 4);

		assertThat(keyQuota(withKeyQuota("b", 4)).getCapacityBytes()).isEqualTo(4 << 20);
	}

	@Test
	void keyQuotaIsIgnoredWithoutADirectoryAndOnlyReturnsIfTheKeysFit() {
		KvServer old = withKeyQuota("a", 2);
		KvServer next = start(LARGE, (store) -> store.keyQuotaBytes(2 << 20));
		assertThat(limits(next)).hasSize(2);

		old.close();

		await().until(() -> limits(next).size() == 1);
		addLargeKeys(next, 3);
		long advised = advisedMegabytes(catchThrowable(() -> withKeyQuota("a", 2)), "key-quota");
		assertThatThrownBy(() -> withKeyQuota("a", advised - 1)).hasMessageContaining("would lower the quota");
		put(withKeyQuota("a", advised), "still", "accepted");
		assertThat(keyQuota(next).getCapacityBytes()).isEqualTo(advised << 20);
	}

	@Test
	void keyQuotaDoesNotReturnIfItWouldEvictSessions() {
		KvServer old = withKeyQuota("a", 4);
		KvServer next = start(LARGE, (store) -> store);
		old.close();
		await().until(() -> limits(next).size() == 1);
		addLargeKeys(next, 3);

		assertThatThrownBy(() -> withKeyQuota("a", 4)).hasMessageContaining("would lower the quota");

		assertThat(limits(next)).hasSize(1);
	}

	@Test
	void quotaAboveTheHeapNeedsAQuotaForTheKeys() {
		assertThatThrownBy(() -> start(SMALL, (store) -> store.copyDirectory(this.directory).quotaBytes(1 << 30)))
			.hasMessageContainingAll("too small", "key-quota", "at most 23MB");
	}

	@Test
	void keysStillTakeHeapAlsoBesideALargerInstanceWithoutACopy() {
		KvServer large = inMemory(LARGE);
		KvServer small = withCopy("a");
		assertThatThrownBy(() -> addSmallKeys(large, 250_000)).hasMessageContaining("database space exceeded");
		large.close();
		assertThat(keyQuota(small).getUsedBytes()).isBetween(20L << 20, 25L << 20);
		assertThat(small.health().reason()).doesNotContain("too small");
	}

	@Test
	void indexOfTheHistoryIsLimitedBesideALargerInstanceWithoutACopy() {
		KvServer large = inMemory(LARGE);
		KvServer small = withCopy("a");
		fill(large, 4);
		assertThatThrownBy(() -> addDeletedKeys(large, 30)).hasMessageContaining("database space exceeded");
		large.admin().compact();
		await().ignoreExceptions().untilAsserted(() -> put(small, "accepted", "again"));
	}

	@Test
	void indexOfTheHistoryIsCompactedEarlyByAnInstanceWithoutACopy() {
		KvServer large = startInstance(
				(database, options) -> options.memoryBytes((2 * LARGE) << 20).earlyCompaction(true));
		KvServer small = withCopy("a");
		fill(large, 4);
		addDeletedKeys(large, 20);
		await().untilAsserted(() -> assertThat(limits(small)).filteredOn((limit) -> !limit.getHoldsValues())
			.anyMatch((index) -> index.getUsedBytes() < 16 << 20));
	}

	@Test
	void deletingLargeValuesDoesNotFillTheStore() {
		KvServer large = inMemory(LARGE);
		KvServer small = withCopy("a");
		fill(large, 70);
		addSmallKeys(large, 125);
		deletePrefix(large, "key");
		assertThat(keyQuota(small).getRangeBytes()).isZero();
		put(large, "still", "accepted");
		put(small, "also", "accepted");
	}

	@Test
	void indexThatDoesNotFitIsRefused() {
		try (KvServer large = start(LARGE,
				(store) -> store.copyDirectory(this.directory.resolve("a")).quotaBytes(160 << 20))) {
			IntStream.range(0, 180).forEach((i) -> put(large, i + QUARTER_MEGABYTE, ""));
			awaitSnapshot();
		}
		assertThatThrownBy(() -> withCopy("a")).hasMessageContainingAll("too small", "under a larger quota");
	}

	@Test
	void quotaCountsNoSpaceThatACompactionHasFreed() {
		KvServer instance = start(SMALL, (store) -> store.copyDirectory(this.directory).quotaBytes(5 << 20));
		for (int round = 0; round < 5; round++) {
			fill(instance, 2);
			instance.admin().compact();
		}
		await().untilAsserted(() -> assertThat(instance.status().space().size()).isBetween(2L << 20, 3L << 20));
		assertThatThrownBy(() -> fill(instance, 4)).hasMessageContaining("database space exceeded");
	}

	@Test
	void fileThatExceedsTheHeapIsSavedAndRestored() throws IOException {
		KvServer source = withCopy("a");
		fill(source, 45);
		assertThat(value(restoreOnASmallHeap(source), "key179")).isEqualTo(QUARTER_MEGABYTE);
	}

	@Test
	void restoreCountsAKeyOnceForAllItsChanges() throws IOException {
		KvServer source = withCopy("a");
		for (int i = 0; i < 90; i++) {
			deletePrefix(source, "x");
			put(source, QUARTER_MEGABYTE, "value" + i);
		}
		assertThat(value(restoreOnASmallHeap(source), QUARTER_MEGABYTE)).isEqualTo("value89");
	}

	@Test
	void restoreOfAnIndexThatDoesNotFitIsRefused() {
		KvServer source = start(LARGE,
				(store) -> store.copyDirectory(this.directory.resolve("a")).quotaBytes(160 << 20));
		IntStream.range(0, 180).forEach((i) -> put(source, i + QUARTER_MEGABYTE, ""));
		assertThatThrownBy(() -> restoreOnASmallHeap(source)).hasMessageContainingAll("too small", "restored file",
				"key-quota");
	}

	@ParameterizedTest
	@ValueSource(strings = { "notes.txt", "member/snap/db", "disposable-copy/000001.sst" })
	void directoryWithOtherFilesIsRefusedAndNotChanged(String name) throws IOException {
		Path file = createFile("a/" + name);
		assertThatThrownBy(() -> withCopy("a")).hasMessageContainingAll("no part of a copy", "copy-dir");
		assertThat(file).exists();
		assertThat(this.directory.resolve("a").toFile().list()).hasSize(1);
	}

	@Test
	void dataDirectoryAndCopyAreNeverTakenForEachOther() {
		try (KvServer single = withDataDirectory("data")) {
			put(single, "key", "durable");
		}
		assertThatThrownBy(() -> withCopy("data")).hasMessageContaining("no part of a copy");
		assertThatThrownBy(() -> withCopy("data/db")).hasMessageContaining("no part of a copy");
		try (KvServer single = withDataDirectory("data")) {
			assertThat(value(single, "key")).isEqualTo("durable");
		}
		withCopy("a").close();
		assertThatThrownBy(() -> withDataDirectory("a")).hasMessageContaining("disposable copy");
		assertThatThrownBy(() -> withDataDirectory("a/disposable-copy")).hasMessageContaining("disposable copy");
		withCopy("a");
	}

	@Test
	void directoryOfARunningInstanceIsRefusedAlsoThroughALink() throws IOException {
		KvServer first = withCopy("a");
		Files.createSymbolicLink(this.directory.resolve("link"), this.directory.resolve("a"));
		assertThatThrownBy(() -> withCopy("link")).hasMessageContainingAll("in use", "copy-dir");
		assertThat(this.directory.resolve("a/disposable-copy/CURRENT")).exists();
		first.close();
		withCopy("link");
	}

	@Test
	void remainsOfACrashAreDeletedWithoutFollowingLinks() throws IOException {
		Path lost = createFile("a/lost+found/1");
		try (KvServer first = withCopy("a")) {
			put(first, "key", "value");
		}
		Path foreign = createFile("elsewhere/file");
		Files.createSymbolicLink(createFile("a/disposable-copy/CURRENT").resolveSibling("link"),
				this.directory.resolve("elsewhere"));
		assertThat(value(withCopy("a"), "key")).isEqualTo("value");
		assertThat(List.of(lost, foreign)).allMatch(Files::exists);
	}

	@Test
	void directoryThatCannotBeCreatedNamesTheProperty() throws IOException {
		createFile("file");
		assertThatThrownBy(() -> withCopy("file/a")).hasMessageContainingAll("writable", "copy-dir");
	}

	@Test
	void damagedCopyIsBuiltAnew() throws IOException {
		KvServer instance = withCopy("a");
		fill(instance, 2);
		instance.admin().defragment(instance.options().name());
		try (Stream<Path> files = Files.list(this.directory.resolve("a/disposable-copy"))) {
			for (Path table : files.filter((file) -> file.toString().endsWith(".sst")).toList()) {
				Files.write(table, new byte[1 << 20], StandardOpenOption.WRITE);
			}
		}
		assertThatThrownBy(() -> value(instance, "key1")).isInstanceOf(RuntimeException.class);
		await().ignoreExceptions().until(() -> value(instance, "key1").equals(QUARTER_MEGABYTE));
	}

	/** Saves and closes the source, and restores its snapshot into empty tables. */
	private KvServer restoreOnASmallHeap(KvServer source) throws IOException {
		Path file = this.directory.resolve("snapshot.db");
		source.saveSnapshot(file);
		source.close();
		this.database.execute("TRUNCATE kv_store, kv_log, kv_snapshot");
		return start(SMALL, (store) -> copy(store, "a").restore(RestoreOptions.of(file)));
	}

	private Path createFile(String name) throws IOException {
		Path file = this.directory.resolve(name);
		Files.createDirectories(requireNonNull(file.getParent()));
		return Files.writeString(file, "content");
	}

	private KvServer withDataDirectory(String name) {
		return KvServer.open(KvServerOptions.builder().dataDirectory(this.directory.resolve(name)).build());
	}

	private KvServer withCopy(String name) {
		return start(SMALL, (store) -> copy(store, name));
	}

	private KvServer withKeyQuota(String name, long megabytes) {
		return start(SMALL, (store) -> copy(store, name).keyQuotaBytes(megabytes << 20));
	}

	private StoreOptions.Builder copy(StoreOptions.Builder store, String name) {
		return store.copyDirectory(this.directory.resolve(name)).quotaBytes(160 << 20).keyQuotaBytes(23 << 20);
	}

	private static SpaceLimit keyQuota(KvServer instance) {
		SpaceLimit limit = limits(instance).get(1);
		assertThat(limit.getResource()).isEqualTo(SpaceLimit.Resource.KEY_QUOTA);
		return limit;
	}

	private KvServer inMemory(long megabytes) {
		return start(megabytes, UnaryOperator.identity());
	}

	private KvServer start(long megabytes, UnaryOperator<StoreOptions.Builder> store) {
		return startInstance((database, options) -> options.memoryBytes(megabytes << 20)
			.store(store.apply(options.build().store().toBuilder()).build()));
	}

	private static void fill(KvServer instance, int megabytes) {
		IntStream.range(0, 4 * megabytes).forEach((i) -> put(instance, "key" + i, QUARTER_MEGABYTE));
	}

	private static void addLargeKeys(KvServer instance, int megabytes) {
		IntStream.range(0, 4 * megabytes).forEach((i) -> put(instance, "large" + i + QUARTER_MEGABYTE, ""));
	}

	private static void addDeletedKeys(KvServer instance, int megabytes) {
		for (int i = 0; i < 4 * megabytes; i++) {
			put(instance, "deleted" + i + QUARTER_MEGABYTE, "");
			deletePrefix(instance, "deleted");
		}
	}

	private static void deletePrefix(KvServer instance, String prefix) {
		join(instance.store()
			.deleteRange(DeleteRangeRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8(prefix))
				.setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
				.build()));
	}

	private static void addSmallKeys(KvServer instance, int count) {
		for (int first = 0; first < count; first += 125) {
			TxnRequest.Builder puts = TxnRequest.newBuilder();
			IntStream.range(first, first + 125)
				.forEach((i) -> puts.addSuccessBuilder().setRequestPut(putOf("small" + i, "")));
			join(instance.store().txn(puts.build()));
		}
	}

}
