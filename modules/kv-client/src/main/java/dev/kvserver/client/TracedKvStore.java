package dev.kvserver.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/** Gives the requests to a store their spans. The streams of watches have none. */
final class TracedKvStore implements KvStore {

	private final ClientTracing tracing;

	TracedKvStore(ClientTracing tracing) {
		this.tracing = tracing;
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return call(KVGrpc.getRangeMethod(), request, (store) -> store.range(request));
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return call(KVGrpc.getPutMethod(), request, (store) -> store.put(request));
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return call(KVGrpc.getDeleteRangeMethod(), request, (store) -> store.deleteRange(request));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return call(KVGrpc.getTxnMethod(), request, (store) -> store.txn(request));
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return call(KVGrpc.getCompactMethod(), request, (store) -> store.compact(request));
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return call(LeaseGrpc.getLeaseGrantMethod(), request, (store) -> store.leaseGrant(request));
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return call(LeaseGrpc.getLeaseRevokeMethod(), request, (store) -> store.leaseRevoke(request));
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		LeaseKeepAliveRequest request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
		return call(LeaseGrpc.getLeaseKeepAliveMethod(), request, (store) -> store.leaseKeepAlive(id));
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.tracing.store().watch(request, listener);
	}

	@Override
	public @Nullable ByteString get(String key, Duration timeout) {
		RangeRequest request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
		return this.<@Nullable ByteString>block(KVGrpc.getRangeMethod(), request, (store) -> store.get(key, timeout));
	}

	@Override
	public long put(String key, ByteString value, Duration timeout) {
		PutRequest request = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build();
		return block(KVGrpc.getPutMethod(), request, (store) -> store.put(key, value, timeout));
	}

	@Override
	public boolean delete(String key, Duration timeout) {
		DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
		return block(KVGrpc.getDeleteRangeMethod(), request, (store) -> store.delete(key, timeout));
	}

	private <T extends @Nullable Object> T block(MethodDescriptor<?, ?> method, Message request,
			Function<KvStore, T> send) {
		Metadata headers = new Metadata();
		TracedFuture<T> traced = this.tracing.start((tracer) -> tracer.call(method, request, headers));
		return (traced != null) ? traced.span().runAndEnd(() -> send.apply(this.tracing.store(headers)))
				: send.apply(this.tracing.store());
	}

	private <T> CompletableFuture<T> call(MethodDescriptor<?, ?> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		Metadata headers = new Metadata();
		TracedFuture<T> traced = this.tracing.start((tracer) -> tracer.call(method, request, headers));
		if (traced == null) {
			return send.apply(this.tracing.store());
		}
		try {
			connect(traced.span().run(() -> send.apply(this.tracing.store(headers))), traced);
			return traced;
		}
		catch (RuntimeException | Error ex) {
			traced.completeExceptionally(ex);
			throw ex;
		}
	}

	private static <T> void connect(CompletableFuture<T> response, TracedFuture<T> traced) {
		RequestTimeout.onDone(response, (value, failure) -> {
			if (value != null) {
				traced.complete(value);
			}
			else if (failure != null) {
				traced.completeExceptionally(failure);
			}
		});
		RequestTimeout.onDone(traced, (value, failure) -> {
			if (traced.isCancelled()) {
				response.cancel(true);
			}
		});
	}

}
