package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A store that takes the place of another one never repeats its revisions. */
class ContinuedRevisionsTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@Test
	void newStoreContinuesAboveTheEarlierOneWhoseRevisionsAreCompacted() {
		long last = write(options());
		try (KvServer server = KvServer.open(options().build())) {
			assertThat(server.status().revision()).isGreaterThan(last);
			RangeRequest earlier = RangeRequest.newBuilder().setKey(KEY).setRevision(last + 1).build();
			assertThatThrownBy(() -> KvStore.await(server.store().range(earlier), TIMEOUT))
				.hasMessage(EtcdError.COMPACTED.exception().getMessage());
		}
		assertThat(write(options("data"))).isGreaterThan(last);
	}

	@Test
	void newStoreServesAWatcherFromTheFirstRevisionUntilItIsCompacted() {
		long first = write(options("data"), "first");
		try (KvServer server = KvServer.open(options("data").build())) {
			assertThat(FirstChanges.from(server, 1)).isEqualTo("first");
			assertThat(FirstChanges.from(server, 2)).isEqualTo("first");
			assertThat(FirstChanges.from(server, 3)).as("a watcher of an earlier store").isEqualTo("compacted");
			compact(server, first);
			assertThat(FirstChanges.from(server, 1)).isEqualTo("compacted");
		}
	}

	@Test
	void restartsKeepTheHistoryUntilItIsCompacted() {
		long first = write(options("data").continueRevisions(false), "first");
		long second = write(options("data"), "second");
		KvServer.open(options("data").build()).close();
		long third = write(options("data"), "third");
		try (KvServer server = KvServer.open(options("data").build())) {
			assertThat(FirstChanges.from(server, first)).isEqualTo("first");
			assertThat(FirstChanges.from(server, first + 1)).isEqualTo("second");
			assertThat(FirstChanges.from(server, second + 1)).isEqualTo("third");
			assertThat(read(server, first)).isEqualTo("first");
			compact(server, second);
		}
		try (KvServer server = KvServer.open(options("data").continueRevisions(false).build())) {
			assertThat(FirstChanges.from(server, first + 1)).isEqualTo("compacted");
			assertThat(read(server, second)).isEqualTo("second");
			assertThat(server.status().revision()).isGreaterThan(third);
		}
	}

	@Test
	void earlierCopyOfTheDirectoryContinuesAboveTheRevisionsThatItLacks() {
		long saved = write(options("data").continueRevisions(false), "saved");
		FileTrees.copy(this.directory.resolve("data"), this.directory.resolve("copy"));
		long lostAtOnce = write(options("data").continueRevisions(false), "lost");
		long lostLater = write(options("data"), "lost");
		try (KvServer server = KvServer.open(options("copy").build())) {
			assertThat(server.store().put("key", ByteString.copyFromUtf8("next"), TIMEOUT)).isGreaterThan(lostLater);
			assertThat(FirstChanges.from(server, saved + 1)).isEqualTo("next");
			for (long lost : List.of(lostAtOnce, lostLater)) {
				assertThat(FirstChanges.from(server, lost + 1)).isEqualTo("compacted");
				assertThatThrownBy(() -> read(server, lost)).hasMessage(EtcdError.COMPACTED.exception().getMessage());
			}
		}
	}

	/** Release 0.2.0 has compacted that history, and applies the same entries. */
	@Test
	void transactionThatWritesCannotReadTheHistoryBeforeAStart() {
		long first = write(options("data"), "first");
		try (KvServer server = KvServer.open(options("data").build())) {
			TxnRequest txn = TxnRequest.newBuilder()
				.addSuccess(RequestOp.newBuilder()
					.setRequestRange(RangeRequest.newBuilder().setKey(KEY).setRevision(first)))
				.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY)))
				.build();
			assertThatThrownBy(() -> KvStore.await(server.store().txn(txn), TIMEOUT))
				.hasMessage(EtcdError.COMPACTED.exception().getMessage());
		}
	}

	@Test
	void storeThatIsAheadOfTheClockKeepsItsRevision() throws IOException {
		Path snapshot = this.directory.resolve("snapshot.db");
		try (KvServer server = KvServer.open(options().build())) {
			server.saveSnapshot(snapshot);
		}
		long last = write(options("data").restore(RestoreOptions.builder(snapshot).bumpRevision(1L << 50).build()));
		assertThat(write(options("data"))).isEqualTo(last + 1);
	}

	@Test
	void eachRestoreOfASnapshotContinuesAboveTheStoreBeforeIt() throws IOException {
		Path snapshot = this.directory.resolve("snapshot.db");
		try (KvServer server = KvServer.open(options().build())) {
			server.store().put("saved", KEY, TIMEOUT);
			server.saveSnapshot(snapshot);
		}
		long first = write(options("first").restore(RestoreOptions.of(snapshot)));
		assertThat(write(options("second").restore(RestoreOptions.of(snapshot)))).isGreaterThan(first);
		try (KvServer server = KvServer.open(options("second").build())) {
			assertThat(server.store().get("saved", TIMEOUT)).isEqualTo(KEY);
			assertThat(server.status().compactRevision()).isGreaterThan(first);
			assertThat(FirstChanges.from(server, 1)).isEqualTo("compacted");
		}
	}

	@Test
	void storeKeepsItsSmallRevisionsWithAWarningUntilItIsToldOtherwise() {
		long first = write(options("data").continueRevisions(false));
		try (Logged logged = new Logged("dev.kvserver.server.internal.engine.StartCheck")) {
			assertThat(write(options("data").keepSmallRevisions(true))).isEqualTo(first + 1);
			assertThat(write(options("data").keepSmallRevisions(true))).isEqualTo(first + 2);
			assertThat(logged.lines()).hasSize(2).allMatch((line) -> line.contains("fencing tokens can repeat"));
			logged.clear();

			assertThat(write(options("data").continueRevisions(false))).isEqualTo(first + 3);
			long skipped = write(options("data"));
			assertThat(skipped).isGreaterThan(Integer.MAX_VALUE);
			assertThat(write(options("data").keepSmallRevisions(true))).isGreaterThan(skipped + 1);
			assertThat(write(options("new").keepSmallRevisions(true))).isGreaterThan(skipped);
			assertThat(logged.lines()).isEmpty();
		}
	}

	@Test
	void importedSnapshotKeepsItsSmallRevisionsBeforeTheFirstWrite() throws IOException {
		Path snapshot = this.directory.resolve("snapshot.db");
		long saved;
		try (KvServer server = KvServer.open(options().continueRevisions(false).build())) {
			saved = putNumbers(server, 3);
			server.saveSnapshot(snapshot);
		}
		KvServer.open(options("data").restore(RestoreOptions.of(snapshot)).continueRevisions(false).build()).close();

		assertThat(write(options("data").keepSmallRevisions(true))).isEqualTo(saved + 1);
	}

	@Test
	void compactionAtASkippedRevisionCountsBackFromTheEndOfTheSkip() {
		long last;
		try (KvServer server = KvServer.open(options("data").build())) {
			last = putNumbers(server, 30);
		}
		try (KvServer server = KvServer.open(options("data").build())) {
			compact(server, putNumbers(server, 1) - 20);

			// The put and the skip are two of the twenty steps.
			assertThat(server.status().compactRevision()).isEqualTo(last - 18);
			assertThat(FirstChanges.from(server, last - 5)).isEqualTo("25");
		}
	}

	@Test
	void compactionCountsBackOverEarlierSkipsOnly() {
		long first = write(options("data"), "first");
		write(options("data"), "second");
		long third = write(options("data"), "third");
		try (KvServer server = KvServer.open(options("data").build())) {
			compact(server, third - 4);

			assertThat(server.status().compactRevision()).isEqualTo(first);
			assertThatThrownBy(() -> compact(server, third - 5))
				.hasMessage(EtcdError.COMPACTED.exception().getMessage());
		}
	}

	@Test
	void compactionOfANewStoreUpToItsFirstRevisionRemovesNothing() {
		try (KvServer server = KvServer.open(options("data").build())) {
			compact(server, server.status().revision());
			compact(server, putNumbers(server, 3) - 20);
		}
		try (KvServer server = KvServer.open(options("data").build())) {
			compact(server, server.status().revision() - 20);

			assertThat(FirstChanges.from(server, 1)).isEqualTo("1");
			assertThatThrownBy(() -> compact(server, server.status().revision() + 1))
				.hasMessage(EtcdError.FUTURE_REV.exception().getMessage());
		}
	}

	/** Writes the numbers from 1 on, and returns the last revision. */
	private static long putNumbers(KvServer server, int count) {
		for (int i = 1; i <= count; i++) {
			server.store().put("key", ByteString.copyFromUtf8(Integer.toString(i)), TIMEOUT);
		}
		return server.status().revision();
	}

	private static String read(KvServer server, long revision) {
		RangeRequest request = RangeRequest.newBuilder().setKey(KEY).setRevision(revision).build();
		return KvStore.await(server.store().range(request), TIMEOUT).getKvs(0).getValue().toStringUtf8();
	}

	private static void compact(KvServer server, long revision) {
		CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
		KvStore.await(server.store().compact(request), TIMEOUT);
	}

	private static long write(KvServerOptions.Builder options) {
		return write(options, "");
	}

	private static long write(KvServerOptions.Builder options, String value) {
		try (KvServer server = KvServer.open(options.build())) {
			return server.store().put("key", ByteString.copyFromUtf8(value), TIMEOUT);
		}
	}

	private KvServerOptions.Builder options(String data) {
		return options().dataDirectory(this.directory.resolve(data));
	}

	private static KvServerOptions.Builder options() {
		return KvServerOptions.builder().port(Loopback.PORT).continueRevisions(true);
	}

}
