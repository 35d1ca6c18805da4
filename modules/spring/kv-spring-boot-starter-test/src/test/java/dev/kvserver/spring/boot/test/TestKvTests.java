package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TestKvTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString VALUE = ByteString.copyFromUtf8("v");

	@RegisterExtension
	final TestKvExtension server = new TestKvExtension();

	private TestKv kv;

	private Etcd etcd;

	@BeforeEach
	void connect() {
		this.kv = this.server.kv();
		this.etcd = new Etcd(this.server.endpoint());
	}

	@AfterEach
	void disconnect() {
		this.etcd.close();
	}

	// Time

	@Test
	void leaseExpiresWhenTheClockIsAdvanced() {
		long lease = this.kv.grantLease(Duration.ofSeconds(10));
		this.kv.put("a", "1", lease);
		this.kv.advance(Duration.ofSeconds(9));
		assertThat(this.kv).key("a").hasLease(lease);
		this.kv.advance(Duration.ofSeconds(2));
		assertThat(this.kv).key("a").doesNotExist();
	}

	@Test
	void renewedLeaseDoesNotExpire() {
		long lease = this.kv.grantLease(Duration.ofSeconds(10));
		this.kv.put("a", "1", lease);
		this.kv.advance(Duration.ofSeconds(9));
		assertThat(TestKv.await(this.server.store().leaseKeepAlive(lease)).getTTL()).isEqualTo(10);
		this.kv.advance(Duration.ofSeconds(9));
		assertThat(this.kv).key("a").exists();
	}

	@Test
	@Tag("integration")
	void thousandsOfLeasesExpireAtTheSameTime() {
		for (int i = 0; i < 3_000; i++) {
			this.kv.put("k" + i, "", this.kv.grantLease(Duration.ofSeconds(5)));
		}
		this.kv.advance(Duration.ofSeconds(6));
		assertThat(this.kv).isEmpty();
	}

	@Test
	void electionIsWonWhenTheLeaseOfTheLeaderExpires() throws Exception {
		CampaignResponse first = ElectionGrpc.newBlockingStub(this.etcd.channel())
			.withDeadlineAfter(30, TimeUnit.SECONDS)
			.campaign(campaign(this.kv.grantLease(Duration.ofSeconds(5))));
		assertThat(first.getLeader().getName().toStringUtf8()).isEqualTo("jobs");
		ListenableFuture<CampaignResponse> second = ElectionGrpc.newFutureStub(this.etcd.channel())
			.withDeadlineAfter(30, TimeUnit.SECONDS)
			.campaign(campaign(this.kv.grantLease(Duration.ofSeconds(60))));
		assertThat(second.isDone()).isFalse();
		this.kv.advance(Duration.ofSeconds(6));
		assertThat(second.get(30, TimeUnit.SECONDS).getLeader().getRev()).isGreaterThan(first.getLeader().getRev());
	}

	private static CampaignRequest campaign(long lease) {
		return CampaignRequest.newBuilder()
			.setName(ByteString.copyFromUtf8("jobs"))
			.setLease(lease)
			.setValue(VALUE)
			.build();
	}

	@Test
	void unusedTokenExpires() {
		AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(this.etcd.channel())
			.withDeadlineAfter(30, TimeUnit.SECONDS);
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build());
		auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
		auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
		String token = auth.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("pw").build())
			.getToken();
		Metadata headers = new Metadata();
		headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
		RangeRequest request = RangeRequest.newBuilder().setKey(VALUE).build();
		var caller = this.etcd.kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
		this.kv.advance(Duration.ofMinutes(4));
		assertThat(caller.range(request).getCount()).isZero();
		this.kv.advance(Duration.ofMinutes(4));
		assertThat(caller.range(request).getCount()).isZero();
		this.kv.advance(Duration.ofMinutes(6));
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> caller.range(request))
			.satisfies((ex) -> assertThat(ex.getStatus().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED));
	}

	@Test
	void keysOfAnExpiredLeaseAreDeleted() {
		long lease = this.kv.grantLease(Duration.ofSeconds(10));
		this.kv.put("a", "1", lease);
		this.kv.put("b", "1");
		this.kv.expireLease(lease);
		assertThat(this.kv).key("a").doesNotExist().and().key("b").hasLease(0);
		assertThatIllegalArgumentException().isThrownBy(() -> this.kv.expireLease(lease));
	}

	@Test
	void allKeysOfAKilledSessionAreDeleted() {
		long lease = this.kv.grantLease(Duration.ofSeconds(10));
		this.kv.put("leader", "me", lease);
		this.kv.put("presence", "me", lease);
		this.kv.killSession("leader");
		assertThat(this.kv).isEmpty();
		this.kv.put("leader", "none");
		assertThatIllegalArgumentException().isThrownBy(() -> this.kv.killSession("leader"));
	}

	// Faults

	@Test
	void onlyTheNextCallFails() {
		this.kv.failNext(KvMethod.PUT, EtcdError.NO_SPACE);
		KvStore store = this.server.store();
		assertThatThrownBy(() -> store.put("a", VALUE, TIMEOUT)).isSameAs(EtcdError.NO_SPACE.exception());
		assertThat(store.put("a", VALUE, TIMEOUT)).isEqualTo(this.kv.revision());
	}

	@Test
	void nextCallsOverTheNetworkFail() {
		this.kv.failNext(KvMethod.PUT, Status.UNAVAILABLE.withDescription("first"));
		this.kv.failNext(KvMethod.PUT, Status.ABORTED.withDescription("second"));
		assertThatThrownBy(() -> this.etcd.kv().put(Etcd.put("a", "1"))).hasMessage("UNAVAILABLE: first");
		assertThatThrownBy(() -> this.etcd.kv().put(Etcd.put("a", "1"))).hasMessage("ABORTED: second");
		assertThat(this.etcd.kv().put(Etcd.put("a", "1")).hasHeader()).isTrue();
	}

	@Test
	void measurementOfABudgetLeavesTheFaultToTheNextRead() throws Exception {
		RangeRequest measurement = Requests.prefix(VALUE).setCountOnly(true).setReportSpace(true).build();
		RangeRequest read = Requests.range(VALUE);
		this.kv.failNext(KvMethod.RANGE, Status.ABORTED.withDescription("first"));
		this.kv.failNext(KvMethod.RANGE, Status.ABORTED.withDescription("second"));
		HeldCall held = this.kv.delay(KvMethod.RANGE);
		assertThat(this.server.store().range(measurement).get().hasHeader()).isTrue();
		assertThat(this.etcd.kv().range(measurement).hasHeader()).isTrue();
		assertThatThrownBy(() -> this.server.store().range(read).get()).hasMessageContaining("first");
		assertThatThrownBy(() -> this.etcd.kv().range(read)).hasMessage("ABORTED: second");
		CompletableFuture<RangeResponse> late = CompletableFuture.supplyAsync(() -> this.etcd.kv().range(read));
		held.awaitArrival();
		held.release();
		assertThat(late.get().hasHeader()).isTrue();
	}

	@Test
	void heldCallIsExecutedWhenItIsReleased() throws Exception {
		HeldCall held = this.kv.delay(KvMethod.PUT);
		CompletableFuture<PutResponse> put = this.server.store().put(Etcd.put("a", "1"));
		held.awaitArrival();
		assertThat(put).isNotDone();
		assertThat(this.kv).key("a").doesNotExist();
		held.release();
		assertThat(put.get(30, TimeUnit.SECONDS).getHeader().getRevision()).isEqualTo(this.kv.revision());
	}

	@Test
	void heldCallOverTheNetworkIsExecutedWhenItIsReleased() throws Exception {
		HeldCall held = this.kv.delay(KvMethod.PUT);
		ListenableFuture<PutResponse> put = this.etcd.kvFuture().put(Etcd.put("a", "1"));
		held.awaitArrival();
		assertThat(put.isDone()).isFalse();
		held.release();
		assertThat(put.get(30, TimeUnit.SECONDS).hasHeader()).isTrue();
		assertThat(this.kv).key("a").hasValue("1");
	}

	@Test
	void delayedCallWaitsForTheClock() throws Exception {
		this.kv.delay(KvMethod.RANGE, Duration.ofSeconds(3));
		var range = this.server.store().range(RangeRequest.newBuilder().setKey(VALUE).build());
		this.kv.advance(Duration.ofSeconds(2));
		assertThat(range).isNotDone();
		this.kv.advance(Duration.ofSeconds(1));
		assertThat(range.get(30, TimeUnit.SECONDS).getCount()).isZero();
	}

	@Test
	void rejectedWatchReceivesTheReason() throws Exception {
		this.kv.failNext(KvMethod.WATCH, EtcdError.PERMISSION_DENIED);
		BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
		this.server.store().watch(WatchCreateRequest.newBuilder().setKey(VALUE).build(), responses::add);
		WatchResponse response = responses.poll(30, TimeUnit.SECONDS);
		assertThat(response.getCanceled()).isTrue();
		assertThat(response.getCancelReason()).isEqualTo("etcdserver: permission denied");
	}

	@Test
	void droppedStreamEndsWithUnavailable() throws Exception {
		Responses first = new Responses();
		this.etcd.watch("a", first);
		assertThat(first.next().getCreated()).isTrue();
		this.kv.dropStreams();
		assertThat(first.end()).isEqualTo("UNAVAILABLE: etcdserver: server stopped");
		Responses second = new Responses();
		this.etcd.watch("a", second);
		assertThat(second.next().getCreated()).isTrue();
		this.kv.put("a", "1");
		assertThat(second.next().getEventsCount()).isOne();
	}

	@Test
	void clientReconnectsAfterADroppedConnection() throws Exception {
		Responses first = new Responses();
		this.etcd.watch("a", first);
		assertThat(first.next().getCreated()).isTrue();
		this.kv.dropConnections();
		assertThat(first.end()).startsWith("UNAVAILABLE");
		assertThat(this.etcd.kv().withWaitForReady().put(Etcd.put("a", "1")).hasHeader()).isTrue();
	}

	@Test
	void writesFailWithoutSpace() {
		try (TestKv.Outage outage = this.kv.noSpace()) {
			assertThat(outage).isNotNull();
			assertThatThrownBy(() -> this.kv.put("a", "1")).isSameAs(EtcdError.NO_SPACE.exception());
		}
		assertThat(this.kv.put("a", "1")).isPositive();
	}

	@Test
	void compactedHistoryCannotBeRead() {
		long first = this.kv.put("a", "1");
		this.kv.put("a", "2");
		assertThat(this.kv.compactNow()).isEqualTo(first + 1);
		RangeRequest old = RangeRequest.newBuilder().setKey(VALUE).setRevision(first).build();
		assertThatThrownBy(() -> TestKv.await(this.server.store().range(old)))
			.isSameAs(EtcdError.COMPACTED.exception());
		assertThat(this.kv.compactNow()).isEqualTo(first + 1);
	}

	// Reset

	@Test
	void resetRemovesEverythingAndRevisionsContinue() {
		long before = this.kv.put("a", "1", this.kv.grantLease(Duration.ofSeconds(10)));
		this.kv.grantLease(Duration.ofSeconds(10));
		this.kv.noSpace();
		this.kv.failNext(KvMethod.PUT, EtcdError.NO_SPACE);
		this.kv.reset();
		assertThat(this.kv).isEmpty();
		assertThat(this.kv.put("a", "1")).isGreaterThan(before);
		assertThat(this.server.store().put("a", VALUE, TIMEOUT)).isPositive();
	}

	@Test
	void resetDoesNotWriteWithoutChanges() {
		this.kv.reset();
		long revision = this.kv.revision();
		this.kv.reset();
		assertThat(this.kv.revision()).isEqualTo(revision);
	}

	@Test
	void resetEndsTheWatchesOfTheTest() throws Exception {
		BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
		this.server.store().watch(WatchCreateRequest.newBuilder().setKey(VALUE).build(), responses::add);
		assertThat(responses.poll(30, TimeUnit.SECONDS).getCreated()).isTrue();
		this.kv.reset();
		this.kv.put("v", "1");
		assertThat(this.kv).watch("v").emits(KvChange.put("v", "1"));
		assertThat(responses).isEmpty();
	}

	/** Records the responses of a stream. */
	private static final class Responses implements StreamObserver<WatchResponse> {

		private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();

		private final CompletableFuture<String> end = new CompletableFuture<>();

		@Override
		public void onNext(WatchResponse response) {
			this.responses.add(response);
		}

		@Override
		public void onError(Throwable failure) {
			this.end.complete(failure.getMessage());
		}

		@Override
		public void onCompleted() {
			this.end.complete("completed");
		}

		WatchResponse next() throws InterruptedException {
			WatchResponse response = this.responses.poll(30, TimeUnit.SECONDS);
			assertThat(response).isNotNull();
			return response;
		}

		String end() throws Exception {
			return this.end.get(30, TimeUnit.SECONDS);
		}

	}

}
