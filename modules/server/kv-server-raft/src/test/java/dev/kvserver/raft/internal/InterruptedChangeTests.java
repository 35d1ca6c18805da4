package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A member dies during a change of the members. The build runs a few cases, and
 * {@code -Dkv.interruptions=N} runs N more, of about 900, in a random order.
 */
@Tag("more-integration")
class InterruptedChangeTests {

	/** No change has more entries. As a step, it means after the response. */
	private static final int ANSWERED = 5;

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	static List<Arguments> cases() {
		List<Arguments> cases = new ArrayList<>();
		for (Kind kind : Kind.values()) {
			for (int size = kind.minSize; size <= 5; size++) {
				for (int step = 0; step <= ANSWERED; step++) {
					for (int victim = 0; victim <= size; victim++) {
						cases.add(Arguments.of(kind, size, step, victim));
					}
				}
			}
		}
		Collections.shuffle(cases);
		cases.subList(Math.min(cases.size(), Integer.getInteger("kv.interruptions", 0)), cases.size()).clear();
		cases.addAll(List.of(Arguments.of(Kind.PROMOTE, 2, ANSWERED, 0), Arguments.of(Kind.PROMOTE, 3, 2, 0),
				Arguments.of(Kind.ADD, 2, ANSWERED, 0), Arguments.of(Kind.REMOVE_BESIDE_DEAD, 4, ANSWERED, 1),
				Arguments.of(Kind.REMOVE_FOLLOWER, 4, 1, 0), Arguments.of(Kind.REMOVE_LEADER, 2, ANSWERED, 0),
				Arguments.of(Kind.REMOVE_FOLLOWER, 2, ANSWERED, 1)));
		return cases;
	}

	/**
	 * Runs a case.
	 * @param size the number of voters
	 * @param step the number of entries that the followers get before the member dies
	 * @param victim 0 for the leader, then the followers, then the new member
	 */
	@ParameterizedTest
	@MethodSource("cases")
	void listedMajorityContinues(Kind kind, int size, int step, int victim) {
		try (ToyCluster cluster = new ToyCluster(this.directory, size)) {
			List<ToyMember> members = new ArrayList<>(cluster.running());
			ToyMember leader = cluster.leader();
			Collections.swap(members, 0, members.indexOf(leader));
			members.add(cluster.add());
			InternalRaftRequest.Builder change = prepare(kind, members);
			cluster.proposeAll(leader, 1);
			long last = leader.node().jraft().getLastLogIndex() + step;
			AtomicBoolean reached = new AtomicBoolean();
			members.forEach((member) -> member.dropEntries((request) -> {
				boolean later = step < ANSWERED && request.getPrevLogIndex() + request.getEntriesCount() > last;
				reached.compareAndSet(false, later);
				return later;
			}));
			CompletableFuture<Message> answer = ToyCluster.change(members.get(Math.min(size - 1, 1)), change);
			await("the step").until(() -> reached.get() || answer.isDone());
			kill(members.get(victim));
			members.forEach((member) -> member.dropEntries((request) -> false));
			boolean answered = succeeded(answer);
			if (kind == Kind.ADD && victim < size && answered) {
				members.get(size).start(true);
			}
			Set<Long> promised = votersAfter(change, members.subList(0, size));
			if (answered && isMajority(cluster.running(), promised)) {
				List<CompletableFuture<Message>> writes = new ArrayList<>();
				await("a write without the victim").until(() -> write(cluster, writes));
				await("the change in each list").until(() -> cluster.running()
					.stream()
					.filter((member) -> promised.contains(member.id()))
					.allMatch((member) -> listedVoters(member).equals(promised)));
			}
			else {
				awaitWrite(cluster, members.get(victim), victim == size && kind != Kind.PROMOTE);
			}
		}
	}

	private static Set<Long> votersAfter(InternalRaftRequest.Builder change, List<ToyMember> before) {
		Set<Long> voters = before.stream().map(ToyMember::id).collect(Collectors.toCollection(HashSet::new));
		if (change.hasMemberRemove()) {
			voters.remove(change.getMemberRemove().getID());
		}
		else if (!change.getMemberAdd().getIsLearner()) {
			voters.add(change.getMemberAdd().getID());
		}
		return voters;
	}

	private static InternalRaftRequest.Builder prepare(Kind kind, List<ToyMember> members) {
		ToyMember leader = members.get(0);
		ToyMember added = members.get(members.size() - 1);
		if (kind == Kind.PROMOTE) {
			ToyCluster.change(leader, addition(added, true)).join();
			added.start(true);
			await("the learner").until(() -> added.state().appliedIndex() > 0);
		}
		if (kind == Kind.REMOVE_DEAD || kind == Kind.REMOVE_BESIDE_DEAD) {
			kill(members.get(2));
		}
		return switch (kind) {
			case ADD, PROMOTE -> addition(added, false);
			case ADD_LEARNER -> addition(added, true);
			case REMOVE_LEADER -> removal(leader);
			case REMOVE_FOLLOWER, REMOVE_BESIDE_DEAD -> removal(members.get(1));
			case REMOVE_DEAD -> removal(members.get(2));
		};
	}

	private static InternalRaftRequest.Builder addition(ToyMember member, boolean learner) {
		return InternalRaftRequest.newBuilder().setMemberAdd(member.member(learner));
	}

	private static InternalRaftRequest.Builder removal(ToyMember member) {
		return InternalRaftRequest.newBuilder().setMemberRemove(MemberRemoveRequest.newBuilder().setID(member.id()));
	}

	/** Stops a member without a last message. */
	private static void kill(ToyMember member) {
		if (member.isRunning()) {
			member.consensus().isolate(true);
			member.node().close();
			member.stop();
		}
	}

	/**
	 * The victim only starts again if the others are no majority of the voters that they
	 * list.
	 */
	private static void awaitWrite(ToyCluster cluster, ToyMember victim, boolean neverStarted) {
		List<CompletableFuture<Message>> writes = new ArrayList<>();
		AtomicBoolean restarted = new AtomicBoolean(neverStarted);
		await("a write").until(() -> {
			boolean written = write(cluster, writes);
			if (!hasListedMajority(cluster.running()) && !restarted.getAndSet(true)) {
				victim.start(true);
			}
			return written || (restarted.get() && !victim.isRunning() && !hasListedMajority(cluster.running()));
		});
	}

	/**
	 * Adds a write if there is a leader. Members stop when they know of their removal.
	 * @return whether one of the writes has succeeded
	 */
	private static boolean write(ToyCluster cluster, List<CompletableFuture<Message>> writes) {
		for (ToyMember member : cluster.running()) {
			if (member.state().isRemoved(member.id()) || member.state().failure() != null) {
				kill(member);
			}
			else if (member.consensus().leadership().isLeading()) {
				writes.add(cluster.propose(member));
			}
		}
		return writes.stream().anyMatch(InterruptedChangeTests::succeeded);
	}

	private static boolean succeeded(CompletableFuture<?> call) {
		return call.isDone() && !call.isCompletedExceptionally();
	}

	private static boolean hasListedMajority(List<ToyMember> running) {
		return !running.isEmpty() && running.stream().allMatch((member) -> isMajority(running, listedVoters(member)));
	}

	private static boolean isMajority(List<ToyMember> running, Set<Long> voters) {
		return 2 * running.stream().map(ToyMember::id).filter(voters::contains).count() > voters.size();
	}

	private static Set<Long> listedVoters(ToyMember member) {
		return member.state()
			.members()
			.stream()
			.filter((known) -> !known.getIsLearner())
			.map(Member::getID)
			.collect(Collectors.toSet());
	}

	/** It would not start an election, and the others need its vote. */
	@Test
	void memberDoesNotGetTheConfigurationWithoutItBeforeTheOthers() {
		try (ToyCluster cluster = new ToyCluster(this.directory, 4)) {
			List<ToyMember> members = new ArrayList<>(cluster.running());
			ToyMember leader = cluster.leader();
			members.remove(leader);
			ToyMember removed = members.remove(0);
			members.forEach((member) -> member.dropEntries((request) -> request.getEntriesList()
				.stream()
				.anyMatch((entry) -> entry.getPeersCount() == 3 && entry.getOldPeersCount() == 0)));
			CompletableFuture<Message> answer = ToyCluster.change(leader, removal(removed));
			await("the commit of the joint configuration").until(() -> members.stream()
				.allMatch((member) -> member.configuredVoters().size() == 3
						&& member.node().committedIndex() == member.node().jraft().getLastLogIndex()));
			kill(leader);
			members.forEach((member) -> member.dropEntries((request) -> false));
			cluster.proposeAll(cluster.leader(), 1);
			assertThat(answer).isCompletedExceptionally();
		}
	}

	enum Kind {

		ADD(1), ADD_LEARNER(1), PROMOTE(1), REMOVE_FOLLOWER(2), REMOVE_LEADER(2), REMOVE_DEAD(3), REMOVE_BESIDE_DEAD(4);

		private final int minSize;

		Kind(int minSize) {
			this.minSize = minSize;
		}

	}

}
