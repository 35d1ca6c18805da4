package dev.kvserver.raft.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.testing.ChildProcess;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The store is full and the limits are reached together, in a {@link HeavyApplication}
 * with a heap of 128 MB. Its JVM exits if the heap is full.
 */
@Tag("more-integration")
@Timeout(300)
class MemoryPressureTests {

	private static final ByteString LARGE = text("large");

	private static final ByteString VALUE = ByteString.copyFrom(new byte[1_570_000]);

	private static final RangeRequest COUNT = RangeRequest.newBuilder()
		.setKey(text("key/"))
		.setRangeEnd(text("key0"))
		.setCountOnly(true)
		.build();

	private static final int KEYS_PER_FOLDER = 100;

	@AutoClose
	private final Closer closer = Closer.create();

	@Test
	void serverKeepsAnsweringAndStartsAgainWithLessMemoryThanItsData(@TempDir Path directory) throws Exception {
		Application first = new Application(directory.toString());
		ManagedChannel bystander = first.connect();
		KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(bystander);
		useLargestRequests(bystander);
		int folders = fill(kv);
		long keys = (long) folders * KEYS_PER_FOLDER;
		for (int round = 0; round < 2; round++) {
			// An eviction can take the pressure from a limit.
			await("pressure on all limits").untilAsserted(() -> {
				press(first);
				assertThat(kv.range(COUNT).getCount()).isEqualTo(keys);
				assertThat(first.underPressure()).contains("data", "responses", "requests", "open");
			});
		}
		assertThat(kv.range(COUNT).getCount()).isEqualTo(keys);
		first.process.close();

		Application second = new Application(directory.toString(), Long.toString(MemoryPlan.SMALL_BYTES));
		KVGrpc.KVBlockingStub again = KVGrpc.newBlockingStub(second.connect());
		assertThat(again.range(COUNT).getCount()).isEqualTo(keys);
		assertThat(again.range(RangeRequest.newBuilder().setKey(LARGE).build()).getKvs(0).getValue()).isEqualTo(VALUE);
		assertThat(fill(again)).isZero();
		long revision = 0;
		for (int i = 0; i < folders; i++) {
			revision = again
				.deleteRange(DeleteRangeRequest.newBuilder()
					.setKey(text("key/" + i + "/"))
					.setRangeEnd(text("key/" + i + "0"))
					.build())
				.getHeader()
				.getRevision();
		}
		long member = again.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build())
			.getHeader()
			.getMemberId();
		MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(again.getChannel());
		await("an accepted write").ignoreException(StatusRuntimeException.class).until(() -> {
			maintenance.alarm(AlarmRequest.newBuilder()
				.setAction(AlarmRequest.AlarmAction.DEACTIVATE)
				.setMemberID(member)
				.setAlarm(AlarmType.NOSPACE)
				.build());
			return again.put(PutRequest.newBuilder().setKey(LARGE).build()).hasHeader();
		});
		second.process.close();
	}

	private static void useLargestRequests(ManagedChannel channel) throws Exception {
		KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
		PutRequest put = PutRequest.newBuilder().setKey(LARGE).setValue(VALUE).setPrevKv(true).build();
		kv.put(put);
		BlockingClientCall<WatchRequest, WatchResponse> watch = WatchGrpc.newBlockingV2Stub(channel).watch();
		watch.write(WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(LARGE).setPrevKv(true))
			.build());
		assertThat(requireNonNull(watch.read()).getCreated()).isTrue();
		for (PutRequest each : List.of(put, put.toBuilder().clearValue().setIgnoreValue(true).build())) {
			TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(each)).build();
			assertThat(kv.txn(txn).getResponses(0).getResponsePut().getPrevKv().getValue()).isEqualTo(VALUE);
			assertThat(requireNonNull(watch.read()).getEvents(0).getPrevKv().getValue()).isEqualTo(VALUE);
		}
		watch.cancel("done", null);
	}

	/** Writes folders of long keys until that is refused, and returns their number. */
	private static int fill(KVGrpc.KVBlockingStub kv) {
		for (int folder = 0;; folder++) {
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			for (int i = 0; i < KEYS_PER_FOLDER; i++) {
				txn.addSuccessBuilder()
					.getRequestPutBuilder()
					.setKey(text("key/" + folder + "/" + i + "x".repeat(1_000)));
			}
			try {
				kv.txn(txn.build());
			}
			catch (StatusRuntimeException ex) {
				assertThat(ex).hasMessageContaining("database space exceeded");
				return folder;
			}
		}
	}

	/** Asks for more than each limit allows, and reads nothing. */
	private void press(Application application) throws IOException {
		RangeRequest read = RangeRequest.newBuilder().setKey(LARGE).build();
		WatchCreateRequest.Builder all = WatchCreateRequest.newBuilder()
			.setKey(text("a"))
			.setRangeEnd(text("z".repeat(50_000)))
			.setStartRevision(1)
			.setPrevKv(true);
		send(application, 200, WatchGrpc.getWatchMethod(), WatchRequest.newBuilder().setCreateRequest(all).build());
		send(application, 50, KVGrpc.getRangeMethod(), read);
		// These large requests keep their memory while they wait for that of a response.
		send(application, 50, KVGrpc.getRangeMethod(), read.toBuilder().setRangeEnd(text("z".repeat(200_000))).build());
		send(application, 500, KVGrpc.getDeleteRangeMethod(),
				DeleteRangeRequest.newBuilder().setKey(text("y".repeat(3_000))).build());
		for (int port : List.of(application.port, application.peerPort)) {
			for (int i = 0; i < 100; i++) {
				Socket socket = this.closer.register(new Socket(InetAddress.getLoopbackAddress(), port));
				text("POST /v3/kv/put HTTP/1.1\r\nLarge: " + "x".repeat(30_000)).writeTo(socket.getOutputStream());
			}
		}
	}

	private static <Q, A> void send(Application application, int calls, MethodDescriptor<Q, A> method, Q request) {
		ManagedChannel channel = application.connect();
		for (int i = 0; i < calls; i++) {
			ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
			call.start(new ClientCall.Listener<>() {
			}, new Metadata());
			call.sendMessage(request);
			call.halfClose();
		}
	}

	private static ByteString text(String text) {
		return ByteString.copyFromUtf8(text);
	}

	/** The process of the application. */
	private final class Application {

		private final ChildProcess process;

		private final int port;

		private final int peerPort;

		Application(String... arguments) throws IOException {
			this.process = ChildProcess
				.java(HeavyApplication.class, "-Xmx128m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1",
						"-XX:+ExitOnOutOfMemoryError")
				.arguments(arguments)
				.start();
			MemoryPressureTests.this.closer.register(this.process::close);
			this.port = Integer.parseInt(read("Client port: "));
			this.peerPort = Integer.parseInt(read("Peer port: "));
		}

		ManagedChannel connect() {
			ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", this.port)
				.flowControlWindow(64 << 10)
				.usePlaintext()
				.build();
			MemoryPressureTests.this.closer.register(channel::shutdownNow);
			return channel;
		}

		List<String> underPressure() throws IOException {
			this.process.writeLine("");
			return List.of(read("Under pressure: ").split(" ", -1));
		}

		private String read(String label) {
			List<String> lines = this.process.readUntil((line) -> line.contains(label));
			String last = lines.get(lines.size() - 1);
			return last.substring(last.indexOf(label) + label.length());
		}

	}

}
