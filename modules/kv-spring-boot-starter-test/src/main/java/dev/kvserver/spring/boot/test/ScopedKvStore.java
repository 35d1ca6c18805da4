package dev.kvserver.spring.boot.test;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.DeadlineLeases;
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

/**
 * The store for the application under test. Applies the faults and the namespace of the
 * calling thread's test.
 */
final class ScopedKvStore implements KvStore {

	private final KvStore store;

	private final TestScopes scopes;

	private final Set<ScopedWatch> watches = ConcurrentHashMap.newKeySet();

	ScopedKvStore(KvStore store, TestScopes scopes) {
		this.store = store;
		this.scopes = scopes;
	}

	private <T> CompletableFuture<T> call(TestScope scope, KvMethod method, Supplier<CompletableFuture<T>> call) {
		Fault fault = scope.faults().next(method.fullName());
		if (fault instanceof Fault.Failure failure) {
			return CompletableFuture.failedFuture(failure.exception());
		}
		if (fault instanceof Fault.Hold hold) {
			return this.scopes.keep(hold.released().thenCompose((unused) -> call.get()));
		}
		return this.scopes.keep(call.get());
	}

	@Override
	public CompletableFuture<RangeResponse> range(RangeRequest request) {
		TestScope scope = this.scopes.current();
		return call(scope, KvMethod.RANGE, () -> scope.store().range(request));
	}

	@Override
	public CompletableFuture<PutResponse> put(PutRequest request) {
		TestScope scope = this.scopes.current();
		return call(scope, KvMethod.PUT, () -> scope.store().put(request));
	}

	@Override
	public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
		TestScope scope = this.scopes.current();
		return call(scope, KvMethod.DELETE_RANGE, () -> scope.store().deleteRange(request));
	}

	@Override
	public CompletableFuture<TxnResponse> txn(TxnRequest request) {
		TestScope scope = this.scopes.current();
		return call(scope, KvMethod.TXN, () -> scope.store().txn(request));
	}

	@Override
	public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
		return call(this.scopes.current(), KvMethod.COMPACT, () -> this.store.compact(request));
	}

	@Override
	public CompletableFuture<LeaseGrantResponse> leaseGrant(LeaseGrantRequest request) {
		TestScope scope = this.scopes.current();
		return call(scope, KvMethod.LEASE_GRANT, () -> this.store.leaseGrant(request).thenApply((response) -> {
			// Values of other tests can share a lease with a deadline.
			if (!scope.isShared() && DeadlineLeases.deadline(response.getID()) == null) {
				scope.leases().add(response.getID());
			}
			return response;
		}));
	}

	@Override
	public CompletableFuture<LeaseRevokeResponse> leaseRevoke(LeaseRevokeRequest request) {
		return call(this.scopes.current(), KvMethod.LEASE_REVOKE, () -> this.store.leaseRevoke(request));
	}

	@Override
	public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
		return call(this.scopes.current(), KvMethod.LEASE_KEEP_ALIVE, () -> this.store.leaseKeepAlive(id));
	}

	@Override
	public Watch watch(WatchCreateRequest request, WatchListener listener) {
		TestScope scope = this.scopes.current();
		ScopedWatch watch = new ScopedWatch(this.scopes, listener);
		this.watches.removeIf(ScopedWatch::isEnded);
		this.watches.add(watch);
		if (this.scopes.isTest()) {
			scope.watches().add(watch);
		}
		Fault fault = scope.faults().next(KvMethod.WATCH.fullName());
		if (fault instanceof Fault.Failure failure) {
			watch.fail(failure);
		}
		else if (fault instanceof Fault.Hold hold) {
			var unused = hold.released().thenRun(() -> watch.open(scope.store(), request));
		}
		else {
			watch.open(scope.store(), request);
		}
		return watch;
	}

	/** Ends all open watches. */
	void dropWatches(RuntimeException cause) {
		this.watches.forEach((watch) -> watch.drop(cause));
		this.watches.removeIf(ScopedWatch::isEnded);
	}

}
