package dev.kvserver.server.internal.service.guard;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import com.google.common.base.Throwables;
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
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.replicapb.LeaseKeys;
import dev.kvserver.proto.replicapb.LeaseKeysRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.lease.RevocationCondition;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.store.lease.Lessor;

/**
 * Lets later interceptors look up the keys of a lease, since lease requests do not name
 * them.
 */
public final class LeaseLookup implements ServerInterceptor {

	/**
	 * The method with which a forwarding instance reads the keys of a lease from a
	 * member.
	 */
	public static final MethodDescriptor<LeaseKeysRequest, LeaseKeys> METHOD = MethodDescriptor
		.newBuilder(ProtoUtils.marshaller(LeaseKeysRequest.getDefaultInstance()),
				ProtoUtils.marshaller(LeaseKeys.getDefaultInstance()))
		.setType(MethodDescriptor.MethodType.UNARY)
		.setFullMethodName("replicapb.Leases/Keys")
		.build();

	/** The service of {@link #METHOD}, which is only on the peer port. */
	public static final ServiceDescriptor SERVICE = new ServiceDescriptor("replicapb.Leases", METHOD);

	static final Context.Key<@Nullable LeaseLookup> CURRENT = Context.key("kv-lease-lookup");

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	/** Starts a read of a lease; must not block. */
	private final Function<LeaseKeysRequest, CompletableFuture<LeaseKeys>> keys;

	public LeaseLookup(Function<LeaseKeysRequest, CompletableFuture<LeaseKeys>> keys) {
		this.keys = keys;
	}

	/** Returns the lookup of a member. */
	public static LeaseLookup of(Lessor lessor, ReadBarrier barrier) {
		return new LeaseLookup((request) -> {
			CompletableFuture<LeaseKeys> keys = new CompletableFuture<>();
			Runnable read = () -> {
				Lease lease = lessor.find(request.getId());
				keys.complete((lease != null) ? lease.describeKeys() : LeaseKeys.getDefaultInstance());
			};
			if (request.getLinearizable()) {
				barrier.await(ReadBarrier.Reader.of(read, keys::completeExceptionally));
			}
			else {
				read.run();
			}
			return keys;
		});
	}

	/**
	 * Whether a lookup for a request of this method may have to wait, since it is
	 * linearizable. The request must then be checked on a thread that may block. For all
	 * other methods, a member reads the keys from its memory.
	 */
	public static boolean isNeededBy(MethodDescriptor<?, ?> descriptor) {
		String method = descriptor.getFullMethodName();
		return method.equals(LeaseGrpc.getLeaseRevokeMethod().getFullMethodName())
				|| method.equals(LeaseGrpc.getLeaseTimeToLiveMethod().getFullMethodName());
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return Contexts.interceptCall(Context.current().withValue(CURRENT, this), call, headers,
				(same, metadata) -> RevocationCondition.provide(same, metadata, next));
	}

	/** Returns the keys of a lease, none if it does not exist. Blocks. */
	LeaseKeys read(long id, boolean linearizable) {
		return KvStore.await(
				this.keys.apply(LeaseKeysRequest.newBuilder().setId(id).setLinearizable(linearizable).build()),
				TIMEOUT);
	}

	/** Returns the implementation of {@link #SERVICE}. */
	public ServerServiceDefinition service(LargeResponses large) {
		return ServerServiceDefinition.builder(SERVICE)
			.addMethod(METHOD,
					ServerCalls.asyncUnaryCall(
							(request, observer) -> respond(request, new UnaryCompletion<>(observer), large)))
			.build();
	}

	@SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
	private void respond(LeaseKeysRequest request, Completion completion, LargeResponses large) {
		this.keys.apply(request).whenComplete((found, failure) -> {
			if (failure != null) {
				completion.failed(Throwables.getRootCause(failure));
			}
			else {
				large.respond(completion, () -> found);
			}
		});
	}

}
