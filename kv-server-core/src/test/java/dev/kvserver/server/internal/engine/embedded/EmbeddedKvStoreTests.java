package dev.kvserver.server.internal.engine.embedded;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.Loopback;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The store without network: leases and watches. */
class EmbeddedKvStoreTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final KvServer server = KvServer.open(KvServerOptions.builder().port(Loopback.PORT).build());

	private final KvStore store = this.server.store();

	@AfterEach
	void close() {
		this.server.close();
	}

	@Test
	void watchReceivesEventsInOrder() throws Exception {
		BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
		WatchCreateRequest request = WatchCreateRequest.newBuilder().setKey(utf8("a")).build();
		try (KvStore.Watch watch = this.store.watch(request, responses::add)) {
			assertThat(watch).isNotNull();
			assertThat(next(responses).getCreated()).isTrue();
			this.store.put("a", utf8("1"), TIMEOUT);
			this.store.put("b", utf8("x"), TIMEOUT);
			this.store.delete("a", TIMEOUT);
			assertThat(next(responses).getEvents(0).getKv().getValue()).isEqualTo(utf8("1"));
			assertThat(next(responses).getEvents(0).getType()).isEqualTo(Event.EventType.DELETE);
		}
	}

	@Test
	void aWatchOnAnEmptyRangeIsCanceled() throws Exception {
		BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
		WatchCreateRequest request = WatchCreateRequest.newBuilder().setKey(utf8("b")).setRangeEnd(utf8("a")).build();
		try (KvStore.Watch watch = this.store.watch(request, responses::add)) {
			assertThat(watch).isNotNull();
			assertThat(next(responses).getCancelReason()).isEqualTo("mvcc: watcher range is empty");
		}
	}

	@Test
	void listenerThatThrowsOnlyLosesItsWatch() throws Exception {
		WatchCreateRequest request = WatchCreateRequest.newBuilder().setKey(utf8("a")).build();
		BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
		try (KvStore.Watch failing = this.store.watch(request, (response) -> {
			throw new IllegalStateException("thrown by the test");
		}); KvStore.Watch watch = this.store.watch(request, responses::add)) {
			assertThat(failing).isNotSameAs(watch);
			assertThat(next(responses).getCreated()).isTrue();
			this.store.put("a", utf8("1"), TIMEOUT);
			assertThat(next(responses).getEventsCount()).isOne();
		}
	}

	@Test
	void listenerThatThrowsInIsReadyOnlyLosesItsWatch() throws Exception {
		WatchCreateRequest request = WatchCreateRequest.newBuilder().setKey(utf8("a")).build();
		BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
		KvStore.WatchListener failing = new KvStore.WatchListener() {
			@Override
			public void onResponse(WatchResponse response) {
			}

			@Override
			public boolean isReady() {
				throw new IllegalStateException("thrown by the test");
			}
		};
		try (KvStore.Watch closed = this.store.watch(request, failing);
				KvStore.Watch watch = this.store.watch(request, responses::add)) {
			assertThat(closed).isNotSameAs(watch);
			assertThat(next(responses).getCreated()).isTrue();
			assertThat(this.server.health().up()).isTrue();
		}
	}

	@Test
	void revokingALeaseDeletesItsKeys() throws Exception {
		LeaseGrantResponse lease = this.store.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
			.get(60, TimeUnit.SECONDS);
		assertThat(lease.getID()).isPositive();
		this.store.put(PutRequest.newBuilder().setKey(utf8("k")).setLease(lease.getID()).build())
			.get(60, TimeUnit.SECONDS);
		assertThat(this.store.leaseKeepAlive(lease.getID()).get(60, TimeUnit.SECONDS).getTTL()).isEqualTo(60);
		assertThat(this.store.leaseTimeToLive(lease.getID()).join().getGrantedTTL()).isEqualTo(60);
		this.store.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.getID()).build()).get(60, TimeUnit.SECONDS);
		assertThat(this.store.leaseTimeToLive(lease.getID()).join().getTTL()).isEqualTo(-1);
		assertThat(this.store.get("k", TIMEOUT)).isNull();
		assertThat(this.store.leaseKeepAlive(lease.getID()).get(60, TimeUnit.SECONDS).getTTL()).isZero();
	}

	@Test
	void errorsAreThrownAsEtcdException() {
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> this.store.put("", ByteString.EMPTY, TIMEOUT))
			.withMessage("etcdserver: key is not provided");
	}

	@Test
	void callsFailAfterClose() throws Exception {
		this.store.put("a", ByteString.EMPTY, TIMEOUT);
		long lease = this.store.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
			.get(60, TimeUnit.SECONDS)
			.getID();
		this.server.close();
		String stopped = "etcdserver: server stopped";
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> this.store.put("a", ByteString.EMPTY, TIMEOUT))
			.withMessage(stopped);
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> this.store.get("a", TIMEOUT))
			.withMessage(stopped);
		assertThat(this.store.leaseKeepAlive(lease)).failsWithin(TIMEOUT)
			.withThrowableOfType(ExecutionException.class)
			.withMessageContaining(stopped);
	}

	@Test
	void closeFailsReadsThatWaitForAThread() {
		CompletableFuture<RangeResponse> read;
		try (Engine engine = Engine.open(KvServerOptions.builder().build(), new DataOpener(DiskOptions.DEFAULT),
				OwnLog.INSTANCE, () -> {
				})) {
			KvStore embedded = engine.embedded();
			embedded.put("large", ByteString.copyFrom(new byte[1_200_000]), TIMEOUT);
			CountDownLatch never = new CountDownLatch(1);
			for (int i = 0; i < 100; i++) {
				engine.workers().readers().execute(() -> awaitInterrupt(never));
			}
			read = embedded.range(RangeRequest.newBuilder().setKey(utf8("large")).build());
			assertThat(read).isNotDone();
		}
		assertThat(read).failsWithin(TIMEOUT)
			.withThrowableOfType(ExecutionException.class)
			.withMessageContaining("etcdserver: server stopped");
	}

	private static void awaitInterrupt(CountDownLatch latch) {
		try {
			latch.await();
		}
		catch (InterruptedException ex) {
			// The pool was closed.
		}
	}

	private static WatchResponse next(BlockingQueue<WatchResponse> responses) throws InterruptedException {
		return requireNonNull(responses.poll(60, TimeUnit.SECONDS), "no response");
	}

	private static ByteString utf8(String text) {
		return ByteString.copyFromUtf8(text);
	}

}
