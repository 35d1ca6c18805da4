package dev.kvserver.server;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.internal.store.snapshot.DatabaseImport;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Restores snapshots into new data directories. */
class RestoreTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final int TAIL_BYTES = 32;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@Test
	void snapshotContainsKeysHistoryCompactionAndLeases() throws Exception {
		Path snapshot = snapshot();
		try (KvServer server = open("data", snapshot)) {
			assertThatDataIsThere(server);
			assertThat(server.store().put("b", utf8("x"), TIMEOUT)).isEqualTo(7);
		}
		try (KvServer server = open("data", null)) {
			assertThat(server.store().get("b", TIMEOUT)).isEqualTo(utf8("x"));
		}
	}

	@Test
	void smallRestoreLogsOneLineOfProgress() throws Exception {
		Path snapshot = snapshot();
		try (Logged log = new Logged(DatabaseImport.class.getName())) {
			open("data", snapshot).close();
			assertThat(log.lines()).filteredOn((line) -> line.startsWith("Restored ")).hasSize(1);
		}
	}

	@Test
	void databaseWithoutChecksumIsRestoredToo() throws Exception {
		byte[] file = Files.readAllBytes(snapshot());
		Path database = Files.write(this.directory.resolve("db"), Arrays.copyOf(file, file.length - TAIL_BYTES));
		try (KvServer server = open("data", database)) {
			assertThatDataIsThere(server);
		}
	}

	@Test
	void directoryThatIsNotEmptyIsRejectedAndNotChanged() throws Exception {
		Path snapshot = snapshot();
		open("data", snapshot).close();
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> open("data", snapshot))
			.withMessageContaining(this.directory.resolve("data").toString())
			.withMessageContaining("is not empty")
			.withMessageContaining("start without restoring");
		open("data", null).close();
		Files.createDirectories(this.directory.resolve("other"));
		Files.createFile(this.directory.resolve("other/notes.txt"));
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> open("other", snapshot))
			.withMessageContaining("notes.txt");
		assertThat(files("other")).containsExactly("notes.txt");
	}

	@Test
	void invalidFilesAreRejectedAndTheDirectoryIsNotCreated() throws Exception {
		byte[] file = Files.readAllBytes(snapshot());
		byte[] flipped = file.clone();
		flipped[file.length / 2] ^= 4;
		assertThatIsRefused(flipped, "the checksum at offset " + (file.length - TAIL_BYTES) + " does not match");
		assertThatIsRefused(Arrays.copyOf(flipped, file.length / 4096 / 2 * 4096), "the file ends here");
		assertThatIsRefused(Arrays.copyOf(file, file.length - 4096), "the file ends here");
		assertThatIsRefused(new byte[100_000], "is not a bbolt file");
		assertThatIsRefused("hello".getBytes(StandardCharsets.US_ASCII), "is not a bbolt file");
		ByteArrayOutputStream zipped = new ByteArrayOutputStream();
		try (GZIPOutputStream gzip = new GZIPOutputStream(zipped)) {
			gzip.write(file);
		}
		assertThatIsRefused(zipped.toByteArray(), "it is compressed");
		byte[] withoutTail = Arrays.copyOf(file, file.length - TAIL_BYTES);
		int name = new String(withoutTail, StandardCharsets.ISO_8859_1).lastIndexOf("key");
		withoutTail[name + 2] = 'x';
		assertThatIsRefused(withoutTail, "not one of etcd: it has no bucket 'key'");
	}

	private void assertThatIsRefused(byte[] content, String message) throws IOException {
		Path file = Files.write(this.directory.resolve("bad.db"), content);
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> open("data", file))
			.withMessageContaining(file.toString())
			.withMessageContaining(message);
		assertThat(this.directory.resolve("data")).doesNotExist();
	}

	/**
	 * A single changed byte is detected or harmless, and never causes another exception.
	 */
	@Test
	@Tag("integration")
	void databaseWithAChangedByteIsRejectedOrRestored() throws Exception {
		byte[] file = Files.readAllBytes(snapshot());
		byte[] database = Arrays.copyOf(file, file.length - TAIL_BYTES);
		int refused = 0;
		for (int page = 0; page < database.length; page += 4096) {
			for (int at = 0; at < 4096; at += (at < 64) ? 5 : 401) {
				refused += isRefused(database, page + at) ? 1 : 0;
			}
		}
		assertThat(refused).isGreaterThan(20);
	}

	private boolean isRefused(byte[] database, int changedAt) throws IOException {
		byte[] changed = database.clone();
		changed[changedAt] ^= 0x41;
		Path bad = Files.write(this.directory.resolve("changed.db"), changed);
		try {
			DatabaseImport.open(bad, 0, Build.CURRENT).close();
			return false;
		}
		catch (RestoreException ex) {
			assertThat(ex).hasMessageContaining(bad.toString());
			return true;
		}
	}

	@Test
	void missingFileAndDirectoryAreRejected() {
		assertThatExceptionOfType(RestoreException.class)
			.isThrownBy(() -> open("data", this.directory.resolve("nowhere")))
			.withMessageContaining("the file does not exist");
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> open("data", this.directory))
			.withMessageContaining("member/snap/db");
		assertThat(this.directory.resolve("data")).doesNotExist();
	}

	/** The restore is complete when the meta file exists. */
	@Test
	void interruptedRestoreHasToBeRepeated() throws Exception {
		Path snapshot = snapshot();
		open("data", snapshot).close();
		Path data = this.directory.resolve("data");
		Files.delete(data.resolve("meta"));
		Files.createFile(data.resolve("restore"));
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> open("data", null))
			.withMessageContaining("was interrupted");
		Files.writeString(data.resolve("db/CURRENT"), "torn");
		try (KvServer server = open("data", snapshot)) {
			assertThatDataIsThere(server);
		}
		assertThat(files("data")).doesNotContain("restore").contains("meta");
		open("data", null).close();
	}

	/** A watch from a revision after the snapshot must end instead of waiting. */
	@Test
	void increasedRevisionIsAboveThoseThatClientsKnow() throws Exception {
		Path snapshot = snapshot();
		KvServerOptions raising = options("data").restore(RestoreOptions.builder(snapshot).bumpRevision(1_000).build())
			.build();
		try (KvServer server = KvServer.open(raising)) {
			assertThat(server.status().revision()).isEqualTo(1_006);
			assertThat(server.status().compactRevision()).isEqualTo(1_006);
			BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
			try (KvStore.Watch watch = server.store()
				.watch(WatchCreateRequest.newBuilder().setKey(utf8("a")).setStartRevision(9).build(), responses::add)) {
				assertThat(watch).isNotNull();
				assertThat(responses.poll(60, TimeUnit.SECONDS)).matches(WatchResponse::getCreated);
				assertThat(responses.poll(60, TimeUnit.SECONDS))
					.matches((response) -> response.getCompactRevision() == 1_006);
			}
			assertThat(server.store().get("a", TIMEOUT)).isEqualTo(utf8("3"));
			assertThat(server.store().put("b", utf8("x"), TIMEOUT)).isEqualTo(1_007);
		}
		try (KvServer server = open("data", null)) {
			assertThat(server.store().put("b", utf8("x"), TIMEOUT)).isEqualTo(1_008);
		}
	}

	@Test
	void revisionCannotBeIncreasedBeyondTheMaximum() throws Exception {
		Path snapshot = snapshot();
		assertThatExceptionOfType(RestoreException.class).isThrownBy(() -> KvServer
			.open(options("data").restore(RestoreOptions.builder(snapshot).bumpRevision(Long.MAX_VALUE - 5).build())
				.build()))
			.withMessageContaining("revision 6 cannot be increased");
		assertThat(this.directory.resolve("data")).doesNotExist();
		assertThatIllegalArgumentException().isThrownBy(() -> RestoreOptions.builder(snapshot).bumpRevision(-1).build())
			.withMessageContaining("bumpRevision: -1");
	}

	@Test
	void restoreRequiresADataDirectory() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> KvServerOptions.builder().restore(RestoreOptions.of(Path.of("x"))).build())
			.withMessageContaining("restore");
	}

	private static void assertThatDataIsThere(KvServer server) throws Exception {
		RangeRequest all = RangeRequest.newBuilder().setKey(utf8("\0")).setRangeEnd(utf8("\0")).build();
		RangeResponse now = server.store().range(all).get(60, TimeUnit.SECONDS);
		assertThat(now.getHeader().getRevision()).isEqualTo(6);
		assertThat(now.getKvsList()).extracting((kv) -> kv.getKey().toStringUtf8()).containsExactly("a", "l", "large");
		assertThat(now.getKvs(0).getVersion()).isEqualTo(3);
		assertThat(now.getKvs(1).getLease()).isEqualTo(7);
		assertThat(now.getKvs(2).getValue().size()).isEqualTo(100_000);
		RangeResponse before = server.store().range(all.toBuilder().setRevision(3).build()).get(60, TimeUnit.SECONDS);
		assertThat(before.getKvs(0).getValue()).isEqualTo(utf8("2"));
		assertThatExceptionOfType(ExecutionException.class)
			.isThrownBy(() -> server.store().range(all.toBuilder().setRevision(2).build()).get(60, TimeUnit.SECONDS))
			.withMessageContaining("required revision has been compacted");
		assertThat(server.store().leaseKeepAlive(7).get(60, TimeUnit.SECONDS).getTTL()).isEqualTo(300);
	}

	/** Creates a snapshot at revision 6, compacted at revision 3. */
	private Path snapshot() throws Exception {
		try (KvServer server = open("original", null)) {
			server.store()
				.leaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(300).build())
				.get(60, TimeUnit.SECONDS);
			server.store().put("a", utf8("1"), TIMEOUT);
			server.store().put("a", utf8("2"), TIMEOUT);
			server.store()
				.put(PutRequest.newBuilder().setKey(utf8("l")).setValue(utf8("x")).setLease(7).build())
				.get(60, TimeUnit.SECONDS);
			server.store().put("a", utf8("3"), TIMEOUT);
			server.store().put("large", ByteString.copyFrom(new byte[100_000]), TIMEOUT);
			server.store().compact(CompactionRequest.newBuilder().setRevision(3).build()).get(60, TimeUnit.SECONDS);
			server.listen();
			return save(server);
		}
	}

	private Path save(KvServer server) throws IOException {
		try (ClosableChannel channel = new ClosableChannel(server.port())) {
			ByteString file = ByteString.EMPTY;
			Iterator<SnapshotResponse> responses = MaintenanceGrpc.newBlockingStub(channel)
				.snapshot(SnapshotRequest.getDefaultInstance());
			while (responses.hasNext()) {
				file = file.concat(responses.next().getBlob());
			}
			return Files.write(this.directory.resolve("snapshot.db"), file.toByteArray());
		}
	}

	private List<String> files(String name) throws IOException {
		try (Stream<Path> files = Files.list(this.directory.resolve(name))) {
			return files.map((file) -> file.getFileName().toString()).sorted().toList();
		}
	}

	private KvServer open(String data, @Nullable Path restoreFrom) {
		return KvServer
			.open(options(data).restore((restoreFrom != null) ? RestoreOptions.of(restoreFrom) : null).build());
	}

	private KvServerOptions.Builder options(String data) {
		return KvServerOptions.builder().port(Loopback.PORT).dataDirectory(this.directory.resolve(data));
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
