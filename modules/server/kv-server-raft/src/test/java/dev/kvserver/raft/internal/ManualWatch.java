package dev.kvserver.raft.internal;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;

import static org.assertj.core.api.Assertions.assertThat;

/** A watch that only reads when it is told to. */
final class ManualWatch extends ClientCall.Listener<WatchResponse> {

	private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();

	final BlockingQueue<Status> ends = new LinkedBlockingQueue<>();

	final ClientCall<WatchRequest, WatchResponse> call;

	ManualWatch(Channel channel, String key) throws InterruptedException {
		this.call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
		this.call.start(this, new Metadata());
		this.call.sendMessage(WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
			.build());
		assertThat(next().getCanceled()).isFalse();
	}

	WatchResponse next() throws InterruptedException {
		this.call.request(1);
		return this.responses.take();
	}

	@Override
	public void onMessage(WatchResponse response) {
		this.responses.add(response);
	}

	@Override
	public void onClose(Status status, Metadata trailers) {
		this.ends.add(status);
	}

}
