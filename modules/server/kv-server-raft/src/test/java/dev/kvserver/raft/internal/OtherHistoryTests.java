package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.server.FileTrees;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Members with the same ids, but with data that has different histories. */
@Tag("integration")
class OtherHistoryTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@BeforeEach
	void create() {
		this.cluster = new ServerCluster(this.directory, 3);
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	@Test
	void lastCopyIsKeptIfTheOthersFormANewCluster() throws IOException {
		start(0, 1, 2);
		put(2, "old");
		this.cluster.close();
		this.cluster.lose(0, 1);
		start(0, 1);
		put(0, "new");
		start(2);
		assertKeepsItsData("the cluster was formed twice", "old");
	}

	@Test
	void lastCopyIsKeptIfTheOthersStartWithOlderCopies() {
		start(0, 1, 2);
		put(2, "older");
		this.cluster.stop(0, 1);
		for (int i = 0; i < 2; i++) {
			FileTrees.copy(this.cluster.directory(i), this.directory.resolve("copy" + i));
		}
		start(0, 1);
		put(2, "old");
		this.cluster.isolate(2);
		long term = this.cluster.get(2).status().term();
		this.cluster.close();
		for (int i = 0; i < 2; i++) {
			FileTrees.copy(this.directory.resolve("copy" + i), this.cluster.directory(i));
			VoteFile.create(MemberFiles.vote(this.cluster.directory(i).resolve("log/raft")), term + 1);
		}
		start(0, 1);
		put(0, "new");
		start(2);
		assertKeepsItsData("lacks the committed entry", "old");
	}

	private void assertKeepsItsData(String reason, String value) {
		await("the end of the member").until(() -> !this.cluster.get(2).health().up());
		assertThat(this.cluster.get(2).health().reason()).contains(reason, "force-new-cluster");
		assertThat(get(0)).isEqualTo("new");
		this.cluster.close();
		this.cluster.customize((options) -> options);
		this.cluster.launch(2, (peers) -> peers.forceNewCluster(true));
		assertThat(get(2)).isEqualTo(value);
	}

	@Test
	void membersThatRestoreTheSameSnapshotFormAClusterAndAnEmptyOneReceivesIt() throws IOException {
		Path snapshot = snapshot("saved");
		restore(snapshot, 0, 1);
		assertThat(get(1)).isEqualTo("saved");
		this.cluster.customize((options) -> options);
		start(2);
		await("the data").ignoreExceptions()
			.until(() -> get(2).equals("saved") && ServerInternals.of(this.cluster.get(2)).hasJoined());
		this.cluster.stop(0);
		put(2, "new");
		start(0);
		assertThat(get(0)).isEqualTo("new");
	}

	@Test
	void memberThatRestoresAnotherSnapshotDoesNotJoin() throws IOException {
		Path first = snapshot("first");
		Path second = snapshot("second");
		try (LogMessages messages = new LogMessages(HistoryGuard.class.getName())) {
			restore(first, 0);
			restore(second, 2);
			await("a warning").until(() -> messages.contain("not restored from the same snapshot"));
		}
		assertThat(this.cluster.get(0).status().leaderId()).isZero();
		restore(first, 1);
		put(0, "new");
		assertKeepsItsData("not restored from the same snapshot", "second");
	}

	/** It has lost what it has acknowledged since the first time. */
	@Test
	void memberThatRestoresAgainDoesNotVote() throws IOException {
		Path snapshot = snapshot("saved");
		restore(snapshot, 0, 1, 2);
		await("the name of the member").until(ServerInternals.of(this.cluster.get(2))::hasJoined);
		this.cluster.lose(2);
		restore(snapshot, 2);
		await("the end of the member").until(() -> !this.cluster.get(2).health().up());
		assertThat(this.cluster.get(2).health().reason()).contains("its data is gone");
	}

	private Path snapshot(String value) throws IOException {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
			server.store().put("key", ByteString.copyFromUtf8(value), TIMEOUT);
			return server.saveSnapshot(this.directory.resolve(value)).file();
		}
	}

	private void restore(Path snapshot, int... members) {
		this.cluster.customize((options) -> options.restore(RestoreOptions.of(snapshot)));
		start(members);
	}

	private void start(int... members) {
		for (int member : members) {
			this.cluster.launch(member,
					(peers) -> peers.startWithMajority(true).electionTimeout(Duration.ofMillis(250)));
		}
	}

	private void put(int member, String value) {
		await("a write").ignoreExceptionsInstanceOf(KvException.class)
			.until(() -> this.cluster.get(member).store().put("key", ByteString.copyFromUtf8(value), TIMEOUT) > 0);
	}

	private String get(int member) {
		return requireNonNull(this.cluster.get(member).store().get("key", TIMEOUT)).toStringUtf8();
	}

}
