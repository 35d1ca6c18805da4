package dev.kvserver.server;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.extension.KvServerExtensions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptor;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The built-in interceptors that refuse calls. */
@Timeout(120)
class KvInterceptorsTests {

	private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";

	private static final String LIMITED = "RESOURCE_EXHAUSTED etcdserver: too many requests";

	private static final ByteString KEY = ByteString.copyFromUtf8("a");

	private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();

	private static final RequestOp READ = RequestOp.newBuilder().setRequestRange(GET).build();

	private static final RequestOp PUT = RequestOp.newBuilder()
		.setRequestPut(PutRequest.newBuilder().setKey(KEY))
		.build();

	private static final RequestOp DELETE = RequestOp.newBuilder()
		.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(KEY))
		.build();

	private final AtomicLong nanos = new AtomicLong();

	@Test
	void readOnlyPassesOnlyTheseMethods() {
		List<String> passed = new ArrayList<>();
		try (AuthServer server = open(KvInterceptors.readOnly())) {
			for (ServiceDescriptor service : List.of(KVGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(),
					AuthGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
					MaintenanceGrpc.getServiceDescriptor(), LockGrpc.getServiceDescriptor())) {
				service.getMethods()
					.stream()
					.filter((method) -> !callEmpty(server.anonymous(), method).equals(DENIED))
					.forEach((method) -> passed.add(method.getBareMethodName()));
			}
		}
		assertThat(passed).containsExactlyInAnyOrder("Range", "RangeStream", "Txn", "LeaseKeepAlive", "LeaseTimeToLive",
				"LeaseLeases", "AuthStatus", "Authenticate", "UserGet", "UserList", "RoleGet", "RoleList", "MemberList",
				"Alarm", "Status", "Hash", "HashKV", "Snapshot");
	}

	@Test
	void readOnlyChecksTransactionsAndAlarms() {
		try (AuthServer server = open(KvInterceptors.readOnly())) {
			assertThat(txn(server, READ)).isEqualTo("OK");
			assertThat(txn(server, PUT)).isEqualTo(DENIED);
			assertThat(txn(server, nested(DELETE))).isEqualTo(DENIED);
			AlarmRequest raise = AlarmRequest.newBuilder()
				.setAction(AlarmRequest.AlarmAction.ACTIVATE)
				.setAlarm(AlarmType.NOSPACE)
				.build();
			assertThat(call(server.anonymous(), MaintenanceGrpc.getAlarmMethod(), raise)).isEqualTo(DENIED);
			assertThat(server.server().status().revision()).isOne();
		}
	}

	@Test
	void deniedMethodCannotBeReachedThroughATransaction() {
		try (AuthServer server = open(
				KvInterceptors.deny(List.of("etcdserverpb.KV/DeleteRange", "etcdserverpb.Lease/*")))) {
			assertThat(callEmpty(server.anonymous(), KVGrpc.getDeleteRangeMethod())).isEqualTo(DENIED);
			assertThat(callEmpty(server.anonymous(), LeaseGrpc.getLeaseLeasesMethod())).isEqualTo(DENIED);
			assertThat(txn(server, nested(DELETE))).isEqualTo(DENIED);
			assertThat(txn(server, nested(PUT))).isEqualTo("OK");
		}
	}

	@Test
	void rateLimitRefillsUpToItsBurst() {
		try (AuthServer server = open(KvInterceptors.rateLimit(2, 3, false, this.nanos::get))) {
			assertThat(gets(server.anonymous())).isEqualTo(3);
			this.nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(1_250));
			assertThat(gets(server.anonymous())).isEqualTo(2);
			this.nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
			assertThat(gets(server.anonymous())).isEqualTo(3);
			assertThat(callEmpty(server.anonymous(), LeaseGrpc.getLeaseKeepAliveMethod())).isEqualTo("OK");
			assertThat(callEmpty(server.anonymous(), HealthGrpc.getCheckMethod())).isEqualTo("OK");
		}
	}

	@Test
	void rateLimitCountsUsersSeparatelyAndOthersByTheirAddress() {
		try (AuthServer server = open(KvInterceptors.rateLimit(1, 10, true, this.nanos::get))) {
			server.addUser("alice");
			server.enable();
			Channel alice = server.login("alice");
			Channel aliceAgain = server.login("alice");
			Channel root = server.login("root");
			this.nanos.addAndGet(TimeUnit.HOURS.toNanos(1));
			assertThat(gets(server.with("guess.1"))).isEqualTo(10);
			assertThat(gets(server.with("other.1"))).isZero();
			assertThat(gets(alice)).isEqualTo(10);
			assertThat(gets(aliceAgain)).isZero();
			assertThat(gets(root)).isEqualTo(10);
		}
	}

	private static AuthServer open(ServerInterceptor interceptor) {
		return AuthServer.open(KvServerExtensions.builder().interceptors(List.of(interceptor)).build());
	}

	/** Returns the number of calls before the first limited one. */
	private static int gets(Channel caller) {
		int passed = 0;
		while (passed < 100 && !call(caller, KVGrpc.getRangeMethod(), GET).equals(LIMITED)) {
			passed++;
		}
		return passed;
	}

	private static RequestOp nested(RequestOp operation) {
		return RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addFailure(operation)).build();
	}

	private static String txn(AuthServer server, RequestOp operation) {
		return call(server.anonymous(), KVGrpc.getTxnMethod(), TxnRequest.newBuilder().addSuccess(operation).build());
	}

	@SuppressWarnings("unchecked") // all requests are messages
	private static String callEmpty(Channel caller, MethodDescriptor<?, ?> method) {
		Message empty = ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller())
			.getMessagePrototype();
		return call(caller, (MethodDescriptor<Message, ?>) method, requireNonNull(empty));
	}

	private static <Q extends Message> String call(Channel caller, MethodDescriptor<Q, ?> method, Q request) {
		Status status = AuthServer.call(caller, method, request);
		return status.isOk() ? "OK" : status.getCode() + " " + status.getDescription();
	}

}
