package dev.kvserver.jdbc.internal.log;

import java.util.concurrent.CompletableFuture;

import com.google.protobuf.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseExpireRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.server.internal.replication.log.FutureCompletion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Which proposals reach the log, and that each of them is answered. */
class ProposalOutboxTests {

	private static final long LEASE = 1L << 40;

	private static final InternalRaftRequest EXPIRY = InternalRaftRequest.newBuilder()
		.setLeaseExpire(LeaseExpireRequest.newBuilder().addIDs(LEASE))
		.build();

	private final DatabaseSimulation run = new DatabaseSimulation(1, true);

	@BeforeEach
	void grantALease() {
		this.run.pass(2_000);
		InternalRaftRequest grant = InternalRaftRequest.newBuilder()
			.setLeaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(60))
			.build();
		assertThat(propose(leader().consensus().proposer(), grant)).isCompleted();
	}

	@AfterEach
	void close() {
		this.run.close();
	}

	@Test
	void expiryDoesNotEndALeaseThatHasTimeAgain() {
		assertThat(propose(leader().consensus().leaderProposer(this.run.leader().leadingTerm()), EXPIRY)).isCompleted();
		assertThat(leader().lessor().find(LEASE)).isNotNull();
	}

	@Test
	void checkpointsTellLaterInstancesThatTheLeaseHasRunDown() {
		this.run.pass(40_000);
		this.run.instances().forEach(this.run::replace);
		this.run.pass(1_000);
		this.run.expect("the end of the lease", 45_000, () -> leader().lessor().find(LEASE) == null);
	}

	@Test
	void decisionOfAnotherTermFailsBeforeItsTimeout() {
		assertThat(propose(leader().consensus().leaderProposer(this.run.leader().leadingTerm() + 1), EXPIRY))
			.isCompletedExceptionally();
	}

	@Test
	void readThatWaitsForACommitIsAnswered() {
		CompletableFuture<Boolean> read = new CompletableFuture<>();
		leader().consensus().readDurable(ReadBarrier.Reader.of(() -> read.complete(true), read::completeExceptionally));
		this.run.pass(2_000);
		assertThat(read).isCompleted();
	}

	private CompletableFuture<Message> propose(Proposer proposer, InternalRaftRequest request) {
		CompletableFuture<Message> outcome = FutureCompletion.of(Message.class,
				(completion) -> proposer.propose(request, completion));
		this.run.pass(2_000);
		return outcome;
	}

	private SimulatedEngine leader() {
		return requireNonNull(this.run.leader().engine());
	}

}
