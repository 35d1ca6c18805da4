package dev.kvserver.spring.boot.test;

import java.net.URI;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;

/** A gRPC client for etcd's API. */
final class Etcd implements AutoCloseable {

	private final ManagedChannel channel;

	Etcd(String endpoint) {
		URI uri = URI.create(endpoint);
		this.channel = NettyChannelBuilder.forAddress(uri.getHost(), uri.getPort()).usePlaintext().build();
	}

	ManagedChannel channel() {
		return this.channel;
	}

	KVGrpc.KVBlockingStub kv() {
		return KVGrpc.newBlockingStub(this.channel).withDeadlineAfter(30, TimeUnit.SECONDS);
	}

	KVGrpc.KVFutureStub kvFuture() {
		return KVGrpc.newFutureStub(this.channel).withDeadlineAfter(30, TimeUnit.SECONDS);
	}

	void watch(String key, StreamObserver<WatchResponse> observer) {
		WatchGrpc.newStub(this.channel)
			.watch(observer)
			.onNext(WatchRequest.newBuilder()
				.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
				.build());
	}

	static PutRequest put(String key, String value) {
		return PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(key))
			.setValue(ByteString.copyFromUtf8(value))
			.build();
	}

	@Override
	public void close() {
		this.channel.shutdownNow();
	}

}
