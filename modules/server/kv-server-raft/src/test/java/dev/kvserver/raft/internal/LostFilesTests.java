package dev.kvserver.raft.internal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import ch.qos.logback.classic.Level;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.server.FileTrees;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.DataLayout;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Parts of the data directory of a member are lost or replaced. The last write is only on
 * this member and on one that is down, so this one must not elect the third.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("more-integration")
class LostFilesTests {

	private static final int DAMAGED = 0;

	private static final int BEHIND = 1;

	private static final int COMPLETE = 2;

	private static final ByteString NEW = ByteString.copyFromUtf8("new");

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final List<String> PARTS = List.of("meta", "progress", "db", "snapshot", "log/raft/log",
			"log/raft/vote");

	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@BeforeAll
	void write(@TempDir Path temporary) {
		this.directory = temporary;
		try (ServerCluster other = new ServerCluster(temporary.resolve("other"), 1).startAll()) {
			other.shortenLog(DAMAGED);
		}
		this.cluster = new ServerCluster(temporary, 3).startAll();
		this.cluster.shortenLog(DAMAGED);
		this.cluster.stop(DAMAGED);
		FileTrees.copy(this.cluster.directory(DAMAGED), temporary.resolve("older"));
		this.cluster.stop(BEHIND);
		this.cluster.launch(DAMAGED);
		this.cluster.shortenLog(DAMAGED);
		this.cluster.get(DAMAGED).store().put("key", NEW, TIMEOUT);
		this.cluster.close();
		for (int i = 0; i < 3; i++) {
			FileTrees.copy(this.cluster.directory(i), saved(i));
		}
	}

	private Path saved(int member) {
		return this.directory.resolve("saved" + member);
	}

	@BeforeEach
	void restore() {
		for (int i = 0; i < 3; i++) {
			FileTrees.copy(saved(i), this.cluster.directory(i));
		}
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	/**
	 * No member can notice that it has lost everything, or that both copies of its
	 * progress are older. With the ids of another cluster as well, it is a member of that
	 * one.
	 */
	@ParameterizedTest
	@EnumSource
	void memberFailsOrRemembersWhatItHasAcknowledged(Loss loss) {
		MemberProgress promised = progress();
		for (int chosen = 1; chosen < (1 << PARTS.size()) - 1; chosen++) {
			List<String> parts = parts(chosen);
			if (parts.containsAll(List.of("progress", "db"))
					&& (loss == Loss.OLDER || (loss == Loss.OF_OTHER_CLUSTER && parts.contains("meta")))) {
				continue;
			}
			FileTrees.copy(saved(DAMAGED), this.cluster.directory(DAMAGED));
			parts.forEach((part) -> lose(loss, part));
			try {
				this.cluster.launch(DAMAGED);
				this.cluster.stop(DAMAGED);
			}
			catch (StorageException | MembershipException ex) {
				assertThat(ex).as("%s", parts).hasMessageNotContaining("from a backup");
				continue;
			}
			MemberProgress kept = progress();
			assertThat(kept.owner() == promised.owner() && kept.history().equals(promised.history())
					&& kept.term() >= promised.term() && !promised.isAfter(kept.lastIndex(), kept.lastTerm()))
				.as("%s: %s instead of %s", parts, kept, promised)
				.isTrue();
		}
	}

	private static List<String> parts(int chosen) {
		return IntStream.range(0, PARTS.size()).filter((i) -> (chosen & (1 << i)) != 0).mapToObj(PARTS::get).toList();
	}

	private void lose(Loss loss, String part) {
		Path path = this.cluster.directory(DAMAGED).resolve(part);
		switch (loss) {
			case MISSING -> FileTrees.delete(path);
			case EMPTIED -> FileTrees.empty(path);
			case OLDER -> FileTrees.copy(this.directory.resolve("older").resolve(part), path);
			case OF_OTHER_MEMBER -> FileTrees.copy(saved(BEHIND).resolve(part), path);
			case OF_OTHER_CLUSTER -> FileTrees.copy(this.directory.resolve("other/app-0").resolve(part), path);
		}
	}

	private MemberProgress progress() {
		MemberIdentity any = new MemberIdentity(0, 0);
		try (DataDirectory data = DataDirectory.open(new FileDisk(), this.cluster.directory(DAMAGED), null, any,
				Build.CURRENT)) {
			return requireNonNull(
					ProgressFiles.of(data, DataLayout.of(this.cluster.directory(DAMAGED), null), false).read());
		}
	}

	@Test
	void memberWithoutTheFilesOfItsLogIsToldToBeReplaced() {
		FileTrees.empty(this.cluster.directory(DAMAGED).resolve("log"));
		assertThatThrownBy(() -> this.cluster.launch(DAMAGED)).hasMessageContaining("is missing")
			.hasCauseInstanceOf(MembershipException.class)
			.hasMessageContaining("etcdctl member remove");
	}

	@Test
	void memberWhoseStoreCannotBeOpenedIsToldToBeReplaced() throws IOException {
		Files.write(this.cluster.directory(DAMAGED).resolve("db/CURRENT"), new byte[3]);
		assertThatThrownBy(() -> this.cluster.launch(DAMAGED)).hasMessageContaining("the store is damaged")
			.hasCauseInstanceOf(MembershipException.class)
			.hasMessageContaining("etcdctl member remove");
	}

	@Test
	void memberWithADamagedLogIsToldToBeReplaced() throws IOException {
		try (Stream<Path> segments = Files.list(this.cluster.directory(DAMAGED).resolve("log/raft/log"));
				RandomAccessFile first = new RandomAccessFile(segments.sorted().findFirst().orElseThrow().toFile(),
						"rw")) {
			first.seek(520);
			first.writeLong(-1);
		}
		assertThatThrownBy(() -> this.cluster.launch(DAMAGED)).hasMessageContaining("is damaged at offset")
			.hasMessageContaining("etcdctl member remove")
			.hasMessageNotContaining("backup");
	}

	@Test
	void memberWithAnOlderLogElectsNoLeaderWithoutItsLastWriteAndReceivesItAgain() {
		lose(Loss.OLDER, "log/raft/log");
		lose(Loss.OLDER, "db");
		lose(Loss.OLDER, "snapshot");
		try (LogMessages votes = new LogMessages(NodeImpl.class.getName(), Level.INFO)) {
			this.cluster.launch(DAMAGED, BEHIND);
			String candidate = "received PreVoteResponse from "
					+ MemberNames.of(this.cluster.get(DAMAGED).status().memberId());
			await("two elections")
				.until(() -> votes.count(candidate) >= 2 || this.cluster.get(BEHIND).status().leaderId() != 0);
		}
		assertThat(this.cluster.get(BEHIND).status().leaderId()).isZero();
		this.cluster.launch(COMPLETE);
		await("the last write").ignoreExceptionsInstanceOf(KvException.class)
			.until(() -> NEW.equals(this.cluster.get(DAMAGED).store().get("key", TIMEOUT)));
		this.cluster.stop(COMPLETE);
		await("a write without the complete member").ignoreExceptionsInstanceOf(KvException.class)
			.until(() -> this.cluster.get(DAMAGED).store().put("other", NEW, TIMEOUT) > 0);
	}

	@Test
	void lastMemberContinuesWithItsStoreIfAClusterIsForced() {
		FileTrees.delete(this.cluster.directory(DAMAGED).resolve("log"));
		this.cluster.launch(DAMAGED, (peers) -> peers.forceNewCluster(true));
		assertThat(this.cluster.get(DAMAGED).store().get("key", TIMEOUT)).isEqualTo(NEW);
	}

	/** What has happened to a part of the directory. */
	enum Loss {

		MISSING, EMPTIED, OLDER, OF_OTHER_MEMBER, OF_OTHER_CLUSTER

	}

}
