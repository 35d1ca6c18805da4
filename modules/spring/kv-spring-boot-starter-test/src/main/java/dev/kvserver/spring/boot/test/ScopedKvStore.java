package dev.kvserver.spring.boot.test;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;

/**
 * The store for the application under test. Applies the faults and the namespace of the
 * calling thread's test.
 */
final class ScopedKvStore extends ForwardingKvStore {

	private final TestScopes scopes;

	private final Set<ScopedWatch> watches = ConcurrentHashMap.newKeySet();

	ScopedKvStore(TestScopes scopes) {
		this.scopes = scopes;
	}

	@Override
	protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		TestScope scope = this.scopes.current();
		Supplier<CompletableFuture<T>> call = () -> sendIn(scope, request, send);
		Fault fault = scope.faults().next(method.getFullMethodName(), request);
		if (fault instanceof Fault.Failure failure) {
			return CompletableFuture.failedFuture(failure.exception());
		}
		if (fault instanceof Fault.Hold hold) {
			return this.scopes.keep(hold.released().thenCompose((unused) -> call.get()));
		}
		return this.scopes.keep(call.get());
	}

	private <T> CompletableFuture<T> sendIn(TestScope scope, Message request,
			Function<KvStore, CompletableFuture<T>> send) {
		CompletableFuture<T> sent = send.apply(scope.store());
		if (request instanceof LeaseGrantRequest) {
			return sent.thenApply((response) -> trackLease(scope, response));
		}
		return sent;
	}

	/**
	 * Tracks a lease for cleanup, unless it is a deadline lease, which values of other
	 * tests can share.
	 */
	private static <T> T trackLease(TestScope scope, T response) {
		if (response instanceof LeaseGrantResponse granted && !scope.isShared()
				&& DeadlineLeases.deadline(granted.getID()) == null) {
			scope.leases().add(granted.getID());
		}
		return response;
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
