package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.server.FileTrees;
import dev.kvserver.server.internal.replication.consensus.NewerSnapshotException;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.store.storage.FileDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Three members with a simple state in one JVM, over real connections. */
@Tag("integration")
class RaftMemberTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ToyCluster cluster;

	@BeforeEach
	void start() {
		this.cluster = new ToyCluster(this.directory, 3);
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	@Test
	void proposalsOfAllMembersAreAppliedInOneOrder() {
		// With the usual timeout, the load makes a busy machine change its leader.
		this.cluster.close();
		this.cluster = new ToyCluster(this.directory.resolve("patient"), 3,
				(options) -> options.electionTimeout(Duration.ofSeconds(3)));
		this.cluster.leader();
		List<CompletableFuture<Message>> answers = new ArrayList<>();
		for (int i = 0; i < 10_000; i++) {
			answers.add(this.cluster.propose(this.cluster.member(i % 3)));
		}
		answers.forEach(CompletableFuture::join);
		this.cluster.awaitSameState();
		assertThat(this.cluster.member(0).applied().count()).isEqualTo(10_000);
	}

	@Test
	void laterReadsOnOtherMembersSeeAWrite() {
		ToyMember writer = this.cluster.leader();
		ToyMember reader = this.cluster.follower();
		for (int i = 1; i <= 100; i++) {
			this.cluster.propose(writer).join();
			CompletableFuture<Integer> seen = new CompletableFuture<>();
			reader.consensus().readIndex(new ReadBarrier.Reader() {

				@Override
				public void ready() {
					seen.complete(reader.applied().count());
				}

				@Override
				public void failed(Throwable failure) {
					seen.completeExceptionally(failure);
				}

			});
			assertThat(seen.join()).isEqualTo(i);
		}
	}

	/** The simple state ignores levels, so only the log can have noticed them. */
	@Test
	void levelIsRecordedOrRefusedBeforeItsEntryIsLogged() {
		await("level 2").until(() -> {
			raise(2);
			return this.cluster.running().stream().allMatch((member) -> member.directoryLevel() == 2);
		});
		await("a refusal").until(() -> {
			raise(3);
			return this.cluster.running()
				.stream()
				.anyMatch((member) -> member.state().failure() instanceof UnsupportedFormatException);
		});
		assertThat(this.cluster.running()).extracting(ToyMember::directoryLevel).containsOnly(2);
	}

	private void raise(int level) {
		InternalRaftRequest entry = InternalRaftRequest.newBuilder().setFormatLevel(level).build();
		this.cluster.member(0).consensus().proposer().propose(entry, Completion.of((response) -> {
		}, (failure) -> {
		}));
	}

	@Test
	void othersContinueWithoutTheLeaderWhichCatchesUpFromTheLog() {
		ToyMember first = this.cluster.leader();
		this.cluster.proposeAll(first, 100);
		first.stop();
		ToyMember second = this.cluster.leader();
		this.cluster.proposeAll(second, 100);
		first.start(false);
		this.cluster.proposeAll(first, 100);
		this.cluster.awaitSameState();
		assertThat(first.applied().count()).isEqualTo(300);
		assertThat(first.state().failure()).isNull();
	}

	@Test
	void entriesThatTheStoreHasAreNotReadAgain() {
		ToyMember member = this.cluster.follower();
		this.cluster.proposeAll(member, 100);
		long index = member.state().appliedIndex();
		member.state().flush();
		member.stop();
		member.start(false);
		assertThat(member.snapshotIndex()).isEqualTo(index);
		this.cluster.proposeAll(member, 100);
		this.cluster.awaitSameState();
		assertThat(member.applied().count()).isEqualTo(200);
	}

	/**
	 * The last entry before a snapshot may have voting members, which the state lacks.
	 */
	@Test
	void entriesThatTheStoreLacksAreReadFromTheLog() throws IOException {
		ToyMember member = this.cluster.follower();
		this.cluster.proposeAll(member, 10);
		member.state().flush();
		Path file = this.directory.resolve("m" + member.id()).resolve("state");
		byte[] older = Files.readAllBytes(file);
		shortenLog(member);
		member.stop();
		Files.write(file, older);
		member.start(false);
		this.cluster.proposeAll(member, 10);
		this.cluster.awaitSameState();
		assertThat(member.applied().count()).isEqualTo(this.cluster.proposed());
	}

	@Test
	void onlyVoterWithAnOlderLogDoesNotStartAndHasNoThreads() {
		// The other members start their threads in the background.
		this.cluster.leader();
		try (ToyCluster single = new ToyCluster(this.directory.resolve("single"), 1)) {
			ToyMember member = single.leader();
			Path log = this.directory.resolve("single/m1/raft/log");
			FileTrees.copy(log, this.directory.resolve("older"));
			single.proposeAll(member, 1);
			member.stop();
			FileTrees.copy(this.directory.resolve("older"), log);
			Set<Thread> before = nodeThreads();
			assertThatThrownBy(() -> member.start(false)).hasMessageContaining("which this member has acknowledged");
			await("the end of the threads").until(() -> before.containsAll(nodeThreads()));
		}
	}

	@Test
	void interruptedThreadWaitsUntilTheNodeHasStopped() {
		for (ToyMember member : this.cluster.running()) {
			Thread.currentThread().interrupt();
			member.stop();
			assertThat(Thread.interrupted()).isTrue();
		}
		await("the end of the nodes").until(() -> Thread.getAllStackTraces()
			.values()
			.stream()
			.flatMap(Stream::of)
			.noneMatch((call) -> call.getClassName().endsWith("NodeImpl") && call.getMethodName().equals("join")));
	}

	@Test
	@EnabledOnOs(value = OS.LINUX, disabledReason = "The open files are read from /proc")
	void memberThatCannotBeOpenedHasNoOpenFiles() throws IOException {
		ToyMember member = this.cluster.follower();
		shortenLog(member);
		member.stop();
		Files.write(this.directory.resolve("m" + member.id()).resolve("snapshot").resolve("mark"), new byte[3]);
		long before = openFiles();
		for (int i = 0; i < 10; i++) {
			assertThatThrownBy(() -> member.start(false)).hasMessageContaining("mark is damaged");
		}
		// The other members may have opened some meanwhile.
		assertThat(openFiles()).isLessThan(before + 10);
	}

	private static long openFiles() throws IOException {
		try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
			return files.filter((file) -> Files.isRegularFile(file)).count();
		}
	}

	private static Set<Thread> nodeThreads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().matches("JRaft.*Disruptor.*"))
			.collect(Collectors.toSet());
	}

	/** The log of the leader is too short for the other member afterwards. */
	private void fallBehind(ToyMember behind) {
		this.cluster.proposeAll(behind, 10);
		behind.stop();
		leaveBehind();
	}

	private void leaveBehind() {
		for (int i = 0; i < 4; i++) {
			shortenLog(this.cluster.leader());
		}
	}

	private void shortenLog(ToyMember member) {
		long before = member.snapshotIndex();
		this.cluster.proposeAll(member, ToyMember.SNAPSHOT_ENTRIES + 10);
		// After an election, no snapshot is taken until the next proposal.
		do {
			long term = term();
			this.cluster.proposeAll(member, 1);
			await("a shorter log").until(() -> member.snapshotIndex() > before || term() != term);
		}
		while (member.snapshotIndex() == before);
	}

	private static void awaitSnapshot(ToyMember member) {
		await("a snapshot").until(() -> member.state().failure() instanceof NewerSnapshotException);
	}

	@Test
	void logIsShortenedAlthoughAMemberCanNeverOpenTheState() throws IOException {
		ToyMember behind = this.cluster.follower();
		fallBehind(behind);
		// Each leader counts from its own first transfer.
		List<Long> terms = new ArrayList<>(List.of(term()));
		while (terms.size() < 3 || !terms.get(terms.size() - 3).equals(terms.get(terms.size() - 1))) {
			behind.start(false);
			awaitSnapshot(behind);
			behind.stop();
			Files.delete(this.directory.resolve("m" + behind.id()).resolve("snapshot").resolve("received-mark"));
			this.cluster.advance(Duration.ofMinutes(6));
			terms.add(term());
		}
		shortenLog(this.cluster.leader());
	}

	@Test
	void logIsKeptUntilAMemberThatHasReceivedTheStateHasCaughtUp() {
		ToyMember behind = this.cluster.follower();
		fallBehind(behind);
		long term = term();
		behind.start(false);
		awaitSnapshot(behind);
		behind.stop();
		ToyMember leader = this.cluster.leader();
		long sent = leader.state().appliedIndex();
		long kept = leader.snapshotIndex();
		this.cluster.proposeAll(leader, 10 * ToyMember.SNAPSHOT_ENTRIES);
		behind.dropEntries((request) -> request.getEntriesCount() > 0 && request.getPrevLogIndex() > sent);
		behind.start(false);
		await("the first entries").until(() -> behind.state().appliedIndex() > sent || term() != term);
		for (int i = 0; i < 100; i++) {
			this.cluster.proposeAll(this.cluster.leader(), 10);
		}
		// Another leader does not know of the transfer.
		if (term() == term) {
			assertThat(leader.snapshotIndex()).isEqualTo(kept);
			behind.dropEntries((request) -> false);
			await("a shorter log").until(() -> leader.snapshotIndex() > kept || term() != term);
		}
	}

	@Test
	void formerLeaderKeepsNoLogForAMemberThatHasReceivedItsState() {
		ToyMember behind = this.cluster.follower();
		fallBehind(behind);
		behind.start(false);
		awaitSnapshot(behind);
		behind.stop();
		ToyMember sender = this.cluster.leader();
		this.cluster.makeLeader(this.cluster.follower());
		shortenLog(sender);
	}

	private long term() {
		return this.cluster.leader().consensus().leadership().term();
	}

	@Test
	void memberFarBehindReceivesTheWholeState() {
		ToyMember behind = this.cluster.follower();
		fallBehind(behind);
		behind.start(false);
		awaitSnapshot(behind);
		behind.stop();
		behind.start(false);
		assertThat(behind.applied().count()).isGreaterThan(10);
		this.cluster.proposeAll(behind, 10);
		this.cluster.awaitSameState();
		assertThat(behind.applied().count()).isEqualTo(this.cluster.proposed());
	}

	@Test
	void memberRefusesADamagedStateAndReceivesThatOfTheNextLeader() {
		ToyMember behind = this.cluster.follower();
		fallBehind(behind);
		// Either of the others can lead when the member starts.
		this.cluster.running().forEach((member) -> member.state().setDamaged(true));
		try (LogMessages messages = new LogMessages("dev.kvserver.raft.internal.snapshot")) {
			behind.start(false);
			await("a refusal").until(() -> messages.contain("keeps its own data") || behind.state().failure() != null);
		}
		assertThat(behind.state().failure()).isNull();
		ToyMember damaged = this.cluster.leader();
		this.cluster.running().forEach((member) -> member.state().setDamaged(member == damaged));
		damaged.stop();
		awaitSnapshot(behind);
		behind.reopenIfFailed();
		this.cluster.proposeAll(behind, 10);
		this.cluster.awaitSameState();
	}

	/** The new URL is only in the state that the member has to fetch from there. */
	@Test
	void memberReceivesTheStateOfALeaderWhoseUrlHasChanged() {
		ToyMember behind = this.cluster.follower();
		fallBehind(behind);
		behind.setOutdatedUrls(true);
		behind.start(false);
		awaitSnapshot(behind);
		behind.stop();
		behind.setOutdatedUrls(false);
		behind.start(false);
		this.cluster.awaitSameState();
	}

	@Test
	void proposalsThatALostLeaderHasTakenAreAppliedOnce() {
		ToyMember former = this.cluster.leader();
		ToyMember follower = this.cluster.follower();
		List<ToyMember> others = this.cluster.running().stream().filter((each) -> each != former).toList();
		// Some proposals can reach a follower and survive. The last one does not.
		long term = former.consensus().leadership().term();
		AtomicBoolean cut = new AtomicBoolean();
		AtomicBoolean dropped = new AtomicBoolean();
		others.forEach((each) -> each.dropEntries((request) -> {
			boolean drops = cut.get() && request.getTerm() == term && request.getEntriesCount() > 0;
			dropped.compareAndSet(false, drops);
			return drops;
		}));
		List<CompletableFuture<Message>> answers = new ArrayList<>();
		for (int i = 0; i < 200; i++) {
			answers.add(this.cluster.propose(follower));
		}
		cut.set(true);
		answers.add(this.cluster.propose(follower));
		await("entries that only the leader has").untilTrue(dropped);
		former.isolate(true);
		answers.forEach(CompletableFuture::join);
		former.isolate(false);
		// That cuts all connections, which would lose a proposal that is sent now.
		this.cluster.awaitSameState();
		this.cluster.proposeAll(follower, 1);
		this.cluster.awaitSameState();
		assertThat(follower.applied().numbers()).doesNotHaveDuplicates().hasSize(this.cluster.proposed());
	}

	@Test
	void formerLeaderDiscardsItsOwnEntriesWhenItReceivesTheState() {
		ToyMember former = this.cluster.leader();
		this.cluster.proposeAll(former, 10);
		former.isolate(true);
		former.stop();
		long end = appendUncommitted(former, 5 * ToyMember.SNAPSHOT_ENTRIES);
		leaveBehind();
		// The state then reaches further than the snapshot of SOFAJRaft.
		this.cluster.proposeAll(this.cluster.leader(), 10);
		former.isolate(false);
		former.start(false);
		awaitSnapshot(former);
		former.stop();
		former.start(false);
		assertThat(former.state().appliedIndex()).isLessThan(end);
		this.cluster.proposeAll(this.cluster.leader(), 10);
		this.cluster.awaitSameState();
		assertThat(former.applied().numbers()).doesNotContain(-1);
	}

	/**
	 * Appends entries as a leader does that has lost the others, and returns the last
	 * index. A running one would step down after an unknown number of them.
	 */
	private long appendUncommitted(ToyMember stopped, int count) {
		Path files = this.directory.resolve("m" + stopped.id()).resolve("raft");
		RaftLog log = RaftLog.open(new FileDisk(), MemberFiles.log(files), 0, Runnable::run);
		InternalRaftRequest request = InternalRaftRequest.newBuilder()
			.setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("-1")))
			.build();
		long last = log.getLastLogIndex();
		List<LogEntry> entries = new ArrayList<>();
		for (int i = 1; i <= count; i++) {
			LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
			entry.setId(new LogId(last + i, stopped.state().appliedTerm()));
			entry.setData(ByteBuffer.wrap(LoggedRequest.encode(0, 0, request)));
			entries.add(entry);
		}
		assertThat(log.appendEntries(entries)).isEqualTo(count);
		log.shutdown();
		return last + count;
	}

}
