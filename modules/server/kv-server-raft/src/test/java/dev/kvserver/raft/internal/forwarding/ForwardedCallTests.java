package dev.kvserver.raft.internal.forwarding;

import java.io.IOException;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.raft.internal.autopilot.TestRoutes;
import dev.kvserver.server.internal.service.cluster.LeaderInterceptor;
import dev.kvserver.server.internal.support.memory.MemoryBudget;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Calls that were accepted, and then find no member. */
@Timeout(300)
class ForwardedCallTests {

	@ParameterizedTest
	@CsvSource({ "true, NO_LEADER", "false, TIMEOUT" })
	void onlyAStreamThatRequiresALeaderLearnsThatThereIsNone(String required, EtcdError expected) throws IOException {
		Metadata sent = new Metadata();
		sent.put(LeaderInterceptor.HAS_LEADER, required);
		ServerServiceDefinition service = ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
			.addMethod(WatchGrpc.getWatchMethod(), (call, headers) -> {
				var forwarded = new ForwardedCall<>(call, () -> sent, TestRoutes.withoutMembers(), new MemoryBudget(1),
						(ended) -> {
						});
				forwarded.start();
				return forwarded;
			})
			.build();
		String name = InProcessServerBuilder.generateName();
		Server server = InProcessServerBuilder.forName(name).addService(service).build().start();
		ManagedChannel channel = InProcessChannelBuilder.forName(name).build();
		try {
			assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(channel, WatchGrpc.getWatchMethod(),
					CallOptions.DEFAULT, WatchRequest.getDefaultInstance()))
				.hasMessageEndingWith(expected.text());
		}
		finally {
			channel.shutdownNow();
			server.shutdownNow();
		}
	}

}
