package dev.kvserver.server.internal.service.guard;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.BlockingCall;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.replicapb.LeaseKeys;
import dev.kvserver.server.extension.KvKeyRange;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.store.lease.Lessor;

/**
 * Tells the following interceptors the keys of a lease, which its requests do not name.
 *
 * @param keys starts a linearizable read of a lease; must not block
 */
public record LeaseLookup(LongFunction<CompletableFuture<LeaseKeys>> keys) implements ServerInterceptor {

	/** Returns the keys of the lease with an id to a replica that forwards calls. */
	public static final MethodDescriptor<Int64Value, LeaseKeys> METHOD = MethodDescriptor
		.newBuilder(ProtoUtils.marshaller(Int64Value.getDefaultInstance()),
				ProtoUtils.marshaller(LeaseKeys.getDefaultInstance()))
		.setType(MethodDescriptor.MethodType.UNARY)
		.setFullMethodName("replicapb.Leases/Keys")
		.build();

	/** The service of {@link #METHOD}, which is only on the peer port. */
	public static final ServiceDescriptor SERVICE = new ServiceDescriptor("replicapb.Leases", METHOD);

	static final Context.Key<@Nullable LeaseLookup> CURRENT = Context.key("kv-lease-lookup");

	/** Many calls can hold a list at the same time, so a long one is abridged. */
	private static final int KEYS_MAX = 1_000;

	private static final int BYTES_MAX = 128 << 10;

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString SUCCESSOR = ByteString.copyFrom(new byte[1]);

	/** Returns the lookup of a member, which reads the leases with {@code readers}. */
	public static LeaseLookup of(Lessor lessor, ReadBarrier barrier, Executor readers) {
		return new LeaseLookup((id) -> {
			CompletableFuture<Long> current = new CompletableFuture<>();
			barrier.await(ReadBarrier.Reader.of(() -> current.complete(id), current::completeExceptionally));
			return current.thenApplyAsync((same) -> describe(lessor.find(id)), readers);
		});
	}

	private static LeaseKeys describe(@Nullable Lease lease) {
		List<byte[]> all = (lease != null) ? lease.keys() : List.of();
		boolean abridged = all.size() > KEYS_MAX
				|| (all.size() > 2 && all.stream().mapToLong((key) -> key.length).sum() > BYTES_MAX);
		List<byte[]> listed = abridged ? List.of(all.get(0), all.get(all.size() - 1)) : all;
		return LeaseKeys.newBuilder()
			.setAbridged(abridged)
			.addAllKeys(listed.stream().map(Bytes::wrap).toList())
			.build();
	}

	/**
	 * Whether a built-in interceptor may wait for a lookup in a call, which then has to
	 * run on threads that may block. Only guards look at renewals, and always run there.
	 */
	public static boolean isNeededBy(ServerCall<?, ?> call) {
		String method = call.getMethodDescriptor().getFullMethodName();
		return method.equals(LeaseGrpc.getLeaseRevokeMethod().getFullMethodName())
				|| method.equals(LeaseGrpc.getLeaseTimeToLiveMethod().getFullMethodName());
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return LeaseGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
				? Contexts.interceptCall(Context.current().withValue(CURRENT, this), call, headers, next)
				: next.startCall(call, headers);
	}

	/** Returns the keys of a lease, none if it does not exist. Blocks. */
	List<KvKeyRange> ranges(long id) {
		LeaseKeys found = BlockingCall.await(this.keys.apply(id), TIMEOUT);
		return found.getAbridged() ? List.of(new KvKeyRange(found.getKeys(0), found.getKeys(1).concat(SUCCESSOR)))
				: found.getKeysList().stream().map(MethodEffects::single).toList();
	}

	/** Returns the implementation of {@link #SERVICE}. */
	public ServerServiceDefinition service() {
		return ServerServiceDefinition.builder(SERVICE)
			.addMethod(METHOD, ServerCalls.asyncUnaryCall(this::respond))
			.build();
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	private void respond(Int64Value id, StreamObserver<LeaseKeys> observer) {
		this.keys.apply(id.getValue()).whenComplete((found, failure) -> {
			if (failure != null) {
				observer.onError(Statuses.of(Throwables.getRootCause(failure)));
			}
			else {
				observer.onNext(found);
				observer.onCompleted();
			}
		});
	}

}
