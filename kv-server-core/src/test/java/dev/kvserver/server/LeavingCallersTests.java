package dev.kvserver.server;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.v3electionpb.CampaignRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.proto.v3lockpb.LockRequest;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.OwnLog;
import dev.kvserver.server.internal.engine.serving.ClientPort;
import dev.kvserver.server.internal.engine.serving.EngineBackend;
import dev.kvserver.server.internal.engine.startup.DataOpener;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.shared.extension.HttpModules;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress.Serves;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * If a caller cancels a waiting call or disconnects, the server releases everything that
 * belongs to the call.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("integration")
class LeavingCallersTests {

	private static final ByteString NAME = ByteString.copyFromUtf8("n");

	private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

	private final KvServerOptions options = KvServerOptions.builder()
		.port(Loopback.PORT)
		.compactionBatchLimit(10)
		.build();

	private final Engine engine = Engine.open(this.options, new DataOpener(DiskOptions.DEFAULT), OwnLog.INSTANCE,
			() -> {
			});

	private final ClientPort listener = open();

	private final ManagedChannel channel = connect();

	@AfterEach
	void close() throws Exception {
		this.channel.shutdownNow();
		this.listener.close();
		this.engine.close();
	}

	/** How the caller ends the call. */
	enum Way {

		CANCEL, DEADLINE, CONNECTION

	}

	static Stream<Way> ways() {
		return Stream.of(Way.values());
	}

	@ParameterizedTest
	@MethodSource("ways")
	void waitingLockIsReleased(Way way) throws Exception {
		LockGrpc.newBlockingStub(this.channel).lock(LockRequest.newBuilder().setName(NAME).build());
		leave(way, LockGrpc.getLockMethod(), LockRequest.newBuilder().setName(NAME).build());
	}

	@ParameterizedTest
	@MethodSource("ways")
	void waitingCampaignIsReleased(Way way) throws Exception {
		ElectionGrpc.newBlockingStub(this.channel).campaign(CampaignRequest.newBuilder().setName(NAME).build());
		leave(way, ElectionGrpc.getCampaignMethod(), CampaignRequest.newBuilder().setName(NAME).build());
	}

	/**
	 * Makes a call that has to wait, ends it, and checks that its key and watch are
	 * removed.
	 */
	private <Q> void leave(Way way, MethodDescriptor<Q, ?> method, Q request) throws Exception {
		ManagedChannel own = connect();
		TestCall<Q, ?> call = start(own, method, request, way);
		await("the call waits").until(() -> keys() == 2 && watchers() == 1);
		end(way, own, call);
		await("key and watch are removed").until(() -> keys() == 1 && watchers() == 0);
		assertThat(call.status().getCode()).isIn(Status.Code.CANCELLED, Status.Code.DEADLINE_EXCEEDED,
				Status.Code.UNAVAILABLE);
		own.shutdownNow();
	}

	@ParameterizedTest
	@MethodSource("ways")
	void observerWithoutLeaderIsReleased(Way way) throws Exception {
		leaveObserving(way);
	}

	@ParameterizedTest
	@MethodSource("ways")
	void observerWithLeaderIsReleased(Way way) throws Exception {
		ElectionGrpc.newBlockingStub(this.channel).campaign(CampaignRequest.newBuilder().setName(NAME).build());
		leaveObserving(way);
	}

	private void leaveObserving(Way way) throws Exception {
		ManagedChannel own = connect();
		LeaderRequest request = LeaderRequest.newBuilder().setName(NAME).build();
		TestCall<LeaderRequest, ?> call = start(own, ElectionGrpc.getObserveMethod(), request, way);
		await("the watch").until(() -> watchers() == 1);
		end(way, own, call);
		await("no watch").until(() -> watchers() == 0);
		own.shutdownNow();
	}

	/** As in etcd, the compaction continues. */
	@ParameterizedTest
	@MethodSource("ways")
	void physicalCompactionContinuesWithoutItsCaller(Way way) throws Exception {
		KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(this.channel);
		for (int i = 0; i < 200; i++) {
			kv.put(PutRequest.newBuilder().setKey(NAME).build());
		}
		ManagedChannel own = connect();
		CompactionRequest compaction = CompactionRequest.newBuilder().setRevision(150).setPhysical(true).build();
		TestCall<CompactionRequest, ?> call = start(own, KVGrpc.getCompactMethod(), compaction, way);
		end(way, own, call);
		assertThat(call.take()).isNotNull();
		kv.withDeadlineAfter(60, TimeUnit.SECONDS).compact(compaction.toBuilder().setRevision(180).build());
		assertThat(this.engine.store().view().compactRevision()).isEqualTo(180);
		own.shutdownNow();
	}

	@Test
	void completedLockIsKeptWhenTheCallerDisconnects() throws Exception {
		ManagedChannel own = connect();
		LockGrpc.newBlockingStub(own).lock(LockRequest.newBuilder().setName(NAME).build());
		own.shutdownNow();
		TestCall<LockRequest, ?> waiting = start(this.channel, LockGrpc.getLockMethod(),
				LockRequest.newBuilder().setName(NAME).build(), Way.CANCEL);
		await("the second call waits").until(() -> keys() == 2 && watchers() == 1);
		waiting.cancel();
		await("only the first key is left").until(() -> keys() == 1);
	}

	private <Q> TestCall<Q, ?> start(ManagedChannel from, MethodDescriptor<Q, ?> method, Q request, Way way) {
		CallOptions callOptions = (way == Way.DEADLINE) ? CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS)
				: CallOptions.DEFAULT;
		TestCall<Q, ?> call = new TestCall<>(from.newCall(method, callOptions));
		call.read(Integer.MAX_VALUE);
		call.send(request);
		call.halfClose();
		return call;
	}

	private static void end(Way way, ManagedChannel own, TestCall<?, ?> call) {
		switch (way) {
			case CANCEL -> call.cancel();
			case CONNECTION -> own.shutdownNow();
			case DEADLINE -> {
				// Ends by its deadline.
			}
		}
	}

	private int watchers() {
		return this.engine.watches().stats().watchers();
	}

	private long keys() {
		return KVGrpc.newBlockingStub(this.channel)
			.range(RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setCountOnly(true).build())
			.getCount();
	}

	private ClientPort open() {
		ClientPort opened = new ClientPort(this.options, this.options.port(), KvServerExtensions.NONE, HttpModules.NONE,
				(urls) -> new EngineBackend(this.options, this.engine, KvServerExtensions.NONE, urls));
		opened.open();
		return opened;
	}

	private ManagedChannel connect() {
		return ManagedChannelBuilder.forAddress("127.0.0.1", this.listener.addresses(Serves.ALL).get(0).getPort())
			.usePlaintext()
			.build();
	}

}
