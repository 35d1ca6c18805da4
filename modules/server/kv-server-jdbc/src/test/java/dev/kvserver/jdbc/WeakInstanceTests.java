package dev.kvserver.jdbc;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** An instance with less memory than the others. */
class WeakInstanceTests extends OnPostgres {

	/** The megabytes of a server that has 23 MB for the data. */
	private static final long SMALL = 64;

	private static final long LARGE = 200;

	private static final String QUARTER_MEGABYTE = "x".repeat(1 << 18);

	@Test
	void doesNotJoinIfTheDataMerelyFitsAndNamesTheMemoryThatSuffices() {
		KvServer web = start(LARGE);
		long size = size(web);
		fill(web, 10);

		refusedMegabytes(SMALL);
		assertThat(size(web)).isEqualTo(size);
		assertThat(web.status().members()).hasSize(1);
		web.close();
		long advised = refusedMegabytes(SMALL);

		assertThat(advised).isLessThan(LARGE);
		assertThat(size(start(advised))).isGreaterThan(60 << 20);
	}

	@Test
	void namesTheMemoryForDataThatItCannotEvenLoad() {
		try (KvServer web = start(LARGE)) {
			fill(web, 45);
		}

		assertThat(start(refusedMegabytes(SMALL)).status().keys()).isEqualTo(180);
	}

	@Test
	void slightlySmallerHeapKeepsTheSizeButStepsDoNotAddUp() {
		KvServer old = start(SMALL);
		long size = size(old);
		fill(old, 12);

		KvServer next = start(SMALL - 6);
		old.close();

		assertThat(size(next)).isEqualTo(size);
		refusedMegabytes(SMALL - 12);
	}

	@Test
	void isNamedWhileItLimitsTheOthers() {
		KvServer web = start(LARGE);
		long size = size(web);
		KvServer worker = start(SMALL);
		fill(web, 12);
		assertThat(web.status().space().limitedBy()).contains(worker.options().name(),
				Long.toHexString(worker.status().memberId()), "23 MB");

		worker.close();
		fill(web, 14);
		assertThat(size(web)).isEqualTo(size);
		assertThat(web.status().space().limitedBy()).isEmpty();

	}

	@Test
	void largerHeapHelpsAtOnce() {
		try (KvServer old = start(SMALL)) {
			fill(old, 20);
		}
		KvServer larger = start(LARGE);

		fill(larger, 30);

		assertThat(larger.status().keys()).isEqualTo(120);
	}

	@Test
	void recurringJobIsRefusedBeforeItWouldEvict() {
		KvServer web = start(LARGE);
		for (int megabytes = 0; megabytes <= 4; megabytes += 2) {
			fill(web, megabytes);
			start(SMALL).close();
		}
		fill(web, 5);

		refusedMegabytes(SMALL);
	}

	@Test
	void oneLargeDeletionIsNoReasonAfterTheNextWrite() {
		KvServer web = start(2 * LARGE);
		IntStream.range(0, 160).forEach((i) -> put(web, "a" + i + QUARTER_MEGABYTE, ""));
		join(web.store()
			.deleteRange(DeleteRangeRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("a"))
				.setRangeEnd(ByteString.copyFromUtf8("b"))
				.build()));
		awaitSnapshot();
		assertThatThrownBy(() -> start(SMALL)).hasMessageContaining("Write any key");

		put(web, "any", "");
		KvServer job = start(SMALL);

		put(web, "still", "accepted");
		assertThat(get(job, "still")).isEqualTo(get(web, "still"));
		assertThat(job.status().space().size()).isEqualTo(web.status().space().size());
	}

	@Test
	void advisesTheHeapForTheDataAndNotForTheWholeSize() {
		fill(start(4 * LARGE), 40);
		awaitSnapshot();

		long advised = refusedMegabytes(SMALL);

		assertThat(advised).isLessThan(3 * LARGE);
		assertThatThrownBy(() -> start(SMALL)).hasMessageContaining("-Xmx%dm (the command: -Xmx%dm)", 2 * advised,
				12 + (8 * advised + 6) / 7);
		assertThat(start(advised).status().keys()).isEqualTo(160);
	}

	@Test
	void fileWithTooMuchHistoryIsRestoredAfterACompaction(@TempDir Path directory) throws IOException {
		try (KvServer source = KvServer.open(KvServerOptions.builder().memoryBytes(LARGE << 20).build())) {
			IntStream.range(0, 180).forEach((i) -> put(source, "changing", QUARTER_MEGABYTE));
			Path whole = source.saveSnapshot(directory.resolve("whole.db")).file();
			assertThatThrownBy(() -> restore(whole)).hasMessageContaining("etcdctl compact");

			join(source.store()
				.compact(
						CompactionRequest.newBuilder().setRevision(put(source, "last", "")).setPhysical(true).build()));

			assertThat(restore(source.saveSnapshot(directory.resolve("less.db")).file()).status().keys()).isEqualTo(2);
		}
	}

	private KvServer restore(Path file) {
		return startInstance((database, options) -> options.memoryBytes(SMALL << 20)
			.store(options.build().store().toBuilder().restore(RestoreOptions.of(file)).build()));
	}

	@Test
	void returnsFromAPauseWithoutHarmAndStopsWhenTheDataOutgrowsIt() {
		KvServer web = start(LARGE);
		long size = size(web);
		KvServer worker = start(SMALL);
		this.database.network(worker).redirect(1);
		await("its removal").until(() -> size(web) == size);
		fill(web, 22);

		this.database.network(worker).redirect(server.port());
		await().ignoreExceptionsInstanceOf(KvException.class).until(() -> put(worker, "back", "") > 0);
		fill(web, 45);
		await().until(() -> worker.health().reason().contains("too small"));
		assertThat(size(web)).isEqualTo(size);

	}

	@ParameterizedTest
	@CsvSource({ "30,false", "50,false", "50,true" })
	void historyIsNoReasonToFail(int megabytes, boolean inSnapshot) {
		KvServer web = start(LARGE);
		long early = put(web, "kept", "first");
		put(web, "deleted", "");
		put(web, "again", "old");
		web.store().delete("again", TIMEOUT);
		put(web, "again", "new");
		IntStream.range(0, 4 * megabytes).forEach((i) -> put(web, "changing", QUARTER_MEGABYTE));
		web.store().delete("deleted", TIMEOUT);
		if (inSnapshot) {
			awaitSnapshot();
		}
		RangeRequest past = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("changing"))
			.setRevision(early + 9)
			.build();
		TxnRequest.Builder readingThePast = TxnRequest.newBuilder();
		readingThePast.addSuccessBuilder().setRequestRange(past);
		readingThePast.addSuccessBuilder().setRequestPut(putOf("after", "written"));
		join(web.store().txn(readingThePast.build()));

		KvServer job = start(SMALL);

		put(web, "still", "accepted");
		assertThat(value(job, "after")).isEqualTo("written");
		for (String key : List.of("kept", "deleted", "again", "changing", "still")) {
			assertThat(get(job, key)).isEqualTo(get(web, key));
		}
		assertThat(job.status().space().size()).isEqualTo(web.status().space().size()).isLessThan(1 << 20);
		assertThat(size(job)).isEqualTo(size(web));
		assertFails(job.store().range(past), EtcdError.COMPACTED);
	}

	@Test
	void deletedKeysAreNoReasonOnceTheLeaderHasWrittenASnapshot() {
		try (KvServer web = start(LARGE)) {
			fill(web, 45);
			awaitSnapshot();
			assertThat(refusedMegabytes(SMALL)).isBetween(LARGE, LARGE + 1);
			IntStream.range(1, 180).forEach((i) -> web.store().delete("key" + i, TIMEOUT));
			awaitSnapshot();
		}

		assertThat(start(SMALL).status().keys()).isOne();
	}

	private KvServer start(long megabytes) {
		return startInstance((database, options) -> options.memoryBytes(megabytes << 20));
	}

	/** Expects a start to fail, and returns the memory that the message advises. */
	private long refusedMegabytes(long megabytes) {
		StorageException refusal = catchThrowableOfType(StorageException.class, () -> start(megabytes));
		assertThat(refusal).hasMessageContaining("too small");
		return Long.parseLong(refusal.toString().replaceFirst(".*raise that to (\\d+)MB.*", "$1"));
	}

	private static void fill(KvServer instance, int megabytes) {
		IntStream.range(0, 4 * megabytes).forEach((i) -> put(instance, "key" + i, QUARTER_MEGABYTE));
	}

	/** Returns the size from which clients derive their budgets. */
	private static long size(KvServer instance) {
		return heap(instance).getCapacityBytes();
	}

}
