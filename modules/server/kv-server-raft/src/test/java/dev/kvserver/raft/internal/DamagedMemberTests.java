package dev.kvserver.raft.internal;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvServerStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The files of the leader are damaged while another member is behind. */
@Tag("more-integration")
class DamagedMemberTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final int SNAPSHOT_ENTRIES = 20;

	private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(10_000));

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@Test
	void leaderWithADamagedStoreLeavesAndTheOthersContinue() throws IOException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3)) {
			IntStream.range(0, 3).forEach((member) -> cluster.launch(member, DamagedMemberTests::shortLog));
			cluster.awaitReady();
			int behind = stopFollower(cluster);
			put(cluster, cluster.leader(), SNAPSHOT_ENTRIES, VALUE);
			// A snapshot removes the entries before the previous one.
			for (int i = 0; i < 3; i++) {
				cluster.running().forEach(cluster::shortenLog);
			}
			int damaged = cluster.leader();
			long id = cluster.get(damaged).status().memberId();
			changeValues(cluster.directory(damaged).resolve("db"));
			cluster.launch(behind, DamagedMemberTests::shortLog);

			await("the end of the leader").until(() -> !cluster.get(damaged).health().up());
			assertThat(cluster.get(damaged).health().toString()).contains("the store is damaged", ".sst",
					"etcdctl member remove " + Long.toHexString(id));
			awaitService(cluster, behind, damaged);
			cluster.stop(damaged);
			assertThatExceptionOfType(StorageException.class).isThrownBy(() -> cluster.launch(damaged))
				.withMessageContaining("the store is damaged")
				.withMessageContaining("etcdctl member remove")
				.withCauseInstanceOf(MembershipException.class);
		}
	}

	@Test
	void leaderWithADamagedLogLeavesAndTheOthersContinue() throws IOException {
		try (ServerCluster cluster = new ServerCluster(this.directory, 3).startAll()) {
			int behind = stopFollower(cluster);
			int damaged = cluster.leader();
			// Up to 16 MB can wait for the follower in messages that were read before the
			// damage. The leader has to read the rest from its log.
			put(cluster, damaged, 2_000, VALUE);
			changeValues(cluster.directory(damaged).resolve("log"));
			cluster.launch(behind);
			await("a failed attempt to return")
				.until(() -> cluster.get(damaged).health().reason().contains("is damaged at offset"));
			awaitService(cluster, behind, damaged);
		}
	}

	private static void shortLog(PeerOptions.Builder options) {
		options.snapshotEntries(SNAPSHOT_ENTRIES).catchUpEntries(1);
	}

	private static int stopFollower(ServerCluster cluster) {
		int follower = cluster.follower();
		cluster.stop(follower);
		return follower;
	}

	private static void put(ServerCluster cluster, int member, int count, ByteString value) {
		IntStream.range(0, count)
			.mapToObj((i) -> cluster.get(member)
				.store()
				.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key" + i)).setValue(value).build()))
			.toList()
			.forEach(CompletableFuture::join);
	}

	/**
	 * Changes one byte of a value every 100 KB, in all files below a directory. A
	 * compaction can replace files meanwhile, so the new ones are changed, too.
	 */
	private static void changeValues(Path directory) throws IOException {
		Set<Path> changed = new HashSet<>();
		for (int before = -1; before < changed.size();) {
			before = changed.size();
			for (Path file : dataFiles(directory.toFile())) {
				if (changed.add(file)) {
					changeValuesIn(file);
				}
			}
		}
	}

	/** Unlike {@code Files.walk}, this does not fail if a file is deleted. */
	private static List<Path> dataFiles(File file) {
		File[] children = file.listFiles();
		if (children != null) {
			return Stream.of(children).flatMap((child) -> dataFiles(child).stream()).toList();
		}
		return file.getName().matches(".*\\.(sst|log)") ? List.of(file.toPath()) : List.of();
	}

	private static void changeValuesIn(Path path) throws IOException {
		String part = "v".repeat(100);
		try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
			String content = Files.readString(path, StandardCharsets.ISO_8859_1);
			for (int at = content.indexOf(part); at >= 0; at = content.indexOf(part, at + 100_000)) {
				file.write(ByteBuffer.wrap(new byte[] { 'w' }), at);
			}
		}
		catch (NoSuchFileException ignored) {
			// Its values are in a new file.
		}
	}

	/** Waits until the member that was behind has all data and takes writes. */
	private static void awaitService(ServerCluster cluster, int behind, int damaged) {
		int healthy = 3 - behind - damaged;
		long revision = cluster.get(healthy).status().revision();
		await("the data").until(() -> cluster.status(behind, KvServerStatus::revision) >= revision);
		await("a write").ignoreExceptions()
			.untilAsserted(() -> cluster.get(behind).store().put("after", VALUE, TIMEOUT));
		RangeRequest all = RangeRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8("key"))
			.setRangeEnd(ByteString.copyFromUtf8("kez"))
			.build();
		assertThat(cluster.get(behind).store().range(all).join().getKvsList()).isNotEmpty()
			.allMatch((key) -> key.getValue().equals(VALUE));
	}

}
