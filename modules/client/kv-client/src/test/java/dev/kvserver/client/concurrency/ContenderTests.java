package dev.kvserver.client.concurrency;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.EtcdError;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.UnreliableStore;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A request that is disturbed gets its turn, or leaves it to the next one. The time is
 * virtual, so no expiry removes a key that it has left behind.
 */
class ContenderTests {

	private static final Duration TTL = Duration.ofSeconds(10);

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer((options) -> options.clock(this.timer));

	private final DelayingStore store = new DelayingStore(this.server);

	private final UnreliableStore line = new UnreliableStore(this.store);

	private final KvClient client = ClientInternals.withTimer(KvClient.builder(this.line), this.timer).build();

	private final KvClient other = ClientInternals.withTimer(KvClient.builder(this.server.server().store()), this.timer)
		.build();

	private final KvLocks locks = new KvLocks(this.client, "locks/", TTL);

	private final KvLocks others = new KvLocks(this.other, "locks/", Duration.ofHours(1));

	@AfterEach
	void stop() {
		this.line.restore();
		this.client.close();
		this.other.close();
		this.server.close();
	}

	@Test
	void requestThatIsCancelledAsItWinsLeavesTheLockToTheNext() throws Exception {
		CompletableFuture<KvOwnership> request = this.locks.acquireAsync("a");
		long token = get(this.store.written);
		assertThat(request.cancel(true)).isTrue();
		this.store.writeResponses.complete(null);
		assertThat(get(this.others.acquireAsync("a")).token()).isGreaterThan(token);
	}

	@Test
	void waiterThatCannotReadTheQueueFailsAndLeavesIt() throws Exception {
		this.store.writeResponses.complete(null);
		this.store.readResponses.completeExceptionally(EtcdError.PERMISSION_DENIED.exception());
		expectARequestToFailAndLeaveTheQueue();
	}

	@Test
	void waiterThatCannotWatchTheQueueFailsAndLeavesIt() throws Exception {
		this.store.writeResponses.complete(null);
		this.store.readResponses.complete(null);
		this.store.refusesWatches = true;
		expectARequestToFailAndLeaveTheQueue();
	}

	@Test
	void requestThatFailsAfterItsKeyWasWrittenLeavesTheQueue() throws Exception {
		this.store.writeResponses.completeExceptionally(EtcdError.PERMISSION_DENIED.exception());
		expectARequestToFailAndLeaveTheQueue();
	}

	private void expectARequestToFailAndLeaveTheQueue() throws Exception {
		KvOwnership first = this.others.acquire("a");
		assertThat(this.locks.acquireAsync("a")).failsWithin(Duration.ofSeconds(30))
			.withThrowableThat()
			.withMessageContaining("permission denied");
		first.close();
		assertThat(get(this.others.acquireAsync("a")).token()).isGreaterThan(get(this.store.written));
	}

	@Test
	void waiterThatHasLostItsLeaseGetsItsTurnWithANewKey() throws Exception {
		KvOwnership first = this.others.acquire("a");
		this.store.writeResponses.complete(null);
		this.store.readResponses.complete(null);
		CompletableFuture<KvOwnership> waiting = this.locks.acquireAsync("a");
		await().until(() -> this.line.watches() > 0);
		this.line.cut();
		this.timer.advance(TTL.multipliedBy(2));
		this.line.restore();
		assertThat(waiting).isNotDone();
		first.close();
		await().until(() -> {
			this.timer.advance(Duration.ofMillis(100));
			return waiting.isDone();
		});
		assertThat(get(waiting).token()).isGreaterThan(get(this.store.written));
	}

	@Test
	void waiterGetsItsTurnIfTheReleaseIsCompactedBeforeItsWatchBegins() throws Exception {
		OwnedKey first = (OwnedKey) this.others.acquire("a");
		this.store.writeResponses.complete(null);
		CompletableFuture<KvOwnership> waiting = this.locks.acquireAsync("a");
		get(this.store.read);
		get(first.release());
		long later = this.others.acquire("b").token();
		get(this.store.compact(CompactionRequest.newBuilder().setRevision(later).build()));
		this.store.readResponses.complete(null);
		assertThat(get(waiting).token()).isEqualTo(get(this.store.written));
	}

	private static <T> T get(CompletableFuture<T> future) throws Exception {
		return future.get(30, TimeUnit.SECONDS);
	}

	/** Holds back responses until the test lets them pass or fail. */
	private static final class DelayingStore extends ForwardingStore {

		/** The revision of the first write. */
		private final CompletableFuture<Long> written = new CompletableFuture<>();

		private final CompletableFuture<Void> writeResponses = new CompletableFuture<>();

		private final CompletableFuture<Void> readResponses = new CompletableFuture<>();

		private final CompletableFuture<Void> read = new CompletableFuture<>();

		private volatile boolean refusesWatches;

		DelayingStore(TestServer server) {
			super(server.server().store());
		}

		@Override
		public CompletableFuture<TxnResponse> txn(TxnRequest request) {
			return super.txn(request).thenCompose((response) -> {
				if (request.getSuccess(0).hasRequestPut()) {
					this.written.complete(response.getHeader().getRevision());
					return this.writeResponses.thenApply((passed) -> response);
				}
				this.read.complete(null);
				return this.readResponses.thenApply((passed) -> response);
			});
		}

		@Override
		public Watch watch(WatchCreateRequest request, WatchListener listener) {
			Watch watch = super.watch(request, listener);
			if (this.refusesWatches) {
				watch.close();
				listener.onEnded(EtcdError.PERMISSION_DENIED.exception());
			}
			return watch;
		}

	}

}
