package dev.kvserver.client.concurrency;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.kvserver.api.EtcdError;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.lease.OwnKeyWatch;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Candidates with an embedded and an external server.
 */
class KvElectionTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer();

	private final UnreliableStore line = new UnreliableStore(this.server.server().store());

	private final KvClient near = ClientInternals.withTimer(KvClient.builder(this.line), this.timer).build();

	private final KvClient far = this.server.client();

	private final Candidate blue = new Candidate();

	private final Candidate green = new Candidate();

	@AfterEach
	void stop() {
		this.line.restore();
		this.near.close();
		this.far.close();
		this.server.close();
	}

	private KvElection blue() {
		KvElection election = KvElection.join(this.near, "", "e", "blue", TTL, Duration.ofSeconds(20), this.blue);
		EventLog.next(this.blue.granted);
		this.timer.advance(OwnKeyWatch.DELAY);
		return election;
	}

	private KvElection green(int candidates) {
		KvElection election = KvElection.join(this.far, "", "e", "green", Duration.ofSeconds(10),
				Duration.ofSeconds(20), this.green);
		EventLog.awaitKey(this.far, "e/", candidates);
		return election;
	}

	@Test
	void queueListsTheLeaderAndThenTheOtherCandidates() {
		KvElection first = blue();
		green(2);
		assertThat(first.queue()).extracting(KvClaim::identity).containsExactly("blue", "green");
		assertThat(first.queue().get(0).token()).isEqualTo(requireNonNull(first.leadership()).token());
		assertThat(KvElection.queue(this.far, "", "e")).isEqualTo(first.queue());
		assertThat(KvElection.queue(this.far, "", "other")).isEmpty();
	}

	@Test
	void nextCandidateLeadsAfterTheWorkOfTheLeaderHasEnded() throws Exception {
		KvElection first = blue();
		KvElection second = green(2);
		KvOwnership leadership = requireNonNull(first.leadership());
		this.blue.work = new CompletableFuture<>();
		CompletableFuture<Void> over = first.closeAsync();
		assertThat(EventLog.next(this.blue.revoked)).isSameAs(leadership);
		assertThat(first.leadership()).isNull();
		assertThat(leadership.isHeld()).isTrue();
		assertThat(over).isNotDone();
		assertThat(second.leadership()).isNull();
		this.blue.work.complete(null);
		over.get(30, TimeUnit.SECONDS);
		KvOwnership next = EventLog.next(this.green.granted);
		assertThat(next).isSameAs(second.leadership());
		assertThat(next.token()).isGreaterThan(leadership.token());
		second.close();
		assertThat(this.far.getAll("e/")).isEmpty();
	}

	@Test
	void handOverTimeoutLimitsTheDelayOfTheNextLeader() {
		KvElection first = blue();
		green(2);
		this.blue.work = new CompletableFuture<>();
		CompletableFuture<Void> over = first.closeAsync();
		EventLog.next(this.blue.revoked);
		this.timer.advance(Duration.ofSeconds(20));
		EventLog.next(this.green.granted);
		assertThat(over).succeedsWithin(Duration.ofSeconds(30));
		this.blue.work.complete(null);
	}

	@Test
	void leaderThatStepsDownJoinsBehindTheOthers() {
		KvElection first = blue();
		KvElection second = green(2);
		long token = requireNonNull(first.leadership()).token();
		assertThat(first.stepDown()).succeedsWithin(Duration.ofSeconds(30));
		EventLog.next(this.green.granted);
		assertThat(first.stepDown()).isDone();
		second.close();
		assertThat(EventLog.next(this.blue.granted).token()).isGreaterThan(token + 1);
	}

	@Test
	void closingWhileSteppingDownWaitsForTheWorkOfTheLeader() {
		KvElection first = blue();
		green(2);
		this.blue.work = new CompletableFuture<>();
		CompletableFuture<Void> steppedDown = first.stepDown();
		EventLog.next(this.blue.revoked);
		CompletableFuture<Void> over = first.closeAsync();
		assertThat(over).isNotDone();
		assertThat(this.far.getAll("e/")).hasSize(2);
		this.blue.work.complete(null);
		assertThat(over).succeedsWithin(Duration.ofSeconds(30));
		assertThat(steppedDown).succeedsWithin(Duration.ofSeconds(30));
		EventLog.next(this.green.granted);
	}

	@Test
	@Tag("integration")
	void closingTheClientWaitsForTheWorkOfTheLeader() {
		KvClient client = KvClient.builder(this.line).requestTimeout(Duration.ofMillis(500)).build();
		KvElection election = KvElection.join(client, "", "e", "blue", Duration.ofSeconds(10), Duration.ofSeconds(20),
				this.blue);
		EventLog.next(this.blue.granted);
		this.blue.work = new CompletableFuture<>();
		CompletableFuture<Void> over = election.closeAsync();
		CompletableFuture<Void> closed = CompletableFuture.runAsync(client::close);
		assertThatExceptionOfType(TimeoutException.class).isThrownBy(() -> closed.get(1, TimeUnit.SECONDS));
		assertThat(this.far.getAll("e/")).hasSize(1);
		this.blue.work.complete(null);
		assertThat(over).succeedsWithin(Duration.ofSeconds(30));
		assertThat(closed).succeedsWithin(Duration.ofSeconds(30));
	}

	@Test
	void listenerCanCloseItsElection() {
		CompletableFuture<KvElection> joined = new CompletableFuture<>();
		CompletableFuture<Void> closed = new CompletableFuture<>();
		joined.complete(KvElection.join(this.near, "", "e", "blue", Duration.ofSeconds(10), Duration.ofSeconds(20),
				(leadership) -> {
					joined.join().close();
					closed.complete(null);
				}));
		assertThat(closed).succeedsWithin(Duration.ofSeconds(30));
	}

	/** The listener may take longer than the rest of the lease. */
	@Test
	void actionsOfALostLeadershipDoNotWaitForTheListener() {
		KvOwnership leadership = requireNonNull(blue().leadership());
		this.blue.work = new CompletableFuture<>();
		CompletableFuture<Void> notified = new CompletableFuture<>();
		leadership.onLost(() -> notified.complete(null));
		this.line.cut();
		this.timer.advance(TTL);
		assertThat(notified).succeedsWithin(Duration.ofSeconds(30));
		this.blue.work.complete(null);
	}

	/** The loss is detected by the watch, before the next renewal of the lease. */
	@Test
	@Tag("integration")
	void leaderOfAServerThatHasLostItsDataStepsDown() throws Exception {
		TestServer before = new TestServer();
		String endpoint = before.endpoint();
		int port = before.server().port();
		GrpcKvStore store = before.grpc().build();
		KvClient client = ClientInternals.withTimer(KvClient.builder(store), this.timer).onClose(store::close).build();
		client.put("a", "1");
		client.put("a", "2");
		KvElection election = KvElection.join(client, "", "e", "blue", Duration.ofSeconds(10), Duration.ofSeconds(20),
				this.blue);
		KvOwnership leadership = EventLog.next(this.blue.granted);
		awaitCandidates(election, "blue");
		before.close();
		try (TestServer after = new TestServer((options) -> options, port); client) {
			KvOwnership revoked = null;
			for (int i = 0; i < 300 && revoked == null; i++) {
				this.timer.advance(Duration.ofMillis(10));
				revoked = this.blue.revoked.poll(100, TimeUnit.MILLISECONDS);
			}
			assertThat(after.endpoint()).isEqualTo(endpoint);
			assertThat(revoked).isSameAs(leadership);
		}
	}

	@Test
	@Tag("integration")
	void leaderRemainsWhenTheServerIsRestarted(@TempDir Path data) throws Exception {
		Duration ttl = Duration.ofMinutes(2);
		TestServer before = new TestServer((options) -> options.dataDirectory(data));
		int port = before.server().port();
		try (KvClient client = before.client()) {
			KvElection first = KvElection.join(client, "", "e", "blue", ttl, ttl, this.blue);
			KvOwnership leadership = EventLog.next(this.blue.granted);
			KvElection second = KvElection.join(client, "", "e", "green", ttl, ttl, this.green);
			EventLog.awaitKey(client, "e/", 2);
			before.close();
			try (TestServer after = new TestServer((options) -> options.dataDirectory(data), port)) {
				EventLog.awaitKey(client, "e/", 2);
				assertThat(after.server().port()).isEqualTo(port);
				assertThat(first.leadership()).isSameAs(leadership);
				assertThat(second.leadership()).isNull();
				first.close();
				EventLog.next(this.green.granted);
			}
		}
	}

	@Test
	void disconnectedLeaderLosesTheLeadership() {
		KvElection first = blue();
		KvOwnership leadership = requireNonNull(first.leadership());
		this.line.cut();
		this.timer.advance(TTL);
		assertThat(first.leadership()).isNull();
		assertThat(EventLog.next(this.blue.revoked)).isSameAs(leadership);
	}

	@Test
	void leaderWithARevokedLeaseLeadsAgainWithANewToken() {
		KvOwnership leadership = requireNonNull(blue().leadership());
		long lease = this.far.getAll("e/").get(0).lease();
		this.far.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()).join();
		assertThat(EventLog.next(this.blue.revoked)).isSameAs(leadership);
		assertThat(EventLog.next(this.blue.granted).token()).isGreaterThan(leadership.token());
	}

	@Test
	void closedCandidateDoesNotJoinAgain() {
		green(1);
		KvElection waiting = KvElection.join(this.near, "", "e", "blue", Duration.ofSeconds(10), Duration.ofSeconds(20),
				this.blue);
		EventLog.awaitKey(this.far, "e/", 2);
		waiting.close();
		await().until(() -> this.timer.waiting() == 0);
	}

	@Test
	void leaderStepsDownWhenItsKeyIsDeleted() {
		KvElection first = blue();
		KvElection second = green(2);
		String key = ((OwnedKey) requireNonNull(first.leadership())).key().toStringUtf8();
		assertThat(this.far.delete(key)).isTrue();
		EventLog.next(this.blue.revoked);
		EventLog.next(this.green.granted);
		assertThat(first.leadership()).isNull();
		assertThat(second.leadership()).isNotNull();
	}

	@Test
	void leaderStepsDownWhenItsKeyWasDeletedWithoutAWatch() {
		String key = ((OwnedKey) requireNonNull(blue().leadership())).key().toStringUtf8();
		await().until(() -> this.line.watches() == 2);
		int tasks = this.timer.waiting();
		this.line.rejectWatches(EtcdError.PERMISSION_DENIED);
		await().until(() -> this.timer.waiting() == tasks + 2);
		assertThat(this.far.delete(key)).isTrue();
		this.timer.advance(TTL.dividedBy(2));
		EventLog.next(this.blue.revoked);
	}

	@Test
	void leaderWhoseListenerFailsHandsOver() {
		KvElection.join(this.near, "", "e", "blue", Duration.ofSeconds(10), Duration.ofSeconds(20), (leadership) -> {
			this.blue.onGranted(leadership);
			throw new AssertionError("on purpose");
		});
		EventLog.next(this.blue.granted);
		KvElection second = KvElection.join(this.far, "", "e", "green", Duration.ofSeconds(10), Duration.ofSeconds(20),
				this.green);
		EventLog.next(this.green.granted);
		second.close();
		// It only joins again when time has passed.
		assertThat(this.far.getAll("e/")).isEmpty();
		assertThat(this.blue.granted).isEmpty();
		await().until(() -> {
			this.timer.advance(Duration.ofMillis(100));
			return !this.blue.granted.isEmpty();
		});
	}

	@Test
	void leaderThatClosesItsLeadershipJoinsAgain() {
		KvElection election = KvElection.join(this.far, "", "e", "green", Duration.ofSeconds(10),
				Duration.ofSeconds(20), this.green);
		KvOwnership first = EventLog.next(this.green.granted);
		first.close();
		assertThat(EventLog.next(this.green.revoked)).isSameAs(first);
		KvOwnership second = EventLog.next(this.green.granted);
		election.stepDownAfterFailure(first);
		assertThat(election.leadership()).isSameAs(second);
	}

	@Test
	void interruptFlagOfOneCallOfTheListenerDoesNotReachTheNext() {
		CompletableFuture<KvElection> joined = new CompletableFuture<>();
		CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
		joined.complete(KvElection.join(this.far, "", "e", "green", Duration.ofSeconds(10), Duration.ofSeconds(20),
				new KvElectionListener() {

					@Override
					public void onGranted(KvOwnership leadership) {
						joined.join().close();
						Thread.currentThread().interrupt();
					}

					@Override
					public void onRevoked(KvOwnership leadership) {
						interrupted.complete(Thread.currentThread().isInterrupted());
					}

				}));
		assertThat(interrupted).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(false);
	}

	@Test
	void allCandidatesKnowTheLeader() {
		KvElection first = blue();
		KvElection second = green(2);
		awaitCandidates(second, "blue", "green");
		assertThat(second.leader()).isEqualTo("blue");
		first.close();
		awaitCandidates(second, "green");
		assertThat(second.leader()).isEqualTo("green");
	}

	private static void awaitCandidates(KvElection election, String... identities) {
		await().until(() -> election.candidates().equals(List.of(identities)));
	}

	/** Records the calls. */
	private static final class Candidate implements KvElectionListener {

		private final BlockingQueue<KvOwnership> granted = new LinkedBlockingQueue<>();

		private final BlockingQueue<KvOwnership> revoked = new LinkedBlockingQueue<>();

		private volatile CompletableFuture<Void> work = CompletableFuture.completedFuture(null);

		@Override
		public void onGranted(KvOwnership leadership) {
			this.granted.add(leadership);
		}

		@Override
		public void onRevoked(KvOwnership leadership) {
			this.revoked.add(leadership);
			this.work.join();
		}

	}

}
