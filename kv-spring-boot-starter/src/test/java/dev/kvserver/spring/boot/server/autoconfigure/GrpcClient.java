package dev.kvserver.spring.boot.server.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;

import static java.util.Objects.requireNonNull;

/**
 * A client that connects to the port.
 */
public final class GrpcClient implements AutoCloseable {

	private static final int TIMEOUT_SECONDS = 30;

	private final ManagedChannel channel;

	public GrpcClient(int port) {
		this(NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build());
	}

	/** Over a channel that is closed with the client. */
	public GrpcClient(ManagedChannel channel) {
		this.channel = channel;
	}

	public void put(String key, String value) {
		PutRequest request = PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(key))
			.setValue(ByteString.copyFromUtf8(value))
			.build();
		requireNonNull(kv().put(request));
	}

	public @Nullable String get(String key) {
		RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
		RangeResponse response = kv().range(request);
		return (response.getKvsCount() == 0) ? null : response.getKvs(0).getValue().toStringUtf8();
	}

	/** Returns the client URLs of the first member in the list of members. */
	public List<String> clientUrls() {
		return ClusterGrpc.newBlockingStub(this.channel)
			.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
			.memberList(MemberListRequest.getDefaultInstance())
			.getMembers(0)
			.getClientURLsList();
	}

	/** Opens a watch for a key, and waits until it is created. */
	public OpenWatch watch(String key) throws InterruptedException {
		OpenWatch watch = new OpenWatch();
		StreamObserver<WatchRequest> requests = WatchGrpc.newStub(this.channel).watch(watch);
		WatchCreateRequest create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
		requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
		requireNonNull(watch.responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), "the watch was not created");
		return watch;
	}

	private KVGrpc.KVBlockingStub kv() {
		return KVGrpc.newBlockingStub(this.channel).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
	}

	@Override
	public void close() {
		this.channel.shutdownNow();
	}

	/** Records the responses of a watch. */
	public static final class OpenWatch implements StreamObserver<WatchResponse> {

		private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();

		private final BlockingQueue<Status> ends = new LinkedBlockingQueue<>();

		@Override
		public void onNext(WatchResponse response) {
			this.responses.add(response);
		}

		@Override
		public void onError(Throwable failure) {
			this.ends.add(Status.fromThrowable(failure));
		}

		@Override
		public void onCompleted() {
			this.ends.add(Status.OK);
		}

		/** Waits for a number of events, and returns their values. */
		public List<String> eventValues(int count) throws InterruptedException {
			List<String> values = new ArrayList<>();
			while (values.size() < count) {
				WatchResponse response = requireNonNull(this.responses.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS),
						"an event is missing");
				response.getEventsList().forEach((event) -> values.add(event.getKv().getValue().toStringUtf8()));
			}
			return values;
		}

		/** Waits for the end of the stream, and returns its status. */
		public Status end() throws InterruptedException {
			return requireNonNull(this.ends.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS), "the watch has not ended");
		}

	}

}
