package dev.kvserver.conformance.cases;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.ResignRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.proto.v3lockpb.LockResponse;
import dev.kvserver.proto.v3lockpb.UnlockRequest;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServiceDescriptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Calls each method with unusual and invalid requests. */
@Tag("real-etcd")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OddRequestsTests {

	/** Methods that wait for other clients or do not end. */
	private static final Set<String> ENDLESS = Set.of("Observe", "Watch", "Snapshot");

	private static final long LEASE = 7;

	private static final ByteString KEY = ByteString.copyFromUtf8("odd");

	/**
	 * Compactions are physical, so each one ends before the next begins. Otherwise it
	 * depends on timing whether a server keeps the hash of a compaction for HashKV.
	 */
	private final OddRequests requests = new OddRequests(Map.of("etcdserverpb.RangeRequest.key", KEY,
			"etcdserverpb.PutRequest.key", KEY, "etcdserverpb.PutRequest.value", KEY,
			"etcdserverpb.DeleteRangeRequest.key", KEY, "etcdserverpb.Compare.key", KEY,
			"etcdserverpb.LeaseGrantRequest.ID", LEASE + 1, "v3electionpb.CampaignRequest.lease", LEASE,
			"v3lockpb.LockRequest.lease", LEASE, "etcdserverpb.CompactionRequest.physical", true));

	private final BothServers servers = new BothServers();

	@AfterAll
	void close() {
		this.servers.close();
	}

	@ParameterizedTest(name = "{0}")
	@MethodSource("methods")
	void oddRequestsAreAnsweredAsByEtcd(String name, MethodDescriptor<Message, Message> method) {
		assumeThat(EtcdBinary.reference().isAtLeast(3, 7)).isTrue();
		this.servers.play((server) -> server.ask(LeaseGrpc.getLeaseGrantMethod(),
				LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(5_000).build()));
		List<String> differences = new ArrayList<>();
		for (Message request : this.requests.of(prototype(method))) {
			if (isPlayed(request)) {
				try {
					this.servers.play((server) -> play(server, Call.of(method, request)));
				}
				catch (AssertionError ex) {
					differences.add(ex.getMessage());
				}
			}
		}
		assertThat(differences).isEmpty();
	}

	/** Values are encoded as ISO-8859-1, so some are not valid UTF-8. */
	@ParameterizedTest
	@CsvSource({ "hasleader, true", "hasleader, false", "hasleader, ''", "client-api-version, ''",
			"client-api-version, x", "client-api-version, \u00e4", "client-api-version, \u00c3\u00a4", "token, x",
			"token, ''", "token, \u00e4", "authorization, Bearer", "grpcgateway-accept, x", "grpc-timeout, 1H",
			"grpc-timeout, 99999999H", "grpc-timeout, x", "grpc-timeout, 1", "grpc-timeout, ''", "grpc-timeout, -1S",
			"grpc-timeout, 123456789S", "grpc-encoding, identity", "grpc-accept-encoding, x", "grpc-message-type, x",
			"x-bin, AA", "user-agent, ''" })
	void oddHeadersAreAnsweredAsByEtcd(String header, String value) {
		Call range = Call.of(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(KEY).build());
		Call members = Call.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
		this.servers.play((server) -> {
			server.ask(range, header, value.getBytes(ISO_8859_1));
			server.ask(members, header, value.getBytes(ISO_8859_1));
		});
	}

	private static void play(Recorder server, Call call) {
		// A call that finds its key writes it again, unlike in etcd. So none is left.
		for (Message response : server.ask(call).messages()) {
			if (response instanceof LockResponse held) {
				server.ask(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(held.getKey()).build());
			}
			else if (response instanceof CampaignResponse won) {
				server.ask(ElectionGrpc.getResignMethod(),
						ResignRequest.newBuilder().setLeader(won.getLeader()).build());
			}
		}
		if (call.request() instanceof LeaseGrantRequest grant) {
			server.ask(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(grant.getID()).build());
		}
	}

	/**
	 * Unknown alarms and actions crash etcd. Without a lease id, the server chooses one,
	 * which differs.
	 */
	private static boolean isPlayed(Message request) {
		if (request instanceof AlarmRequest alarm) {
			return alarm.getAction() != AlarmRequest.AlarmAction.UNRECOGNIZED
					&& alarm.getAlarm() != AlarmType.UNRECOGNIZED;
		}
		return !(request instanceof LeaseGrantRequest grant && grant.getID() == 0)
				&& !(request instanceof CampaignRequest campaign && campaign.getLease() == 0)
				&& !(request instanceof LockRequest lock && lock.getLease() == 0);
	}

	private static Message prototype(MethodDescriptor<Message, Message> method) {
		return requireNonNull(((PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype());
	}

	static Stream<Arguments> methods() {
		return Stream
			.of(KVGrpc.getServiceDescriptor(), LeaseGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
					MaintenanceGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(),
					ElectionGrpc.getServiceDescriptor(), LockGrpc.getServiceDescriptor())
			.map(ServiceDescriptor::getMethods)
			.flatMap((methods) -> methods.stream())
			.filter((method) -> !ENDLESS.contains(method.getBareMethodName()))
			.map((method) -> arguments(method.getFullMethodName(), method));
	}

}
