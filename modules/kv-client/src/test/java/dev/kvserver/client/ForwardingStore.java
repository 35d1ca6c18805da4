package dev.kvserver.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.CompactionResponse;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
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
import org.jspecify.annotations.Nullable;

/** Forwards all calls to another store, so that tests can override some of them. */
class ForwardingStore implements KvStore {

	private final KvStore store;

	ForwardingStore(KvStore store) {
		this.store = store;
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		return this.store.range(request);
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		return this.store.put(request);
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		return this.store.deleteRange(request);
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		return this.store.txn(request);
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return this.store.compact(request);
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		return this.store.leaseGrant(request);
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return this.store.leaseRevoke(request);
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return this.store.leaseKeepAlive(id);
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		return this.store.watch(request, listener);
	}

	@Override
	public @Nullable ByteString get(String key, Duration timeout) {
		return this.store.get(key, timeout);
	}

	@Override
	public long put(String key, ByteString value, Duration timeout) {
		return this.store.put(key, value, timeout);
	}

	@Override
	public boolean delete(String key, Duration timeout) {
		return this.store.delete(key, timeout);
	}

}
