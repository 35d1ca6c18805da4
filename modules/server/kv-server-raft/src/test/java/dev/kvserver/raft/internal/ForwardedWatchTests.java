package dev.kvserver.raft.internal;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.extensionpb.UnusedValues;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.ServerCluster;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/** Watches on a replica that is not a member. */
@Tag("integration")
@Timeout(300)
class ForwardedWatchTests {

	private static final int CLIENT = 1;

	@Test
	void unusedValuesAreLeftOut(@TempDir Path directory) throws InterruptedException {
		try (ServerCluster cluster = new ServerCluster(directory, 2).customize(new ReplicaTemplate().voters(1))) {
			cluster.startAll();
			cluster.awaitVoters(1);
			cluster.put(CLIENT, "key");
			WatchCreateRequest.Builder whole = WatchCreateRequest.newBuilder()
				.setKey(Keys.of("key"))
				.setStartRevision(1);
			WatchCreateRequest without = whole.clone().setUnusedValues(UnusedValues.ALL).build();
			KvServer replica = cluster.get(CLIENT);
			assertThat(embedded(replica, whole.build()).getValue()).isNotEmpty();
			assertThat(embedded(replica, without).getValue()).isEmpty();
			assertThat(remote(replica, without).getValue()).isEmpty();
		}
	}

	private static KeyValue embedded(KvServer replica, WatchCreateRequest request) throws InterruptedException {
		BlockingQueue<Event> events = new LinkedBlockingQueue<>();
		replica.store().watch(request, (response) -> events.addAll(response.getEventsList()));
		return events.take().getKv();
	}

	private static KeyValue remote(KvServer replica, WatchCreateRequest request) {
		InetSocketAddress address = replica.addresses().get(0);
		ManagedChannel channel = NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
			.usePlaintext()
			.build();
		try {
			Iterator<WatchResponse> responses = ClientCalls.blockingServerStreamingCall(channel,
					WatchGrpc.getWatchMethod(), CallOptions.DEFAULT,
					WatchRequest.newBuilder().setCreateRequest(request).build());
			assertThat(responses.next().getCreated()).isTrue();
			return responses.next().getEvents(0).getKv();
		}
		finally {
			channel.shutdownNow();
		}
	}

}
