package dev.kvserver.client.internal.lease;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.naming.KvRegistration;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.options.RestoreOptions;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Holders and registrations whose keys are changed by somebody else. Their leases last so
 * long that no renewal can reveal a loss.
 */
@SuppressWarnings("LockNotBeforeTry") // the tests are about single calls
class OwnKeyWatchTests {

	private static final Duration TTL = Duration.ofHours(1);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final KvServiceInstance INSTANCE = KvServiceInstance.of("10.0.0.1:80");

	private static final String REGISTERED = "orders/10.0.0.1:80";

	private final TestServer server = new TestServer();

	private final KvClient near = KvClient.builder(this.server.server().store()).requestTimeout(TIMEOUT).build();

	private final KvClient far = this.server.client((builder) -> builder.requestTimeout(TIMEOUT));

	@AfterEach
	void stop() {
		this.near.close();
		this.far.close();
		this.server.close();
	}

	private static KvLocks locks(KvClient client) {
		return new KvLocks(client, "", TTL);
	}

	private static CompletableFuture<Void> loss(KvOwnership hold) {
		CompletableFuture<Void> lost = new CompletableFuture<>();
		hold.onLost(() -> lost.complete(null));
		return lost;
	}

	private KvEntry only(String prefix) {
		List<KvEntry> entries = this.near.getAll(prefix);
		assertThat(entries).hasSize(1);
		return entries.get(0);
	}

	private void change(KvEntry entry, Change change) {
		switch (change) {
			case DELETE -> this.near.delete(entry.keyText());
			case OVERWRITE -> this.near.put(entry.keyText(), "other");
			case REVOKE ->
				this.near.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(entry.lease()).build()).join();
		}
	}

	@ParameterizedTest
	@EnumSource
	void holderLearnsOfTheLossAndTheLockIsFree(Change change) throws Exception {
		for (KvClient client : List.of(this.near, this.far)) {
			KvOwnership hold = locks(client).acquire("a");
			await().until(() -> this.server.server().status().watches().watchers() > 0);
			change(only("a/"), change);
			assertThat(loss(hold)).succeedsWithin(TIMEOUT);
			assertThat(hold.isHeld()).isFalse();
			await().until(() -> this.near.getAll("a/").isEmpty());
			await().until(() -> this.server.server().status().watches().watchers() == 0);
		}
	}

	@Test
	void keyThatIsDeletedBeforeTheWatchStartsIsNoticed() throws Exception {
		VirtualTimer timer = new VirtualTimer();
		try (KvClient client = this.server.client((builder) -> ClientInternals.withTimer(builder, timer))) {
			KvOwnership hold = locks(client).acquire("a");
			change(only("a/"), Change.DELETE);
			timer.advance(OwnKeyWatch.DELAY);
			assertThat(loss(hold)).succeedsWithin(TIMEOUT);
		}
	}

	/** The time stands still, so only the response to the release reveals the loss. */
	@ParameterizedTest
	@EnumSource
	void unlockThrowsWithoutAWatch(Change change) {
		UnreliableStore line = new UnreliableStore(this.server.server().store());
		try (KvClient embedded = ClientInternals.withTimer(KvClient.builder(line), new VirtualTimer()).build();
				KvClient remote = this.server
					.client((builder) -> ClientInternals.withTimer(builder, new VirtualTimer()))) {
			for (KvClient client : List.of(embedded, remote)) {
				Lock lock = locks(client).lock("a");
				lock.lock();
				change(only("a/"), change);
				assertThatExceptionOfType(ConcurrentModificationException.class).isThrownBy(lock::unlock);
				lock.lock();
				lock.unlock();
			}
			assertThat(line.watches()).isZero();
		}
	}

	@ParameterizedTest
	@EnumSource
	void waiterEntersTheQueueAgain(Change change) throws Exception {
		KvOwnership first = locks(this.near).acquire("a");
		CompletableFuture<KvOwnership> waiting = locks(this.far).acquireAsync("a");
		await().until(() -> this.near.getAll("a/").size() == 2);
		KvEntry key = this.near.getAll("a/").stream().max(Comparator.comparing(KvEntry::createRevision)).orElseThrow();
		change(key, change);
		await().until(() -> this.near.get(key.keyText()) == null && this.near.getAll("a/").size() == 2);
		assertThat(waiting).isNotDone();
		first.close();
		assertThat(waiting.get(30, TimeUnit.SECONDS).token()).isGreaterThan(key.createRevision());
	}

	@Test
	void leaderWhoseKeyIsOverwrittenLeadsAgainWithANewToken() {
		BlockingQueue<KvOwnership> granted = new LinkedBlockingQueue<>();
		KvElection.join(this.far, "", "e", "blue", TTL, TIMEOUT, granted::add);
		KvOwnership first = EventLog.next(granted);
		change(only("e/"), Change.OVERWRITE);
		assertThat(EventLog.next(granted).token()).isGreaterThan(first.token());
		assertThat(first.isHeld()).isFalse();
	}

	/** The snapshot has the lease of the second hold, and the key of the first one. */
	@Test
	void restoreEndsTheHoldsThatTheSnapshotLacks(@TempDir Path directory) throws Exception {
		KvLocks locks = locks(this.far);
		KvOwnership kept = locks.acquire("kept");
		OwnedKey first = (OwnedKey) locks.acquire("a");
		Path snapshot = this.server.server().saveSnapshot(directory.resolve("snapshot")).file();
		first.release().join();
		KvOwnership second = locks.acquire("a");
		int port = this.server.server().port();
		this.server.close();
		try (TestServer restored = new TestServer(
				(options) -> options.dataDirectory(directory.resolve("data")).restore(RestoreOptions.of(snapshot)),
				port)) {
			assertThat(loss(second)).succeedsWithin(TIMEOUT);
			assertThat(locks.acquireAsync("a")).succeedsWithin(TIMEOUT);
			assertThat(kept.isHeld()).isTrue();
			assertThat(restored.server().port()).isEqualTo(port);
			this.far.close();
		}
	}

	/** As after a restore of a snapshot from the time when the lock was held. */
	@Test
	void keyThatReturnsAfterTheReleaseDoesNotBlockTheLock() throws Exception {
		VirtualTimer timer = new VirtualTimer();
		KvStore renewingAtOnce = new ForwardingStore(this.server.server().store()) {

			@Override
			public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
				return CompletableFuture.completedFuture(super.leaseKeepAlive(id).join());
			}

		};
		try (KvClient client = ClientInternals.withTimer(KvClient.builder(renewingAtOnce), timer).build()) {
			OwnedKey hold = (OwnedKey) locks(client).acquire("a");
			PutRequest again = PutRequest.newBuilder().setKey(hold.key()).setLease(only("a/").lease()).build();
			hold.release().join();
			this.near.store().put(again).join();
			timer.advance(TTL.multipliedBy(3));
			assertThat(locks(this.far).acquireAsync("a")).succeedsWithin(TIMEOUT);
		}
	}

	@ParameterizedTest
	@EnumSource
	void instanceIsRegisteredAgain(Change change) {
		KvRegistration registration = new KvServices(this.far, TTL).register("orders", INSTANCE);
		registration.registered().join();
		KvEntry before = only(REGISTERED);
		change(before, change);
		await().until(() -> {
			KvEntry after = this.near.get(REGISTERED);
			return after != null && after.value().equals(before.value()) && registration.isRegistered();
		});
		registration.close();
		await().until(() -> this.near.get(REGISTERED) == null);
	}

	@Test
	void replacedInstanceWaitsUntilTheOtherOneIsGone() {
		KvRegistration first = new KvServices(this.far, TTL).register("orders", INSTANCE);
		first.registered().join();
		KvRegistration second = new KvServices(this.near, TTL).register("orders", INSTANCE);
		second.registered().join();
		await().until(() -> !first.isRegistered());
		assertThat(only(REGISTERED).version()).isEqualTo(2);
		second.close();
		await().until(first::isRegistered);
		assertThat(only(REGISTERED).version()).isOne();
	}

	/** What happens to a key. */
	enum Change {

		DELETE, OVERWRITE, REVOKE

	}

}
