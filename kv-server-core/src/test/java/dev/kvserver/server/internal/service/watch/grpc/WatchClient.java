package dev.kvserver.server.internal.service.watch.grpc;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.server.TestCall;
import io.grpc.CallOptions;
import io.grpc.Channel;

import static org.assertj.core.api.Assertions.assertThat;

/** The client's side of a Watch call. */
final class WatchClient extends TestCall<WatchRequest, WatchResponse> {

	WatchClient(Channel channel, int responses) {
		super(channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT));
		read(responses);
	}

	WatchResponse create(WatchCreateRequest.Builder request) throws InterruptedException {
		send(request);
		WatchResponse created = next();
		assertThat(created.getCreated()).isTrue();
		return created;
	}

	void send(WatchCreateRequest.Builder request) {
		send(WatchRequest.newBuilder().setCreateRequest(request).build());
	}

	static WatchCreateRequest.Builder watch(String key) {
		return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
	}

	List<Event> takeEvents(int count) throws InterruptedException {
		List<Event> events = new ArrayList<>();
		while (events.size() < count) {
			events.addAll(next().getEventsList());
		}
		assertThat(events).hasSize(count);
		return events;
	}

}
