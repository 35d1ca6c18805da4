package dev.kvserver.conformance.cases;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.grpc.Texts;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvserver.proto.etcdserverpb.AlarmResponse;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DefragmentRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.etcdserverpb.StatusResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * A store that reaches its quota: the alarm that it activates, the requests that it still
 * accepts, and how to recover. The servers need different amounts of space, so only the
 * responses after that are compared.
 */
@Tag("real-etcd")
class QuotaCasesTests {

	private static final long QUOTA_BYTES = 4_000_000;

	private static final int MAX_PUTS = 100;

	private static final ByteString KEY = ByteString.copyFromUtf8("full/");

	private static final ByteString END = ByteString.copyFromUtf8("full0");

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@Test
	void fullStoreRefusesWritesUntilSpaceIsFreedAndTheAlarmIsDisarmed() {
		List<String> left;
		try (EtcdProcess etcd = EtcdProcess.startFast(EtcdBinary.reference(), "--quota-backend-bytes=" + QUOTA_BYTES)) {
			left = play(etcd.port());
		}
		KvServerOptions.Builder options = KvServerOptions.builder()
			.dataDirectory(this.directory)
			.store(StoreOptions.builder().quotaBytes(QUOTA_BYTES).build());
		try (KvServer ours = LocalServer.start(options)) {
			assertThat(play(ours.port())).isEqualTo(left);
		}
		assertThat(left).contains("Put RESOURCE_EXHAUSTED etcdserver: mvcc: database space exceeded",
				"own alarm NOSPACE", "memberID:OWN alarm:NOSPACE");
	}

	private static List<String> play(int port) {
		List<String> transcript = new ArrayList<>();
		try (Connection connection = new Connection(port)) {
			transcript.add(text("Put", fill(connection)));
			long own = status(connection).getLeader();
			awaitAlarm(connection);
			alarms(connection, own, transcript);
			ask(connection, transcript, Call.of(KVGrpc.getPutMethod(), put(0, 1)));
			ask(connection, transcript,
					Call.of(LeaseGrpc.getLeaseGrantMethod(), LeaseGrantRequest.newBuilder().setTTL(60).build()));
			ask(connection, transcript, Call.of(KVGrpc.getTxnMethod(),
					TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put(0, 1))).build()));
			ask(connection, transcript,
					Call.of(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(KEY).build()));
			empty(connection, transcript);
			alarms(connection, own, transcript);
			ask(connection, transcript, Call.of(KVGrpc.getPutMethod(), put(0, 1)));
			AlarmRequest disarm = AlarmRequest.newBuilder()
				.setAction(AlarmAction.DEACTIVATE)
				.setMemberID(own)
				.setAlarm(AlarmType.NOSPACE)
				.build();
			ask(connection, transcript, Call.of(MaintenanceGrpc.getAlarmMethod(), disarm));
			alarms(connection, own, transcript);
			ask(connection, transcript, Call.of(KVGrpc.getPutMethod(), put(0, 1)));
			transcript.add("quota " + status(connection).getDbSizeQuota());
		}
		return transcript;
	}

	/** Puts values until the server rejects one. */
	private static Outcome fill(Connection connection) {
		for (int i = 0; i < MAX_PUTS; i++) {
			Outcome outcome = connection.run(Call.of(KVGrpc.getPutMethod(), put(i, 300_000)));
			if (!outcome.isOk()) {
				return outcome;
			}
		}
		throw new AssertionError("Never full");
	}

	private static void empty(Connection connection, List<String> transcript) {
		DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(KEY).setRangeEnd(END).build();
		DeleteRangeResponse deleted = (DeleteRangeResponse) ask(connection, transcript,
				Call.of(KVGrpc.getDeleteRangeMethod(), delete))
			.message();
		ask(connection, transcript,
				Call.of(KVGrpc.getCompactMethod(),
						CompactionRequest.newBuilder()
							.setRevision(deleted.getHeader().getRevision())
							.setPhysical(true)
							.build()));
		ask(connection, transcript,
				Call.of(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance()));
	}

	/** This server activates the alarm shortly after it has rejected the request. */
	private static void awaitAlarm(Connection connection) {
		await("an alarm").until(() -> alarms(connection).getAlarmsCount() > 0);
	}

	private static AlarmResponse alarms(Connection connection) {
		return (AlarmResponse) connection
			.run(Call.of(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()))
			.message();
	}

	private static void alarms(Connection connection, long own, List<String> transcript) {
		alarms(connection).getAlarmsList()
			.forEach((alarm) -> transcript
				.add((alarm.getMemberID() == own) ? "own alarm " + alarm.getAlarm() : alarm.toString()));
		status(connection).getErrorsList()
			.forEach((error) -> transcript.add(Texts.oneSpace(error).replace(Long.toUnsignedString(own), "OWN")));
	}

	private static StatusResponse status(Connection connection) {
		return (StatusResponse) connection
			.run(Call.of(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()))
			.message();
	}

	private static Outcome ask(Connection connection, List<String> transcript, Call call) {
		Outcome outcome = connection.run(call);
		transcript.add(text(call.method().getBareMethodName(), outcome));
		return outcome;
	}

	private static String text(String what, Outcome outcome) {
		return what + " " + outcome.code() + " " + outcome.text();
	}

	private static PutRequest put(int number, int bytes) {
		return PutRequest.newBuilder()
			.setKey(KEY.concat(ByteString.copyFromUtf8(Integer.toString(number))))
			.setValue(ByteString.copyFrom(new byte[bytes]))
			.build();
	}

}
