package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.NewerSnapshotException;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.options.PeerOptions;

import static dev.kvserver.testing.Waiting.await;

/**
 * Raft nodes with simple states and real connections, to test the consensus without
 * servers.
 */
final class ToyCluster implements AutoCloseable {

	/** The threads of test clients. */
	static final ExecutorService THREADS = DaemonThreads.cachedPool("client");

	private final long clusterId = ThreadLocalRandom.current().nextLong();

	private final Path directory;

	private final List<ToyMember> members = new ArrayList<>();

	private final AtomicInteger lastNumber = new AtomicInteger();

	private final AtomicLong aheadNanos = new AtomicLong();

	/** The members of the cluster according to the states. */
	private volatile List<Member> agreed = List.of();

	private final Set<Long> former = ConcurrentHashMap.newKeySet();

	ToyCluster(Path directory, int size) {
		this(directory, size, UnaryOperator.identity());
	}

	ToyCluster(Path directory, int size, UnaryOperator<PeerOptions.Builder> options) {
		this.directory = directory;
		for (int i = 0; i < size; i++) {
			add();
		}
		this.agreed = this.members.stream().map((member) -> member.member(false)).toList();
		this.members.forEach((member) -> member.start(options));
	}

	/** Creates a member that does not run and does not belong to the cluster yet. */
	ToyMember add() {
		long id = 1L + this.members.size();
		ToyMember member = new ToyMember(new MemberIdentity(this.clusterId, id), this.directory.resolve("m" + id),
				this);
		this.members.add(member);
		return member;
	}

	/** Changes the members of the cluster in all states. */
	void agree(List<Member> next) {
		this.agreed.forEach((member) -> this.former.add(member.getID()));
		this.agreed = next;
		running().forEach((member) -> member.consensus().membersChanged());
	}

	/** Whether a member belongs to the cluster, or has never been agreed on. */
	boolean isKnown(long id) {
		return !this.former.contains(id) || this.agreed.stream().anyMatch((member) -> member.getID() == id);
	}

	/** Proposes a change of the members, which each state applies by itself. */
	static CompletableFuture<Message> change(ToyMember member, InternalRaftRequest.Builder request) {
		Answer answer = new Answer();
		member.consensus().proposer().propose(request.build(), answer);
		return answer.future;
	}

	Collection<Member> members() {
		return this.agreed;
	}

	ToyMember member(int number) {
		return this.members.get(number);
	}

	/** Closes the connections between all members, which reconnect if they can. */
	void cutConnections() {
		this.members.forEach(ToyMember::cutConnections);
	}

	List<ToyMember> running() {
		return this.members.stream().filter(ToyMember::isRunning).toList();
	}

	ToyMember leader() {
		return await("a leader that all members know").until(this::agreedLeader, Optional::isPresent).orElseThrow();
	}

	private Optional<ToyMember> agreedLeader() {
		// A member that has received a state knows no leader until it is reopened.
		List<Long> leaders = running().stream()
			.filter((member) -> !(member.state().failure() instanceof NewerSnapshotException))
			.map((member) -> member.consensus().leadership().leaderId())
			.distinct()
			.toList();
		return running().stream()
			.filter((member) -> leaders.equals(List.of(member.id())) && member.consensus().leadership().isLeading())
			.findAny();
	}

	ToyMember follower() {
		ToyMember leader = leader();
		return running().stream().filter((member) -> member != leader).findFirst().orElseThrow();
	}

	void makeLeader(ToyMember next) {
		await("the transfer of the leadership").until(() -> {
			running().stream()
				.filter((member) -> member != next && member.consensus().leadership().isLeading())
				.forEach((leader) -> leader.consensus().transferLeadership(next.id(), new Answer()));
			return next.consensus().leadership().isLeading();
		});
	}

	/** The time of the members. */
	long nanoTime() {
		return System.nanoTime() + this.aheadNanos.get();
	}

	void advance(Duration time) {
		this.aheadNanos.addAndGet(time.toNanos());
	}

	/** The number of requests that {@link #propose(ToyMember)} has sent. */
	int proposed() {
		return this.lastNumber.get();
	}

	/** Proposes a request without waiting. */
	CompletableFuture<Message> propose(ToyMember member) {
		return propose(member.consensus(), this.lastNumber.incrementAndGet());
	}

	/** Proposes a number without waiting. */
	static CompletableFuture<Message> propose(Consensus member, int number) {
		ByteString key = ByteString.copyFromUtf8(Integer.toString(number));
		Answer answer = new Answer();
		member.proposer()
			.propose(InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(key)).build(), answer);
		return answer.future;
	}

	/** Proposes requests in batches, and waits until the member has applied them. */
	void proposeAll(ToyMember member, int count) {
		List<CompletableFuture<Message>> answers = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			answers.add(propose(member));
			if (answers.size() >= 1_000) {
				answers.forEach(CompletableFuture::join);
				answers.clear();
			}
		}
		answers.forEach(CompletableFuture::join);
	}

	void awaitSameState() {
		await("the same state everywhere")
			.until(() -> running().stream().map(ToyMember::applied).distinct().count() == 1);
	}

	@Override
	public void close() {
		this.members.forEach(ToyMember::close);
	}

	/** Completes a future. */
	static final class Answer implements Completion {

		final CompletableFuture<Message> future = new CompletableFuture<>();

		@Override
		public void done(Message response) {
			this.future.complete(response);
		}

		@Override
		public void failed(Throwable failure) {
			this.future.completeExceptionally(failure);
		}

	}

}
