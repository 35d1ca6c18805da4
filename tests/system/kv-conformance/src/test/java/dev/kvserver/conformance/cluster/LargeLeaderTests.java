package dev.kvserver.conformance.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.MemberProcess;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderRequest;
import dev.kvserver.proto.v3electionpb.LeaderResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Many clients ask a member for the leader of an election, whose value is large. The
 * responses together exceed the member's heap, and its JVM exits if that is full.
 */
@Timeout(600)
@Tag("more-integration")
class LargeLeaderTests {

	private static final int CALLS = 300;

	private static final LeaderRequest ELECTION = LeaderRequest.newBuilder()
		.setName(ByteString.copyFromUtf8("election"))
		.build();

	private static final PutRequest LEADER = PutRequest.newBuilder()
		.setKey(ByteString.copyFromUtf8("election/1"))
		.setValue(ByteString.copyFrom(new byte[1_400_000]))
		.build();

	private static final Call LOCAL_READ = Call.of(KVGrpc.getRangeMethod(),
			RangeRequest.newBuilder().setKey(ELECTION.getName()).setSerializable(true).build());

	@Test
	void concurrentCallsNeverFillTheHeap() {
		try (ProcessCluster<MemberProcess> cluster = ProcessCluster.ofMembers(3)) {
			cluster.startAll();
			await("a put").until(() -> cluster.connection(0).run(Call.of(KVGrpc.getPutMethod(), LEADER)).isOk());
			for (var method : List.of(ElectionGrpc.getLeaderMethod(), ElectionGrpc.getObserveMethod())) {
				// On a busy machine, the calls can time out before there is a leader
				// again.
				await("a response of " + method.getBareMethodName()).until(() -> callAtOnce(cluster, method));
			}
		}
	}

	/**
	 * Lets the calls wait for the other members, so that all of them read at once.
	 * @return whether any call got a response
	 */
	private static boolean callAtOnce(ProcessCluster<MemberProcess> cluster,
			MethodDescriptor<LeaderRequest, LeaderResponse> method) {
		cluster.awaitReads();
		Connection connection = cluster.connection(0);
		cluster.others(0).forEach((other) -> cluster.member(other).suspend());
		List<CompletableFuture<Boolean>> calls = Stream.generate(() -> call(connection, method)).limit(CALLS).toList();
		// A connection starts its calls in order.
		connection.run(LOCAL_READ);
		cluster.others(0).forEach((other) -> cluster.member(other).resume());
		await("the end of all calls").until(() -> calls.stream().allMatch(CompletableFuture::isDone));
		assertThat(connection.run(LOCAL_READ).isOk()).as(() -> "the member serves" + cluster.output()).isTrue();
		return calls.stream().anyMatch(CompletableFuture::join);
	}

	/** Returns whether there is a response, which is not kept. */
	private static CompletableFuture<Boolean> call(Connection connection,
			MethodDescriptor<LeaderRequest, LeaderResponse> method) {
		CompletableFuture<Boolean> responded = new CompletableFuture<>();
		ClientCall<LeaderRequest, LeaderResponse> call = connection.channel().newCall(method, CallOptions.DEFAULT);
		call.start(new ClientCall.Listener<>() {

			@Override
			public void onMessage(LeaderResponse response) {
				responded.complete(true);
			}

			@Override
			public void onClose(Status status, Metadata trailers) {
				responded.complete(false);
			}

		}, new Metadata());
		call.request(1);
		call.sendMessage(ELECTION);
		call.halfClose();
		return responded;
	}

}
