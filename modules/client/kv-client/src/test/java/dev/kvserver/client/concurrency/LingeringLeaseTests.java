package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.lease.KvOwnership;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Leases that the client has given up. The server's clock stands still, as it does in
 * effect during an outage, so a key only disappears if the client removes it.
 */
class LingeringLeaseTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer((options) -> options.clock(new VirtualTimer()));

	private final UnreliableStore line = new UnreliableStore(this.server.server().store());

	private final KvClient client = ClientInternals.withTimer(KvClient.builder(this.line), this.timer)
		.executor(Runnable::run)
		.build();

	private final KvClient other = this.server.client();

	private final KvLocks locks = new KvLocks(this.client, "locks/", TTL);

	private final CompletableFuture<Void> work = new CompletableFuture<>();

	@AfterEach
	void stop() {
		this.line.restore();
		this.client.close();
		this.other.close();
		this.server.close();
	}

	@Test
	void lostLockIsRevokedWhenItsHolderHasClosedIt() throws InterruptedException {
		KvOwnership lock = this.locks.acquire("a");
		outage();
		assertStays("locks/");
		lock.close();
		awaitRevocation("locks/");
	}

	@Test
	@SuppressWarnings("LockNotBeforeTry") // the test is about single calls
	void revocationIsRepeatedUntilTheStoreIsBack() {
		Lock lock = this.locks.lock("a");
		lock.lock();
		this.line.cut();
		this.timer.advance(TTL);
		assertThatException().isThrownBy(lock::unlock);
		outage();
		awaitRevocation("locks/");
	}

	@Test
	void lostLockIsNotRevokedBeforeItsTimeToLiveHasPassed() throws InterruptedException {
		KvOwnership lock = this.locks.acquire("a");
		this.line.cut();
		this.timer.advance(Duration.ofSeconds(9));
		this.line.restore();
		lock.close();
		this.timer.advance(Duration.ofMillis(999));
		assertThat(this.other.getAll("locks/")).hasSize(1);
		awaitRevocation("locks/");
	}

	@Test
	void lockThatWasReleasedDuringAnOutageIsRevoked() throws InterruptedException {
		KvOwnership lock = this.locks.acquire("a");
		this.line.cut();
		lock.close();
		outage();
		awaitRevocation("locks/");
	}

	@Test
	void otherLeaseIsLeftToExpire() {
		KvLease lease = this.client.lease(TTL, (_) -> {
		});
		outage();
		lease.close();
		this.timer.advance(TTL);
		assertThat(this.other.store().leaseTimeToLive(lease.id()).join().getTTL()).isPositive();
	}

	@Test
	void candidateDoesNotQueueBehindItsLostLeadership() {
		KvElection election = lead();
		long lost = requireNonNull(election.leadership()).token();
		outage();
		assertStays("leaders/");
		assertThat(election.leadership()).isNull();
		this.work.complete(null);
		await().until(() -> {
			this.timer.advance(Duration.ofMillis(100));
			return election.leadership() != null;
		});
		assertThat(election.leaderToken()).isGreaterThan(lost);
	}

	@Test
	void waitingCandidateRevokesItsLostLease() {
		KvElection leader = KvElection.join(this.other, "", "e", "leader", Duration.ofHours(1), TTL, (_) -> {
		});
		await().until(() -> leader.leadership() != null);
		KvElection waiting = KvElection.join(this.client, "", "e", "waiting", TTL, TTL, (_) -> {
		});
		await().until(() -> waiting.candidates().size() == 2);
		long lost = waiting.queue().getLast().token();
		outage();
		await().until(() -> {
			this.timer.advance(Duration.ofMillis(100));
			return leader.queue().stream().noneMatch((claim) -> claim.token() == lost);
		});
	}

	@Test
	void leadershipExpiresIfItsWorkNeverEnds() {
		KvElection election = lead();
		KvOwnership leadership = requireNonNull(election.leadership());
		election.close();
		assertThat(leadership.isHeld()).isTrue();
		for (int second = 0; second < 60; second++) {
			this.timer.advance(Duration.ofSeconds(1));
			if (second < 59) {
				ClientInternals.of(this.client).leases().renew((_) -> true).forEach(CompletableFuture::join);
				assertThat(leadership.isHeld()).isTrue();
			}
		}
		assertThat(leadership.isHeld()).isFalse();
		assertStays("leaders/");
	}

	private KvElection lead() {
		KvElection election = KvElection.join(this.client, "e", "blue", (_) -> {
		});
		await().until(() -> election.leadership() != null);
		((OwnedKey) requireNonNull(election.leadership())).protect(() -> this.work);
		return election;
	}

	private void outage() {
		this.line.cut();
		this.timer.advance(Duration.ofSeconds(13));
		this.line.restore();
	}

	private void assertStays(String prefix) {
		KvEntry key = this.other.getAll(prefix)
			.stream()
			.min(Comparator.comparingLong(KvEntry::createRevision))
			.orElseThrow();
		this.timer.advance(Duration.ofSeconds(3));
		assertThat(this.other.get(key.keyText())).isNotNull();
	}

	private void awaitRevocation(String prefix) {
		await().until(() -> {
			this.timer.advance(Duration.ofMillis(100));
			return this.other.getAll(prefix).isEmpty();
		});
	}

}
